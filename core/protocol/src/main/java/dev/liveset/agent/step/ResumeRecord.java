package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.Timings;
import dev.liveset.agent.step.ReplacementRule.Occasion;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Phase;

/**
 * The resume record: what an agent had published when its process ended, and how long the host may keep running. The
 * host's next agent uses it to resume the same incarnation; see <a href="{@docRoot}/manual/RECOVERY.html">RECOVERY</a>.
 * One instance is reused.
 */
public final class ResumeRecord {
    /** The incarnation to resume. */
    public long incarnation;
    /** How many times this incarnation has been resumed so far. */
    public int successions;
    /** The watchdog's last deadline on the host's clock, or 0 if there is none to take over. */
    public long deadlineNanos;
    /**
     * Whether the host has fenced itself. Other hosts may then rely on its reset, so no agent may feed its watchdog
     * again.
     */
    public boolean fenced;
    /**
     * Whether the watchdog was being armed or disarmed. During that time the manifest says that the host is not armed.
     */
    public boolean switching;

    /** Whether the host was running under survival rule 3, which applies when the whole network is down. */
    public boolean networkLost;

    /** Whether the last read of the statefile has failed. */
    public boolean hasReadFailed;

    /** Whether the process ended on purpose, so that the next one could take over. */
    public boolean isHandedOver;

    /**
     * Whether no watchdog enforced the deadline, as in shadow mode or while HA is off. Only a host without VMs records
     * such a deadline.
     */
    public boolean isUnwatched;

    /** The last heartbeat that was sent, without its strings, echoes and hashes. */
    public final HeartbeatMessage said = new HeartbeatMessage();
    /** What the agent knew about the other hosts when it sent its last heartbeat. */
    public final OutageFacts facts = new OutageFacts();

    /** The sequence numbers of the last section that was written. */
    public int sectionSequence;

    public long sectionLongSequence;
    /** The master lock grants in the last section that was written. */
    public long lockGrants;
    /** The highest region sequence number that was used for a write, even if the write did not complete. */
    public long regionSequence;

    /** The timings that the previous agent used. The pool may have switched to others since. */
    public Timings livedBy;

    /** How long after its deadline the inherited watchdog may fire. */
    public long watchdogGranularityNanos;
    /** Whether a reset by the inherited watchdog stops every VM on the host. */
    public boolean endsEveryVm;

    /** Returns whether the agent had the statefile until it ended. */
    public boolean hadStatefile(int self) {
        return !hasReadFailed && HostSet.contains(said.sfdomain, self);
    }

    /**
     * Returns whether the watchdog may be disarmed. It may if the host had not announced itself as armed, because it
     * had not joined yet or HA was being switched on or off. No other host then relies on its reset.
     */
    public boolean mayBeDisarmed(int self) {
        if (isUnwatched) {
            return false;
        }
        return !fenced && (switching || deadlineNanos != 0 && !HostSet.contains(said.currentLiveset, self));
    }

    /**
     * Returns whether the watchdog is still running for an incarnation that cannot be resumed, so the host must be
     * reset.
     */
    public boolean awaitsReset(int self, long nowNanos) {
        if (isUnwatched) {
            return false;
        }
        return deadlineNanos != 0 && nowNanos - deadlineNanos < 0 && !mayBeDisarmed(self) && !mayResume(self, nowNanos);
    }

    /**
     * Returns whether a new agent may resume this incarnation now. The host must have been online, and the
     * {@link ReplacementRule} must allow it.
     */
    public boolean mayResume(int self, long nowNanos) {
        return !fenced
                && deadlineNanos != 0
                && nowNanos - deadlineNanos < 0
                && said.phase != Phase.STARTING.ordinal()
                && HostSet.contains(said.currentLiveset, self)
                && ReplacementRule.refusal(Occasion.ENDED, this, null) == null;
    }
}
