package dev.liveset.sim.checkers;

import dev.liveset.HostSet;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.sim.world.Exemption;
import dev.liveset.sim.world.SimGuests;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import dev.liveset.sim.world.VmInstance;
import java.util.List;

/**
 * Checks that in a settled pool, every protected VM that should be running runs exactly once, and no VM runs that was
 * shut down. The desired state comes from the pool table, which {@link CommandsKept} checks against the operator's
 * commands.
 */
public final class VmsRun {
    private final SimPool pool;
    private final CommandsKept commands;
    private final OutsideVms outside;
    private final LostManifests lostManifests;

    public VmsRun(SimPool pool, Checkers checkers) {
        this.pool = pool;
        commands = checkers.commandsKept();
        outside = checkers.outsideVms();
        lostManifests = checkers.lostManifests();
    }

    /** Whether the master must wait for an operator, because an absent host's last manifest was lost. */
    public boolean isMasterHeldUp() {
        return pool.tally().exempts(Exemption.MASTER_WAITS_FOR_A_LOST_MANIFEST, lostManifests.holdUpMaster());
    }

    /**
     * Describes a command that was silently lost, or a VM that runs too often. The result is empty if there is none.
     *
     * @param haveHostsSettled if not, the pool may have had no chance to stop a VM
     */
    public String breach(boolean haveHostsSettled) {
        if (commands.lostInSilence() != null) {
            return "VM commands were undone without a warning: '" + commands.lostInSilence() + "'";
        }
        for (VmRecord vm : pool.changes().table().vms()) {
            if (haveHostsSettled && copies(vm) > (mayRun(vm) || awaitsItsGuest(vm) ? 1 : 0)) {
                return "VM " + vm.name() + (mayRun(vm) ? " runs twice" : " still runs");
            }
        }
        return "";
    }

    /** A stop that is not forced stands until the guest halts. */
    private boolean awaitsItsGuest(VmRecord vm) {
        return !vm.desiredRunning()
                && vm.attributes().get("forced").isEmpty()
                && pool.hosts().stream()
                        .anyMatch(host ->
                                host.hypervisor().runs(vm.vm()) && pool.guests().staysUp(vm.vm(), host));
    }

    private int copies(VmRecord vm) {
        int copies = 0;
        for (SimHost host : pool.hosts()) {
            // A VM that the hypervisor started by itself is left alone if it was shut down, or if no agent looks
            // after its machine.
            boolean unasked =
                    (!mayRun(vm) || isUnmanaged(host)) && host.hypervisor().startedByItself(vm.vm());
            copies +=
                    host.hypervisor().runs(vm.vm()) && !pool.tally().exempts(Exemption.BOOT_COPY_LEFT_RUNNING, unasked)
                            ? 1
                            : 0;
        }
        return copies;
    }

    /** Describes a VM that is in the wrong state. The result is empty if there is none. */
    public String missing() {
        String breach = breach(true);
        if (!breach.isEmpty()) {
            return breach;
        }
        PoolTable table = pool.changes().table();
        for (VmRecord vm : table.vms()) {
            int copies = copies(vm);
            if (copies == 0 && mustRun(vm, table)) {
                return "VM " + vm.name() + " does not run";
            }
            String fault = copies == 0 || !table.haEnabled() ? "" : fault(vm, table);
            if (!fault.isEmpty()) {
                return "VM " + vm.name() + " " + fault;
            }
        }
        return outside.missing();
    }

    /** Whether the machine was removed from the pool, or an operator ended its agent before that had taken over. */
    private boolean isUnmanaged(SimHost host) {
        return !HostSet.contains(pool.configs().hosts(), host.index())
                || !host.isMeantToRun() && host.durableManifest() == null;
    }

    /** Describes what is wrong with a running VM that the pool should have put right. */
    private String fault(VmRecord vm, PoolTable table) {
        SimGuests guests = pool.guests();
        for (SimHost host : pool.hosts()) {
            VmInstance instance = host.hypervisor().instance(vm.vm());
            if (instance == null
                    || !mayRun(vm)
                    || !host.isOnline()
                    || places(vm, table).isEmpty()) {
                continue;
            }
            boolean isProtected = vm.protection() == VmRecord.Protection.RESTART;
            if (isProtected && !guests.works(instance)) {
                return "does not work on " + host.name();
            }
            if (isProtected
                    && guests.isHung(vm.vm())
                    && !guests.isDegraded(host)
                    && !host.hypervisor().isPaused(vm.vm())) {
                return "hangs on " + host.name();
            }
            boolean canLeave = guests.works(instance) && vm.hold() != VmRecord.Hold.RETURNED;
            if (canLeave
                    && guests.isDegraded(host)
                    && places(vm, table).stream().noneMatch(guests::isDegraded)) {
                return "stays on the degraded host " + host.name();
            }
        }
        return "";
    }

    /** Returns the hosts that may take the VM and on which it would work. Degraded hosts count only if all are. */
    private List<SimHost> places(VmRecord vm, PoolTable table) {
        SimGuests guests = pool.guests();
        List<SimHost> willing = pool.hosts().stream()
                .filter(host -> host.isOnline()
                        && !isToldToDisarm(host)
                        && !table.intent().isDraining(host.index())
                        && !table.hostAttributes(host.index()).isSet(Attribute.CORDONED))
                .toList();
        boolean allDegraded = willing.stream().allMatch(guests::isDegraded);
        return willing.stream()
                .filter(host -> (allDegraded || !guests.isDegraded(host)) && guests.couldRun(vm.vm(), host))
                .toList();
    }

    /** Such a host gets no VMs, even while it must keep its watchdog running for those that it has. */
    static boolean isToldToDisarm(SimHost host) {
        return host.disarmState().doesWithoutWatchdog() && !host.disarmState().rests();
    }

    private static boolean mayRun(VmRecord vm) {
        return vm.desiredRunning() && !vm.hold().isOff();
    }

    private boolean mustRun(VmRecord vm, PoolTable table) {
        boolean isProtected = table.haEnabled() && vm.protection() == VmRecord.Protection.RESTART;
        boolean isOwed = vm.assignment() == null
                || vm.hold() == VmRecord.Hold.RESUME
                || vm.hold().isMoving();
        boolean hasPlace = !places(vm, table).isEmpty();
        return mayRun(vm)
                && (isProtected || isOwed)
                && hasPlace
                && !pool.departures().runsOutside(vm.vm())
                && !lostManifests.holdUpMaster();
    }
}
