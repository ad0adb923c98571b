package dev.liveset.recovery.table;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import java.util.Set;

/**
 * A command that changes the pool's VMs or settings, which are stored in the {@link PoolTable}. Any host accepts it and
 * forwards it to the master, which answers {@code DONE} once the change is durable. A master that is not ready to act
 * waits for up to 30 s and then answers {@code REFUSED}.
 */
public sealed interface PoolCommand {
    static PoolCommand maintenance(int host) {
        return new Maintenance(host, false, false);
    }

    static PoolCommand maintenance(int host, boolean anyway, boolean force) {
        return new Maintenance(host, anyway, force);
    }

    static PoolCommand leaveForReboot(int host) {
        return new LeaveForReboot(host);
    }

    static PoolCommand hostOn(int host) {
        return new HostOn(host);
    }

    static PoolCommand poolOff() {
        return new PoolOff();
    }

    static PoolCommand poolOn() {
        return new PoolOn();
    }

    static PoolCommand add(VmRecord vm) {
        return new AddVm(vm);
    }

    static PoolCommand edit(VmRecord values, Set<VmSetting> settings) {
        return new EditVm(values, settings);
    }

    static PoolCommand editHost(int host, Attributes changes) {
        return new EditHost(host, changes);
    }

    static PoolCommand editPool(Attributes changes) {
        return new EditPool(changes);
    }

    /**
     * Returns a command that sets a VM's {@link VmRecord#unmirroredHost}. With -1, any host may start the VM again,
     * <b>possibly from an older disk</b>.
     */
    static PoolCommand unmirrored(VmId vm, int host) {
        VmRecord carrier = VmRecord.agile(vm, vm.toString(), 1, VmRecord.Protection.UNPROTECTED);
        return new EditVm(carrier.withAttributes(Attributes.unmirrored(host)), Set.of(VmSetting.ATTRIBUTES));
    }

    /** Returns the VM that the command is for, or null if it is for a host or the pool. */
    static VmId vmOf(PoolCommand command) {
        if (command instanceof NewVm add) {
            return add.vm().vm();
        }
        return command instanceof OnVm on ? on.vm() : null;
    }

    /** A command for a VM that the pool must have. */
    interface OnVm {
        VmId vm();
    }

    /** A command for a host that the pool must have. The host may be down. */
    interface OnHost {
        int host();
    }

    /** A command that adds its VM if the pool does not have it. */
    interface NewVm {
        VmRecord vm();
    }

    /** Enables or disables the automatic restart of VMs for the whole pool. */
    record EnableHa(boolean enabled) implements PoolCommand {}

    /** Sets the number of host failures that the pool should be able to tolerate. */
    record SetHostFailuresToTolerate(int target) implements PoolCommand {}

    /** Adds a VM, or replaces all its settings. It does not change whether or where the VM runs. */
    record DefineVm(VmRecord vm) implements PoolCommand, NewVm {}

    /** Adds a VM. It is refused if the VM already exists with different settings. */
    record AddVm(VmRecord vm) implements PoolCommand, NewVm {}

    /** Adds and starts a VM, unless the pool has it already. */
    record Protect(VmRecord vm) implements PoolCommand, NewVm {}

    /** Changes only the given settings of a VM. Concurrent changes to other settings are preserved. */
    record EditVm(VmRecord values, Set<VmSetting> settings) implements PoolCommand, OnVm {
        public EditVm {
            settings = Set.copyOf(settings);
        }

        @Override
        public VmId vm() {
            return values.vm();
        }
    }

    /** Changes the given attributes of a host. */
    record EditHost(int host, Attributes changes) implements PoolCommand, OnHost {
        public EditHost {
            if (host < 0 || host >= HostSet.MAX_HOSTS) {
                throw new IllegalArgumentException("there is no host with the index " + host);
            }
        }
    }

    /** Changes the given attributes of the pool. */
    record EditPool(Attributes changes) implements PoolCommand {}

    /** Removes a VM from the pool. The VM must be shut down and not running on any host. */
    record RemoveVm(VmId vm) implements PoolCommand, OnVm {}

    /**
     * Starts a VM.
     *
     * @param preferredHost the index of the host to use if it has room, or -1 for any host
     * @param isRestart whether it ends a restart, which adds no load, so that admission control does not check it
     */
    record StartVm(VmId vm, int preferredHost, boolean isRestart) implements PoolCommand, OnVm {
        /** Creates a command that is not part of a restart. */
        public StartVm(VmId vm, int preferredHost) {
            this(vm, preferredHost, false);
        }
    }

    /**
     * Shuts a VM down and keeps it down until the next {@link StartVm}.
     *
     * @param force whether to cut its power at once
     */
    record ShutdownVm(VmId vm, boolean force) implements PoolCommand, OnVm {
        /** Creates a command that is not forced. */
        public ShutdownVm(VmId vm) {
            this(vm, false);
        }
    }

    /**
     * Moves a VM to the host with the given index.
     *
     * @param force whether a move by a stop and a start cuts the power of a guest that is paused or does not shut down in time
     */
    record MoveVm(VmId vm, int toHost, boolean force) implements PoolCommand, OnVm {
        /** Creates a command that is not forced. */
        public MoveVm(VmId vm, int toHost) {
            this(vm, toHost, false);
        }
    }

    /**
     * Puts a host into maintenance. Its VMs move to other hosts. The host then leaves the liveset and stays out until a
     * {@link HostOn}. The command is refused if a VM has nowhere else to run.
     *
     * @param anyway whether to accept that the pool then misses a target for failures that an operator has set
     * @param force whether to cut the power of the guests that must stop, and are paused or do not shut down in time
     */
    record Maintenance(int host, boolean anyway, boolean force) implements PoolCommand, OnHost {}

    /**
     * Moves all VMs off a host that is about to shut down, and then makes the host leave. A VM that cannot be moved is
     * stopped, and restarts on the first host that has room for it.
     */
    record LeaveForReboot(int host) implements PoolCommand, OnHost {}

    /**
     * Takes a host out of maintenance, and cancels a pending {@link LeaveForReboot}. A host that is waiting in
     * maintenance accepts this command itself, even if no other host is running.
     */
    record HostOn(int host) implements PoolCommand, OnHost {}

    /**
     * Stops all VMs in the reverse of their restart order. They start again after {@link PoolOn}, or after the whole
     * pool has rebooted.
     */
    record PoolOff() implements PoolCommand {}

    /** Starts the VMs that {@link PoolOff} stopped. */
    record PoolOn() implements PoolCommand {}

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
