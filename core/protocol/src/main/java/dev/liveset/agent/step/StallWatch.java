package dev.liveset.agent.step;

import dev.liveset.Timings;
import dev.liveset.agent.watchdog.Lease;
import dev.liveset.agent.watchdog.OutageReporter;
import dev.liveset.quorum.membership.RendezvousQuorum;

/**
 * Detects that this host was paused between two steps. The peers then look silent through no fault of their own. This
 * host therefore judges no peer until it has had time to hear from them, and ignores its link and witness for a while.
 * Packets that were queued in its socket are treated as being as old as the pause.
 */
final class StallWatch {
    private final Timings timings;
    private final RendezvousQuorum quorum;
    private final LinkEvidence linkEvidence;
    private final Lease lease;
    private final OutageReporter outages;
    private long lastStepNanos;

    StallWatch(
            Timings timings, RendezvousQuorum quorum, LinkEvidence linkEvidence, Lease lease, OutageReporter outages) {
        this.outages = outages;
        this.timings = timings;
        this.quorum = quorum;
        this.linkEvidence = linkEvidence;
        this.lease = lease;
    }

    /** Records the first step, which cannot be late. */
    void begin(long nowNanos) {
        lastStepNanos = nowNanos;
    }

    void onStep(long nowNanos) {
        long gapNanos = nowNanos - lastStepNanos;
        if (gapNanos > 3 * timings.tickNanos()) {
            outages.onStall(nowNanos);
            quorum.onOwnStall(
                    nowNanos + Math.max(timings.heartbeatIntervalNanos(), 2 * timings.statefileIntervalNanos()));
        }
        if (gapNanos > timings.heartbeatTimeoutNanos() / 2) {
            linkEvidence.onStall(nowNanos);
        }
        if (gapNanos > timings.heartbeatTimeoutNanos() / 4) {
            lease.heardByPeers().onStall(lastStepNanos, nowNanos + timings.heartbeatTimeoutNanos() / 4);
        }
        lastStepNanos = nowNanos;
    }

    long lastStepNanos() {
        return lastStepNanos;
    }
}
