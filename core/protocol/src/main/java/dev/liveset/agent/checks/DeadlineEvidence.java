package dev.liveset.agent.checks;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.agent.AgentConfig;
import dev.liveset.agent.Effect;
import dev.liveset.agent.Event;
import dev.liveset.agent.Input;
import dev.liveset.agent.Output;
import dev.liveset.statefile.HostSection;
import dev.liveset.statefile.StatefileSnapshot;
import java.util.List;

/**
 * Derives from an agent's events and effects how late its watchdog's deadline may be. It shares nothing with
 * {@code Lease}, which it checks. It errs on the late side, because a false alarm would reset the host.
 */
final class DeadlineEvidence {
    private static final long NEVER = Long.MIN_VALUE;

    private final int self;
    private final long incarnation;
    private final long limitNanos;
    private final boolean byMajority;
    /** The latest of the agent's start, the arming, a write that was read back, and what may replace such a write. */
    private long evidenceNanos = NEVER;

    private long deadlineNanos;
    private long writingSequence;
    private long writtenSequence;
    private long writtenNanos = NEVER;
    private boolean saidRule2;

    DeadlineEvidence(AgentConfig config) {
        self = config.self();
        incarnation = config.incarnation();
        limitNanos = config.pool().timings().statefileWatchdogTimeoutNanos();
        byMajority = config.pool().policy() == PoolConfig.Policy.MAJORITY
                && !config.pool().edition().diskOnly();
        deadlineNanos = config.goesOn() == null ? NEVER : config.goesOn().deadlineNanos;
        saidRule2 = config.goesOn() != null && config.goesOn().said.sr2;
    }

    /** Takes in a step, and returns by how much it has extended the deadline too far; 0 if it has not. */
    long excessNanos(long nowNanos, Input event, List<? extends Output> effects) {
        boolean isExcused = saidRule2;
        if (evidenceNanos == NEVER || event instanceof Event.WatchdogArmed) {
            evidenceNanos = nowNanos;
        } else if (event instanceof Event.SectionWritten written && written.ok) {
            writtenSequence = writingSequence;
            writtenNanos = written.beganNanos;
        } else if (event instanceof Event.StatefileRead read && showsWrite(read.snapshot())) {
            evidenceNanos = Math.max(evidenceNanos, writtenNanos);
        } else if (event instanceof Event.PacketReceived packet) {
            isExcused |= byMajority && HostSet.contains(packet.message().currentLiveset, self);
        }
        long beforeNanos = deadlineNanos;
        for (int i = 0; i < effects.size(); i++) {
            Output effect = effects.get(i);
            if (effect instanceof Effect.WriteSection write) {
                writingSequence = write.section.longSequence;
            } else if (effect instanceof Effect.SendHeartbeat beat) {
                saidRule2 = beat.message.sr2;
            } else if (effect instanceof Effect.FeedWatchdog feed) {
                deadlineNanos = feed.deadlineNanos;
            }
        }
        if (isExcused || saidRule2) {
            evidenceNanos = nowNanos;
        }
        return deadlineNanos > beforeNanos ? Math.max(0, deadlineNanos - limitNanos - evidenceNanos) : 0;
    }

    private boolean showsWrite(StatefileSnapshot read) {
        HostSection own = read.section[self];
        return read.status[self].usable() && own.incarnation == incarnation && own.longSequence >= writtenSequence;
    }
}
