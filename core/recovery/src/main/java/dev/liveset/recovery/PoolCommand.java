package dev.liveset.recovery;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * A command that changes the pool's VMs or settings, which are stored in the {@link PoolTable}. Any host accepts it and
 * forwards it to the master, which answers {@code DONE} once the change is durable. A master that is not ready to act
 * waits for up to 30 s and then answers {@code REFUSED}.
 *
 * <p>No subtype will ever be added, so a program can safely rely on an exhaustive list of the subtypes.
 */
@NullMarked
public sealed interface PoolCommand {
    /** The value that a command uses in place of a VM id when the command applies to a host or to the whole pool. */
    VmId NO_VM = new VmId(0, 0);

    /**
     * Returns a command that puts a host into maintenance, even if the host is down. The host's VMs move to other
     * hosts. The host then leaves the liveset and stays out until a {@link #hostOn} command. The command is refused if
     * a VM has nowhere else to run, or if the pool would then miss a
     * target for failures that an operator has set.
     */
    static PoolCommand maintenance(int host) {
        return maintenance(host, false, false);
    }

    /** Like {@link #maintenance}, but the pool's targets for failures do not refuse it. */
    static PoolCommand maintenanceAnyway(int host) {
        return maintenance(host, true, false);
    }

    /** Like {@link #maintenance(int)}; see {@link #maintenanceAnyway} and {@link ShutdownVm#force}. */
    static PoolCommand maintenance(int host, boolean anyway, boolean force) {
        return new ShutdownVm(anyway ? Operation.Maintenance.ANYWAY : NO_VM, Scope.HOST, host, force);
    }

    /**
     * Returns a command that moves all VMs off a host that is about to shut down, and then makes the host leave. A VM
     * that cannot be moved is stopped, and restarts on the first host that has room for it.
     */
    static PoolCommand leaveForReboot(int host) {
        return new ShutdownVm(NO_VM, Scope.REBOOT, host);
    }

    /**
     * Returns a command that takes a host out of maintenance. A host that is waiting in maintenance accepts this
     * command itself, even if no other host is running.
     */
    static PoolCommand hostOn(int host) {
        return new StartVm(NO_VM, host, Scope.HOST);
    }

    /**
     * Returns a command that stops all VMs in the reverse of their restart order. They start again after
     * {@link #poolOn}, or after the whole pool has rebooted.
     */
    static PoolCommand poolOff() {
        return new ShutdownVm(NO_VM, Scope.POOL, -1);
    }

    /** Returns a command that starts the VMs that {@link #poolOff} stopped. */
    static PoolCommand poolOn() {
        return new StartVm(NO_VM, -1, Scope.POOL);
    }

    /** Returns a command that adds a VM to the pool. It is refused if the VM already exists with different settings. */
    static PoolCommand add(VmRecord vm) {
        return new DefineVm(vm, DefineVm.Mode.ADD, VmSetting.ALL);
    }

    /**
     * Returns a command that changes only the given settings of an existing VM. Concurrent changes to other settings
     * are preserved.
     */
    static PoolCommand edit(VmRecord values, Set<VmSetting> settings) {
        return new DefineVm(values, DefineVm.Mode.EDIT, settings);
    }

    /**
     * Returns a command that sets a VM's {@link VmRecord#unmirroredHost}. With -1, any host may start the VM again,
     * <b>possibly from an older disk</b>.
     */
    static PoolCommand unmirrored(VmId vm, int host) {
        VmRecord carrier = VmRecord.agile(vm, vm.toString(), 1, VmRecord.Protection.UNPROTECTED);
        return edit(carrier.withAttributes(Attributes.unmirrored(host)), Set.of(VmSetting.ATTRIBUTES));
    }

    /** Returns a command that changes the given attributes of a host, even if the host is down. */
    static PoolCommand editHost(int host, Attributes changes) {
        if (host < 0 || host >= HostSet.MAX_HOSTS) {
            throw new IllegalArgumentException("there is no host with the index " + host);
        }
        return editAttributes(DefineVm.Mode.EDIT_HOST, HostSet.of(host), changes);
    }

    /** Returns a command that changes the given attributes of the pool. */
    static PoolCommand editPool(Attributes changes) {
        return editAttributes(DefineVm.Mode.EDIT_POOL, HostSet.EMPTY, changes);
    }

    private static PoolCommand editAttributes(DefineVm.Mode mode, long hosts, Attributes changes) {
        VmRecord carrier =
                new VmRecord(NO_VM, "", 1, VmRecord.Protection.UNPROTECTED, 0, 0, hosts, 0, false, false, null, null);
        return new DefineVm(carrier.withAttributes(changes), mode, VmSetting.ALL);
    }

    /** What a {@link StartVm} or {@link ShutdownVm} command applies to. */
    enum Scope {
        /** The command applies to the one VM that it names. */
        VM,
        /** The command applies to all VMs; see {@link #poolOff} and {@link #poolOn}. */
        POOL,
        /** The command applies to a host; see {@link #maintenance} and {@link #hostOn}. */
        HOST,
        /** The command applies to a host until its next start; see {@link #leaveForReboot}. */
        REBOOT
    }

    /** Enables or disables the automatic restart of VMs for the whole pool. */
    record EnableHa(boolean enabled) implements PoolCommand {}

