package dev.liveset.recovery;

import dev.liveset.Internal;
import dev.liveset.VmId;
import java.util.Set;

/**
 * What a {@link PoolCommand} means, with one record for each command. That type is sealed and released, so it carries
 * newer commands inside older records. Only {@link #of} unpacks them.
 *
 * @hidden
 */
@Internal
public sealed interface Operation {
    /**
     * An operation on a VM that the pool must have.
     *
     * @hidden
     */
    @Internal
    interface OnVm {
        VmId vm();
    }

    /**
     * An operation on a host that the pool must have.
     *
     * @hidden
     */
    @Internal
    interface OnHost {
        int host();
    }

    /**
     * Switches HA on or off.
     *
     * @hidden
     */
    @Internal
    record EnableHa(boolean enabled) implements Operation {}

    /**
     * Sets how many host failures the pool should tolerate.
     *
     * @hidden
     */
    @Internal
    record Tolerate(int hostFailures) implements Operation {}

    /**
     * Adds a VM, or replaces all its settings.
     *
     * @hidden
     */
    @Internal
    record DefineVm(VmRecord vm) implements Operation {}

    /**
     * Adds a VM, unless it exists with other settings.
     *
     * @hidden
     */
    @Internal
    record AddVm(VmRecord vm) implements Operation {}

    /**
     * Changes some settings of a VM.
     *
     * @hidden
     */
    @Internal
    record EditVm(VmRecord values, Set<VmSetting> settings) implements Operation, OnVm {
        @Override
        public VmId vm() {
            return values.vm();
        }
    }

    /**
     * Changes attributes of a host.
     *
     * @hidden
     */
    @Internal
    record EditHost(int host, Attributes changes) implements Operation, OnHost {}

    /**
     * Changes attributes of the pool.
     *
     * @hidden
     */
    @Internal
    record EditPool(Attributes changes) implements Operation {}

    /**
     * Removes a VM that is shut down.
     *
     * @hidden
     */
    @Internal
    record RemoveVm(VmId vm) implements Operation, OnVm {}

    /**
     * Starts a VM. The preferred host is -1 for any.
     *
     * @hidden
     */
    @Internal
    record StartVm(VmId vm, int preferredHost) implements Operation, OnVm {}

    /**
     * Shuts a VM down.
     *
     * @hidden
     */
    @Internal
    record ShutdownVm(VmId vm, boolean force) implements Operation, OnVm {}

    /**
     * Moves a running VM.
     *
     * @hidden
     */
    @Internal
    record MoveVm(VmId vm, int toHost, boolean force) implements Operation, OnVm {}

    /**
     * Puts a host into maintenance.
     *
     * @hidden
     */
    @Internal
    record Maintenance(int host, boolean force) implements Operation, OnHost {
        /** Stands in the place of the command's VM, which an older master ignores. */
        public static final VmId ANYWAY = new VmId(0, 1);

        public static boolean isAnyway(PoolCommand command) {
            return command instanceof PoolCommand.ShutdownVm shutdown && ANYWAY.equals(shutdown.vm());
        }
    }

    /**
     * Empties a host that is about to shut down.
     *
     * @hidden
     */
    @Internal
    record LeaveForReboot(int host) implements Operation, OnHost {}

    /**
     * Ends a host's maintenance, and calls off its reboot.
     *
     * @hidden
     */
    @Internal
    record HostOn(int host) implements Operation, OnHost {}

    /**
     * Stops all VMs.
     *
     * @hidden
     */
    @Internal
    record PoolOff() implements Operation {}

    /**
     * Starts the VMs that {@link PoolOff} has stopped.
     *
     * @hidden
     */
    @Internal
    record PoolOn() implements Operation {}

    /**
     * Confirms that a host is off.
     *
     * @hidden
     */
    @Internal
    record ConfirmDead(int host, long incarnation) implements Operation {}

    static Operation of(PoolCommand command) {
        if (command instanceof PoolCommand.EnableHa enable) {
            return new EnableHa(enable.enabled());
        } else if (command instanceof PoolCommand.SetHostFailuresToTolerate tolerate) {
            return new Tolerate(tolerate.target());
        } else if (command instanceof PoolCommand.DefineVm define) {
            VmRecord vm = define.vm();
            return switch (define.mode()) {
                case ADD_OR_REPLACE -> new DefineVm(vm);
                case ADD -> new AddVm(vm);
                case EDIT -> new EditVm(vm, define.settings());
                case EDIT_HOST -> new EditHost(Long.numberOfTrailingZeros(vm.allowedHosts()), vm.attributes());
                case EDIT_POOL -> new EditPool(vm.attributes());
            };
        } else if (command instanceof PoolCommand.RemoveVm remove) {
            return new RemoveVm(remove.vm());
        } else if (command instanceof PoolCommand.StartVm start) {
            return switch (start.scope()) {
                case VM -> new StartVm(start.vm(), start.preferredHost());
                case POOL -> new PoolOn();
                case HOST, REBOOT -> new HostOn(start.preferredHost());
            };
        } else if (command instanceof PoolCommand.ShutdownVm shutdown) {
            return switch (shutdown.scope()) {
                case VM -> new ShutdownVm(shutdown.vm(), shutdown.force());
                case POOL -> new PoolOff();
                case HOST -> new Maintenance(shutdown.host(), shutdown.force());
                case REBOOT -> new LeaveForReboot(shutdown.host());
            };
        } else if (command instanceof PoolCommand.MoveVm move) {
            return new MoveVm(move.vm(), move.toHost(), move.force());
        }
        PoolCommand.ConfirmHostDead confirm = (PoolCommand.ConfirmHostDead) command;
        return new ConfirmDead(confirm.host(), confirm.incarnation());
    }
}
