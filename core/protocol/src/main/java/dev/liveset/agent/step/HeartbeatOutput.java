package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.agent.changes.PoolChanges;
import dev.liveset.agent.watchdog.Lease;
import dev.liveset.agent.watchdog.OutageForecast;
import dev.liveset.quorum.membership.RendezvousQuorum;
import dev.liveset.quorum.membership.Sightings;
import dev.liveset.recovery.table.VmRecovery;
import java.util.List;

/**
 * Adds a step's routine output: a heartbeat if one is due, and the next statefile request. The heartbeat and section
 * objects are reused, so nothing is allocated.
 */
final class HeartbeatOutput {
    private final HeartbeatSchedule beats;
    private final StatefileLoop statefile;
    private final Publisher publisher;
    private final PacketIntake packets;
    private final ReleaseCheck releases;
    private final Lease lease;
    private final RegionFailures regions;
    private final OutageForecast forecast;
    private final PoolChanges changes;
    private final RendezvousQuorum quorum;
    private final VmRecovery recovery;
    private final List<Effect> effects;
    private final boolean isStrict;

    /** The master at the last step, or -1. Always -1 beside xhad. */
    private int master = -1;

    /** Since when this host has been online without knowing a master. */
    private long vacantSinceNanos = Sightings.NEVER;

    private final long electionNanos;

    /** The hosts that must not join, because of the vote in the last section. */
    private long unwelcome;

    HeartbeatOutput(AgentParts parts) {
        beats = parts.beats;
        statefile = parts.statefile;
        publisher = parts.publisher;
        packets = parts.packets;
        releases = parts.intake.releases();
        lease = parts.lease;
        regions = parts.regions;
        forecast = parts.forecast;
        changes = parts.changes;
        quorum = parts.quorum;
        recovery = parts.recovery;
        effects = parts.effects;
        isStrict = parts.config.pool().mode() == PoolConfig.Mode.STRICT;
        electionNanos = 3 * parts.config.pool().timings().statefileIntervalNanos();
    }

    /**
     * @param shown whether the host is visible to its peers. It must be visible on both channels or on neither.
     *     Otherwise peers could hear an incarnation that is not on the statefile, and mistake a later incarnation with
     *     a lower number for an earlier one
     */
    void advance(long nowNanos, boolean shown) {
        boolean lossy = beats.dueAgainstLoss(nowNanos) && packets.isLossy(nowNanos);
        if (shown
                && statefile.writes()
                && beats.due(nowNanos, quorum.bursts() + (int) recovery.durableRegionSequence(), lossy)) {
            Effect.SendHeartbeat send = beats.send();
            publisher.fill(send.message, nowNanos);
            packets.onBeat(nowNanos, send.message);
            send.facts.hasLossyCard = packets.hasLossyCard(nowNanos);
            changes.onBeat(send.message);
            lease.fill(send.facts);
            forecast.update(nowNanos);
            effects.add(send);
        }
        if (master >= 0 && !HostSet.contains(quorum.currentLiveset(), master)) {
            statefile.rush(nowNanos);
        }
        master = isStrict ? quorum.master() : -1;
        if (master >= 0 || !quorum.online() || vacantSinceNanos == Sightings.NEVER) {
            vacantSinceNanos = nowNanos;
        } else if (recovery.takesNoVms() && nowNanos - vacantSinceNanos < electionNanos) {
            statefile.rush(nowNanos); // The master is all that such a host is for, so planned work is urgent too.
        }
        statefile.hastenRemoval(nowNanos, quorum);
        statefile.beginWhenDue(nowNanos, quorum.accelerate());
        Effect.WriteSection write = statefile.takeWrite();
        if (write != null) {
            publisher.fill(write.section, nowNanos);
            write.section.networkSigns |= forecast.sign() | lease.signs() | regions.sign(recovery.awaitedHosts());
            changes.beforeWrite(write.section);
            unwelcome = changes.unwelcomeHosts();
            quorum.deferJoins(changes.defersJoins());
            quorum.onNewcomers(changes.newcomers());
            effects.add(write);
            lease.writeBegins(write.section);
        }
        if (statefile.isReadDue()) {
            changes.beforeRead();
        }
        statefile.advance(effects);
        statefile.advanceBesideCycles(nowNanos, effects);
    }

    /**
     * Tells the quorum which hosts it must not take in. This precedes the quorum's step, because the event that shows a
     * host to be too old or its link to be lossy may also carry its request to join.
     */
    void refuseJoins(Event event) {
        if (event instanceof Event.StatefileRead && quorum.online()) {
            releases.onTable(recovery.table());
        }
        quorum.refuseJoins(unwelcome | packets.unfit() | releases.older());
    }
}
