package dev.liveset.io.libvirt.binding;

import dev.liveset.recovery.VmState;
import java.util.List;
import java.util.Set;

/**
 * The state of a domain, in libvirt's numeric codes.
 *
 * @param state a {@code virDomainState} value
 * @param reason the reason code, whose meaning depends on the state
 * @param memoryMib the most memory that the domain may use, or 0 if libvirt was not asked
 */
public record DomainState(int state, int reason, long memoryMib) {
    private static final int RUNNING = 1;
    private static final int PAUSED = 3;
    private static final int SHUTDOWN = 4;
    private static final int SHUTOFF = 5;
    private static final int CRASHED = 6;
    private static final int SUSPENDED_BY_GUEST = 7;

    private static final int FOR_MIGRATION = 2;
    private static final int AFTER_SAVE = 5;
    private static final int AFTER_DISK_ERROR = 5;
    private static final int AFTER_CRASH = 10;
    private static final int STARTING_UP = 11;
    /** Also for saving, dumping, shutting down and creating a snapshot. */
    private static final Set<Integer> BRIEF_PAUSES = Set.of(FOR_MIGRATION, 3, 4, 8, 9, STARTING_UP);

    /** The state of a domain that exists but has not run yet. */
    static final DomainState BEGINNING = new DomainState(PAUSED, STARTING_UP);

    /** The states as {@code virsh domstate --reason} names them. */
    private static final List<String> STATES =
            List.of("no state", "running", "idle", "paused", "in shutdown", "shut off", "crashed", "pmsuspended");

    private static final List<String> WHY_PAUSED = List.of(
            "unknown",
            "user",
            "migrating",
            "saving",
            "dumping",
            "I/O error",
            "watchdog",
            "from snapshot",
            "shutting down",
            "creating snapshot",
            "crashed",
            "starting up",
            "post-copy",
            "post-copy failed");

    public DomainState(int state, int reason) {
        this(state, reason, 0);
    }

    /**
     * Returns the state of a Xen domain, or null if it has disappeared. When a guest reboots, libvirt destroys its domain
     * and builds a new one. In between, the domain is shut off, and only its job shows that it may run again.
     */
    public static DomainState onXen(Query<DomainState> state, Query<Boolean> hasJob) throws LibvirtException {
        DomainState first = state.get();
        if (first == null || first.isActive()) {
            return first;
        }
        return hasJob.get() ? BEGINNING : state.get(); // The job may have just started the domain.
    }

    public interface Query<T> {
        T get() throws LibvirtException;
    }

    /** Whether the domain has a process, in whatever state. */
    public boolean isActive() {
        return state != SHUTOFF;
    }

    boolean wasSaved() {
        return state == SHUTOFF && reason == AFTER_SAVE;
    }

    public boolean isRunning() {
        return state == RUNNING;
    }

    public boolean isPaused() {
        return state == PAUSED;
    }

    /** Whether the guest cannot shut down until a person acts. libvirt ends its own pauses, as for a snapshot. */
    public boolean isFrozen() {
        return state == CRASHED || state == SUSPENDED_BY_GUEST || state == PAUSED && !BRIEF_PAUSES.contains(reason);
    }

    public boolean isBeingBuilt() {
        return state == PAUSED && reason == STARTING_UP;
    }

    public boolean isPausedForMigration() {
        return state == PAUSED && reason == FOR_MIGRATION;
    }

    public boolean isPausedByDiskError() {
        return state == PAUSED && reason == AFTER_DISK_ERROR;
    }

    /** Whether the domain is shutting down or has crashed, and must be removed before the VM can start. */
    public boolean isOver() {
        return state == SHUTDOWN || vmState(VmState.RUNNING) == VmState.CRASHED;
    }

    /**
     * Translates the state for the pool.
     *
     * @param before the VM's state on this host at the last poll, or null. A migration pauses the domain on both hosts,
     *     and the earlier state shows whether this is the source or the destination.
     */
    public VmState vmState(VmState before) {
        if (state == CRASHED || state == PAUSED && reason == AFTER_CRASH) {
            return VmState.CRASHED;
        } else if (state == PAUSED && (reason == FOR_MIGRATION || reason == STARTING_UP)) {
            return before == null || before == VmState.ARRIVING ? VmState.ARRIVING : VmState.RUNNING;
        }
        return state == PAUSED || state == SUSPENDED_BY_GUEST ? VmState.PAUSED : VmState.RUNNING;
    }

    public String words() {
        String name = state < STATES.size() ? STATES.get(state) : "state " + state;
        return state == PAUSED && reason < WHY_PAUSED.size() ? name + " (" + WHY_PAUSED.get(reason) + ")" : name;
    }
}
