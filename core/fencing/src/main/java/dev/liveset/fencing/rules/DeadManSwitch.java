package dev.liveset.fencing.rules;

import dev.liveset.fencing.Evidence;
import java.util.List;

/**
 * Computes the watchdog's deadline from two tasks: sending heartbeats and writing the statefile; see
 * <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>. Each task has its own time limit since it last completed, and
 * the earlier deadline applies, so a host is reset if either task stalls. In interop pools, an unfinished
 * fault-handling round also limits the deadline.
 *
 * <p>This class reads no clock. Times are in nanoseconds on the host's own clock.
 */
public final class DeadManSwitch {
    private final long heartbeatLimitNanos;
    private final long statefileLimitNanos;
    private long heartbeatNanos;
    private long statefileNanos;
    private long deadlineNanos;
    private boolean armed;
    /**
     * Whether the deadline is still the previous process's, because this one has not completed a statefile write yet.
     */
    private boolean inherited;

    /**
     * Creates a switch that is not armed.
     *
     * @param heartbeatLimitNanos how long the host may go without sending a heartbeat (Wh)
     * @param statefileLimitNanos how long the host may go without completing a statefile write (Ws)
     */
    public DeadManSwitch(long heartbeatLimitNanos, long statefileLimitNanos) {
        this.heartbeatLimitNanos = heartbeatLimitNanos;
        this.statefileLimitNanos = statefileLimitNanos;
    }

    /** Records that the watchdog was armed with the given deadline. Both time limits count from now. */
    public void arm(long nowNanos, long firstDeadlineNanos) {
        armed = true;
        inherited = false;
        heartbeatNanos = nowNanos;
        statefileNanos = nowNanos;
        deadlineNanos = firstDeadlineNanos;
    }

    /**
     * Takes over a watchdog that a previous process left running. Its deadline applies until a task completes. The
     * deadline is not itself evidence of a write, because it may be based on other timings or on acknowledgements from
     * other hosts.
     */
    public void resume(long deadlineInForceNanos) {
        armed = true;
        inherited = true;
        heartbeatNanos = deadlineInForceNanos - heartbeatLimitNanos;
        statefileNanos = deadlineInForceNanos - statefileLimitNanos;
        deadlineNanos = deadlineInForceNanos;
    }

    public void disarm() {
        armed = false;
    }

    /** Records that a heartbeat was sent. */
    public void heartbeatSent(long nowNanos) {
        heartbeatNanos = nowNanos;
    }

    /**
     * Records a completed statefile write. The limit counts from the <b>start</b> of the write. Peers cannot have seen
     * it any earlier, so they need no assumption about how long it took.
     */
    public void sectionWritten(long beganNanos) {
        statefileNanos = inherited ? beganNanos : Math.max(statefileNanos, beganNanos);
        inherited = false;
    }

    /**
     * Records an acknowledgement that replaces a write while this host runs without the statefile. It means that every
     * member (under survival rule 2), or more than half of the pool (under the majority policy), has received a packet
     * that this host sent at {@code heardNanos} or later.
     */
    public void statefileExcused(long heardNanos) {
        inherited &= heardNanos <= statefileNanos;
        statefileNanos = Math.max(statefileNanos, heardNanos);
    }

    /**
     * Returns whether the watchdog's last deadline has passed. If so, a reset is due regardless of this host's own
     * state.
     */
    public boolean overdue(long nowNanos) {
        return armed && nowNanos >= deadlineNanos;
    }

    /** Returns the latest deadline that the completed tasks allow, but no later than {@code capNanos}. */
    public long allowedDeadlineNanos(long capNanos) {
        long deadline = Math.min(heartbeatNanos + heartbeatLimitNanos, statefileNanos + statefileLimitNanos);
        return Math.min(inherited ? deadlineNanos : deadline, capNanos);
    }

    /** Records that the watchdog was fed with the given deadline. */
    public void fed(long nextDeadlineNanos) {
        deadlineNanos = nextDeadlineNanos;
    }

    /** Returns the deadline that the watchdog was last given. */
    public long deadlineNanos() {
        return deadlineNanos;
    }

    /** Returns whether the deadline still rests only on the evidence of the previous agent. */
    public boolean isInherited() {
        return inherited;
    }

    /** Describes the task that is closer to its limit, as evidence for a verdict. */
    public Evidence evidence(long nowNanos) {
        boolean statefile = statefileNanos + statefileLimitNanos <= heartbeatNanos + heartbeatLimitNanos;
        long age = (nowNanos - (statefile ? statefileNanos : heartbeatNanos)) / 1_000_000;
        long limit = (statefile ? statefileLimitNanos : heartbeatLimitNanos) / 1_000_000;
        String duty = statefile ? "the statefile loop" : "the heartbeat loop";
        return new Evidence(
                duty,
                "last completed its work " + age + " ms ago (limit " + limit + " ms)",
                List.of(new Evidence.Age(Evidence.Channel.TIMER, age, limit)));
    }
}
