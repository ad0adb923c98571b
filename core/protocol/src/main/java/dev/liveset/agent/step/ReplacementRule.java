package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Phase;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an agent may be replaced by one that resumes its incarnation; see
 * <a href="{@docRoot}/manual/RECOVERY.html#resuming-an-incarnation">RECOVERY</a>. Each occasion has the conditions of
 * the one before, so an agent never ends on purpose where its successor could not resume.
 */
@NullMarked
public final class ReplacementRule {
    private static final int MISSED_HEARTBEATS = 3;
    private static final String NETWORK = "This host does not hear all other hosts. Try again when the heartbeat"
            + " network is back, and the pool has no problems.";
    private static final String FAULT = "The pool is handling a fault, or the statefile is unavailable. Try again when"
            + " the pool has no problems.";

    /** Why the agent is replaced. */
    public enum Occasion {
        /** It has ended already. */
        ENDED,
        /** The pool has changed, or the process has to exit. */
        NEEDED,
        /** An upgrade or a new key, which can wait for a quiet moment. */
        PLANNED
    }

    private ReplacementRule() {}

    /**
     * Returns why the agent may not be replaced now, or null if it may. Only {@code PLANNED} allocates.
     *
     * @param note the agent's resume record, or null if only its status is known
     * @param status needed only for {@code PLANNED}; null before the agent's first
     */
    public static @Nullable String refusal(
            Occasion occasion, @Nullable ResumeRecord note, @Nullable PoolStatus status) {
        if (note != null && note.networkLost) {
            return NETWORK; // The record lacks the state that survival rule 3 needs.
        } else if (note != null && note.said.sr2 && occasion != Occasion.ENDED) {
            return FAULT;
        } else if (note != null && occasion != Occasion.ENDED && isCutOff(note.said)) {
            return NETWORK;
        } else if (occasion != Occasion.PLANNED) {
            return null;
        } else if (status == null || !status.online()) {
            return "This host is still joining the pool. Try again when it is online.";
        } else if (!status.statefileAccess() || status.sr2() || status.phase() != Phase.STARTED) {
            return FAULT;
        }
        long others = HostSet.without(status.liveset() & ~status.excluded(), status.host());
        if (!HostSet.isSubset(others, status.hbdomain()) || note != null && missesHeartbeats(note, others)) {
            return NETWORK;
        }
        for (Claim claim : status.claims()) {
            if (claim.state() != ClaimState.RUNNING && claim.problem() != Claim.Problem.STAYS_UP) {
                VmRecord record = status.table().find(claim.vm());
                return "VM " + (record == null ? claim.vm() : record.name())
                        + " is starting, stopping or migrating on this host. Try again when it has finished.";
            }
        }
        return null;
    }

    /**
     * The successor resumes from the last heartbeat. If that was sent before the network returned, it starts a round in
     * which it alone hears nobody.
     */
    private static boolean isCutOff(HeartbeatMessage said) {
        return said.phase == Phase.STARTED.ordinal()
                && !HostSet.isSubset(said.currentLiveset & said.sfdomain, said.hbdomain);
    }

    /** The status shows a dead switch only after the heartbeat timeout. */
    private static boolean missesHeartbeats(ResumeRecord note, long hosts) {
        boolean mayBeResumed = note.deadlineNanos != 0 || note.isUnwatched;
        for (long rest = mayBeResumed ? hosts : HostSet.EMPTY; rest != 0; rest &= rest - 1) {
            long ageNanos = note.said.sinceHeartbeatMillis[HostSet.lowest(rest)] * 1_000_000L;
            if (ageNanos > MISSED_HEARTBEATS * note.livedBy.heartbeatIntervalNanos()) {
                return true;
            }
        }
        return false;
    }
}
