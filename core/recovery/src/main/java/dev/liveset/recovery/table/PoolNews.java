package dev.liveset.recovery.table;

import dev.liveset.VmId;
import dev.liveset.recovery.PoolLink;
import dev.liveset.recovery.VmRecord;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A notification about a host, a VM or the pool. Listeners get it as a {@code PoolEvent.Warning}.
 */
@NullMarked
public interface PoolNews {
    /** Returns a human-readable message that says what happened and, where useful, what to do. */
    String sentence();

    /** Returns the VM that this notification is about, or null if it is not about a VM. */
    default @Nullable VmId vm() {
        return null;
    }

    /** A notification that is only shown, and so needs no type of its own. */
    record Message(String sentence) implements PoolNews {}

    /** The same, about a VM. */
    record VmMessage(VmId vm, String sentence) implements PoolNews {}

    /**
     * A host announced in its last heartbeats that it is fencing itself.
     *
     * @param code the name of the {@code VerdictCode} that the host gave as the reason
     */
    record HostFenced(int host, String code, String sentence) implements PoolNews {}

    /**
     * Another host is now proven dead. It had dropped out of the liveset before the local host joined, so this
     * notification replaces the {@code HostRemoved} event that the local host missed. It is reported only if your
     * application schedules the VMs itself.
     */
    record FoundDead(int host, String sentence) implements PoolNews {}

    /**
     * A host is out of the liveset but was not fenced, so its VMs may still be running. It either left cleanly or had
     * no armed watchdog. This is reported instead of {@code HostRemoved}, and only if your application schedules the
     * VMs itself.
     */
    record HostLeft(int host, String sentence) implements PoolNews {}

    /**
     * A VM was found running on two hosts at once. The copy that the master has not authorized is being stopped.
     *
     * @param host the index of the host that stops its copy
     * @param other the index of the host whose copy keeps running
     */
    record TwoCopies(VmId vm, int host, int other, String sentence) implements PoolNews {}

    /** A VM keeps stopping shortly after it starts, so Liveset tries other hosts and waits longer each time. */
    record KeepsEnding(VmId vm, int host, int times, String sentence) implements PoolNews {}

    /** A protected VM has ended without a command of the pool, and its host is starting it again. */
    record Restarting(VmId vm, int host, String sentence) implements PoolNews {}

    /** A VM was paused or resumed. A paused VM keeps its memory and disks, and Liveset does not restart it. */
    record Paused(VmId vm, int host, boolean paused, String sentence) implements PoolNews {}

    /** Another tool has moved a VM to a different host. Liveset leaves it there. */
    record MovedByOthers(VmId vm, int host, String sentence) implements PoolNews {}

    /**
     * A VM has disappeared from its host and may be running elsewhere. Liveset restarts the VM only after establishing
     * that it is not running elsewhere.
     */
    record Missing(VmId vm, int host, String sentence) implements PoolNews {
        /**
         * Creates the notification for a VM that was migrated away by another tool and is not running on any host in
         * the liveset.
         */
        public static Missing migrated(VmRecord vm, int host, String hostName) {
            return new Missing(
                    vm.vm(),
                    host,
                    "VM " + vm.name() + " was migrated away from host " + hostName + ", and no host in the liveset"
                            + " has it. It is not restarted, and the pool adopts it again when it returns. If it runs"
                            + " nowhere, start it.");
        }
    }

    /**
     * The statefile contains older data than this host has already seen in it. It was restored from a snapshot, was
     * reformatted, or has lost writes.
     */
    record StatefileRestored(String sentence) implements PoolNews {}

    /** A VM has ended before its live migration was complete, so the destination, {@code host}, is starting it. */
    record EndedDuringMove(VmId vm, int host, String sentence) implements PoolNews {}

    /** All hosts have lost access to the statefile, or have regained it. No host fences itself because of this. */
    record DiskLost(boolean lost, String sentence) implements PoolNews {}

    /** All hosts have lost the network between them, or have regained it. No host fences itself because of this. */
    record NetworkLost(boolean lost, String sentence) implements PoolNews {}

    /**
     * A host was silent for more than half of the heartbeat or statefile timeout, so it came close to being considered
     * lost. If {@code host} is another host, its heartbeats were missing. If {@code host} is the reporting host, either
     * its statefile did not respond or it missed the heartbeats of several hosts, which points to its own network.
     *
     * @param ofStatefile whether the statefile was silent, rather than the network
     */
    record LimitNear(int host, boolean ofStatefile, String sentence) implements PoolNews {}

    /**
     * A host's management agent (the service that manages its VMs) is unhealthy, but the host will not be reset. Either
     * no other host is healthier, or earlier resets did not help.
     */
    record ManagementIll(int host, String sentence) implements PoolNews {}

    /** A host's hypervisor has stopped reporting which VMs are running, or has started reporting again. */
    record HypervisorSilent(int host, boolean silent, String sentence) implements PoolNews {}

    /** This host's hypervisor has given a {@linkplain PoolLink#warn warning}, about a VM or else about the host. */
    record HypervisorWarning(@Nullable VmId vm, String sentence) implements PoolNews {}
}