    /** Sets the number of host failures that the pool should be able to tolerate. */
    record SetHostFailuresToTolerate(int target) implements PoolCommand {}

    /**
     * Adds a VM to the pool or changes the settings of an existing one. It does not change whether or where the VM
     * runs.
     *
     * @param settings the settings to change if the VM already exists
     */
    record DefineVm(VmRecord vm, Mode mode, Set<VmSetting> settings) implements PoolCommand {
        /** Whether the command adds a new VM, edits an existing one, or does whichever applies. */
        public enum Mode {
            ADD_OR_REPLACE,
            ADD,
            EDIT,
            /** The record is no VM: it carries the attributes for its one allowed host. See {@link #editHost}. */
            EDIT_HOST,
            /** The record is no VM: it carries the attributes for the pool. See {@link #editPool}. */
            EDIT_POOL
        }

        public DefineVm {
            if (mode != Mode.EDIT && !settings.equals(VmSetting.ALL)) {
                throw new IllegalArgumentException("only an edit may leave settings out");
            }
            settings = Set.copyOf(settings);
        }

        /** Creates a command that adds the VM, or replaces all of its settings if it already exists. */
        public DefineVm(VmRecord vm) {
            this(vm, Mode.ADD_OR_REPLACE, VmSetting.ALL);
        }

        /** Returns whether the command changes attributes, which a master of an older release cannot do. */
        public boolean hasAttributes() {
            return mode == Mode.EDIT_HOST
                    || mode == Mode.EDIT_POOL
                    || settings.contains(VmSetting.ATTRIBUTES)
                            && !vm.attributes().isEmpty();
        }
    }

    /** Removes a VM from the pool. The VM must be shut down and not running on any host. */
    record RemoveVm(VmId vm) implements PoolCommand {}

    /**
     * Starts one VM, starts the VMs that {@link #poolOff} stopped, or takes a host out of maintenance, depending on the
     * scope.
     *
     * @param vm the VM to start if the scope is {@code VM}; otherwise ignored
     * @param preferredHost for {@code VM}, the index of the host to use if it has room, or -1 for any host; for
     *     {@code HOST} and {@code REBOOT}, the index of the host to take out of maintenance; ignored for {@code POOL}
     * @param scope {@code VM} starts the given VM. {@code POOL} starts the VMs that {@link #poolOff} stopped; see
     *     {@link #poolOn}. {@code HOST} and {@code REBOOT} both take the host out of maintenance and cancel a pending
     *     {@link #leaveForReboot}; see {@link #hostOn}
     */
    record StartVm(VmId vm, int preferredHost, Scope scope) implements PoolCommand {
        /** Creates a command that starts one VM. */
        public StartVm(VmId vm, int preferredHost) {
            this(vm, preferredHost, Scope.VM);
        }
    }

    /**
     * Shuts a VM down and keeps it down until the next {@link StartVm}. With a scope other than {@code VM}, this record
     * represents {@link #poolOff}, {@link #maintenance} or {@link #leaveForReboot}.
     *
     * @param host the index of the host if the scope is {@code HOST} or {@code REBOOT}; otherwise -1
     * @param force for a VM, whether to cut its power at once; for a maintenance, whether to cut the power of the guests
     *     that must stop, and are paused or do not shut down in time
     */
    record ShutdownVm(VmId vm, Scope scope, int host, boolean force) implements PoolCommand {
        /** Creates a command that is not forced. */
        public ShutdownVm(VmId vm, Scope scope, int host) {
            this(vm, scope, host, false);
        }

        /** Creates a command that shuts down one VM, or cuts its power. */
        public ShutdownVm(VmId vm, boolean force) {
            this(vm, Scope.VM, -1, force);
        }

        /** Creates a command that shuts down one VM. */
        public ShutdownVm(VmId vm) {
            this(vm, Scope.VM, -1);
        }
    }

    /**
     * Moves a VM to the host with the given index.
     *
     * @param force whether a move by a stop and a start cuts the power of a guest that is paused or does not shut down in time
     */
    record MoveVm(VmId vm, int toHost, boolean force) implements PoolCommand {
        /** Creates a command that is not forced. */
        public MoveVm(VmId vm, int toHost) {
            this(vm, toHost, false);
        }
    }

    /**
     * Tells the pool that a host is powered off, so that the host's VMs may start elsewhere. An administrator must
     * check the host first. <b>If the host is in fact still running, its VMs will run twice.</b> The confirmation
     * expires as soon as the host starts again.
     *
     * @param incarnation the number of the dead host's most recent run; the confirmation does not apply to later runs.
     *     Pass {@link #NOT_SAID} to let the host that receives the command fill in the highest number that it knows.
     */
    record ConfirmHostDead(int host, long incarnation) implements PoolCommand {
        /**
         * The value of {@code incarnation} that leaves open which run of the dead host is meant. The host that receives
         * the command fills in the most recent run that it knows of.
         */
        public static final long NOT_SAID = -1;

        /**
         * Creates a confirmation that applies to the dead host's most recent known run. This is the usual form for an
         * operator's command.
         */
        public ConfirmHostDead(int host) {
            this(host, NOT_SAID);
        }
    }
}
