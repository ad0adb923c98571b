package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.quorum.membership.RendezvousQuorum;
import dev.liveset.quorum.membership.Sightings;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Overwrites the unreadable section of a dead host when it is this host's turn, and reports the result to the operator
 * (PROTOCOL.md, "Overwriting an unreadable section"). Like any other request, the write runs between two cycles. If it
 * does not help, that is reported once, and the write is repeated whenever the quorum asks.
 */
final class SectionRepair {
    private final PoolConfig pool;
    private final RendezvousQuorum quorum;
    private final StatefileLoop statefile;
    private final List<Effect> effects;
    private long attempts;
    /**
     * For each host: when its section became unreadable, as recorded at this host's last overwrite and last warning.
     */
    private final long[] triedNanos = new long[HostSet.MAX_HOSTS];

    private final long[] warnedNanos = new long[HostSet.MAX_HOSTS];

    SectionRepair(AgentConfig config, RendezvousQuorum quorum, StatefileLoop statefile, List<Effect> effects) {
        this.pool = config.pool();
        // Attempt numbers must not repeat in an incarnation. A previous agent made fewer attempts than heartbeats.
        attempts = config.resumed() == null ? 0 : config.resumed().said.longSequence;
        this.quorum = quorum;
        this.statefile = statefile;
        this.effects = effects;
        Arrays.fill(triedNanos, Sightings.NEVER);
        Arrays.fill(warnedNanos, Sightings.NEVER);
    }

    /**
     * Starts any overwrites that are due. {@code armed} is whether this host has an armed watchdog that peers may rely
     * on.
     */
    void advance(long nowNanos, boolean armed) {
        for (long rest = armed ? quorum.toOverwrite(nowNanos) : 0; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (triedNanos[host] == quorum.unreadableNanos(host)) {
                warn(host, "was overwritten and still cannot be read");
            }
            triedNanos[host] = quorum.unreadableNanos(host);
            statefile.request(new Effect.OverwriteSection(host, ++attempts));
        }
        for (long rest = quorum.leftUnreadable(); rest != 0; rest &= rest - 1) {
            warn(
                    HostSet.lowest(rest),
                    "cannot be read, and is not overwritten because the host responsible for that repair has gone offline");
        }
    }

    void onOverwritten(long nowNanos, Event.SectionOverwritten done) {
        statefile.onRequestDone();
        int host = done.host();
        if (done.ok()) {
            Duration unreadable = Duration.ofNanos(nowNanos - triedNanos[host]);
            effects.add(new Effect.Notify(new PoolEvent.SectionOverwritten(host, unreadable)));
        } else {
            warn(host, "can neither be read nor overwritten");
        }
    }

    private void warn(int host, String trouble) {
        if (warnedNanos[host] != triedOrUnreadable(host)) {
            warnedNanos[host] = triedOrUnreadable(host);
            String name = pool.host(host).name();
            effects.add(new Effect.Notify(new PoolEvent.Warning("The section of host " + name
                    + " on the statefile " + trouble + ": repair the disk and overwrite that section with zeros"
                    + " (a dump of the statefile shows its offset), or start " + name + " again; until then " + name
                    + " stays in the liveset and its VMs are not started elsewhere.")));
        }
    }

    /**
     * Returns when the section became unreadable or, if it is readable again, the time recorded at the last overwrite.
     */
    private long triedOrUnreadable(int host) {
        long since = quorum.unreadableNanos(host);
        return since == Sightings.NEVER ? triedNanos[host] : since;
    }
}
