package dev.liveset.agent.step;

import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.statefile.sections.HostSection;

/**
 * The final heartbeat and section of a host that is fencing itself. The runtime feeds the watchdog one last time, adds
 * the host's maximum remaining lifetime to both, and sends them. The other hosts then do not have to wait for the full
 * watchdog timeout.
 *
 * @param destinations the hosts to send the heartbeat to
 * @param beat the final heartbeat; its error string is the name of the verdict code
 * @param section the final content of this host's section, or null if the section must stay as it is
 */
public record Farewell(long destinations, HeartbeatMessage beat, HostSection section) {}
