package dev.liveset.agent.step;

/**
 * What the reporting host knows about one host of the pool. The described host may be the reporting host itself. Ages
 * are in milliseconds, and -1 means never.
 *
 * <p>A host's <i>heartbeat domain</i> is the set of hosts that it hears, and its <i>statefile domain</i> is the set of
 * hosts that it sees writing to the statefile. Both are {@link dev.liveset.HostSet} bit masks. They are empty if the
 * described host is a peer that is not in the liveset.
 *
 * @param sinceStatefileMillis the time since the host's section of the statefile was last seen to change
 * @param sinceHeartbeatMillis the time since the host's last heartbeat was accepted; for the reporting host itself, the
 *     time since it last sent one
 * @param sinceAgentRestartMillis the time since the first attempt to restart its management agent (the service that
 *     manages its VMs), or -1 if there was none
 * @param errString its last health check error, or an empty string if it is healthy
 * @param heardHbdomain the hosts that the described host hears, according to its heartbeats
 * @param readHbdomain the hosts that the described host hears, according to its section of the statefile; empty unless
 *     that section is seen to change
 * @param heardSfdomain the hosts that the described host sees writing to the statefile, according to its heartbeats
 * @param readSfdomain the hosts that the described host sees writing to the statefile, according to its own section
 *     there; empty unless that section is seen to change
 * @param statefileAccess whether the described host can access the statefile; false while that host is not in the
 *     liveset
 * @param statefileCorrupted whether the described host finds the statefile corrupted
 * @param hasOlderRelease whether the described host last ran a release that may not run beside this one
 */
public record HostReport(
        int sinceStatefileMillis,
        int sinceHeartbeatMillis,
        int sinceAgentRestartMillis,
        String errString,
        long heardHbdomain,
        long readHbdomain,
        long heardSfdomain,
        long readSfdomain,
        boolean statefileAccess,
        boolean statefileCorrupted,
        boolean hasOlderRelease) {}
