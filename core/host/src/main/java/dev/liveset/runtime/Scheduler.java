package dev.liveset.runtime;

import dev.liveset.observer.Fate;
import org.jspecify.annotations.NullMarked;

/**
 * Your application's own scheduler, which restarts VMs in place of Liveset; see
 * <a href="{@docRoot}/manual/EXTENDING.html">EXTENDING</a>. Liveset never calls it on the agent's thread, so its methods
 * may block.
 */
@NullMarked
public interface Scheduler {
    /**
     * Restarts the VMs of a fenced host. The master calls this for each fenced incarnation until a call has returned
     * normally, and then records that on the statefile. If the master changes before then, or the whole pool restarts,
     * the next master makes the call. The same loss can therefore be reported more than once, even on two hosts at the
     * same time.
     *
     * <p>The host may have rebooted and joined again by now. Restart a VM only if the fate of the incarnation in which
     * you started it is {@code FENCED}. That is true of the given incarnation, and usually of all earlier ones.
     *
     * <p>The master may be entering maintenance, and then accepts no VMs. Start them on another host, or throw. If some
     * member is not being emptied, such a master then gives up its lock, and the next master repeats the call. If no other
     * host stands for election, that delays the call by the grace period, which is 24 s by default.
     *
     * <p>Calls about different hosts may run concurrently. A call that exceeds the
     * deadline for starting a VM is interrupted and repeated.
     *
     * @param fenced the host, the incarnation and the evidence
     * @throws Exception to have the call repeated, after a pause that grows from 1 s to 4 s
     */
    void restartVmsOf(Fate fenced) throws Exception;

    /**
     * Returns whether any VM may be running on this host. {@code Member} asks before it leaves the pool, and keeps the
     * watchdog armed if the answer is yes.
     */
    boolean hasVmsHere();
}
