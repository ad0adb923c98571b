package dev.liveset.sim.years;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/** The simulated world at one moment: what runs, what is broken, and what the operator has ordered. */
record Moment(List<Host> hosts, List<Vm> vms, Set<Fact> facts) {
    static final int HOST_GIB = 64;

    /** In quarters of an hour. */
    static final int HOUR = 4;

    /** What holds for the whole pool. */
    enum Fact {
        STORAGE_DOWN,
        NETWORK_DOWN,
        /** From the loss of all power until the pool has formed again. */
        BLACKOUT,
        /** From the order to turn HA off until all hosts are armed again. */
        HA_OFF,
        POOL_OFF,
        /** The timings, the hosts or the statefile are being changed. */
        CHANGING,
        KEY_CHANGING,
        /** See {@link RemovalAge}. */
        RECENT_REMOVAL,
        PATIENT_TIMINGS,
        REBALANCING,
        /** The operator has set the failure target, instead of leaving the default. */
        TARGET_CHOSEN
    }

    /** Why the operator has taken a host out. It lasts until the host is online again. */
    enum Absence {
        NONE,
        MAINTENANCE,
        SHUTDOWN,
        HAND_OVER,
        SUSPENSION,
        NEW,
        REMOVED
    }

    /** What is wrong with a host. One that has failed counts so until it is online again. */
    enum Defect {
        NONE,
        POWER,
        CABLE,
        STORAGE_PATH,
        /** Its hypervisor does not list the VMs, which keep running. */
        HYPERVISOR
    }

    /** What the operator has last ordered for a VM. */
    enum Wish {
        RUN,
        RESTART,
        STOP,
        REMOVE
    }

    /** What has happened to a VM. It lasts until the VM runs again. */
    enum Harm {
        NONE,
        CRASHED,
        /** Its host has failed. */
        LOST,
        DISK_LOCKED
    }

    /** @param absentQuarters for how many quarters of an hour the absence has lasted */
    record Host(
            UUID id,
            String name,
            boolean isUp,
            boolean isOnline,
            boolean isArmed,
            boolean isMaster,
            Absence absence,
            int absentQuarters,
            Defect defect) {
        boolean hasFailed() {
            return defect != Defect.NONE && defect != Defect.HYPERVISOR;
        }

        boolean takesVms() {
            return isOnline && absence == Absence.NONE;
        }
    }

    /**
     * @param host the name of the machine that runs it, or an empty string
     * @param next the name of the machine that is starting or receiving it, or an empty string
     */
    record Vm(Guest guest, String host, String next, Wish wish, Harm harm) {
        boolean runs() {
            return !host.isEmpty();
        }

        boolean isMissing() {
            return !runs() && (wish == Wish.RUN || wish == Wish.RESTART);
        }
    }

    boolean has(Fact fact) {
        return facts.contains(fact);
    }

    boolean hasOutage() {
        return has(Fact.STORAGE_DOWN) || has(Fact.NETWORK_DOWN) || has(Fact.BLACKOUT);
    }

    boolean anyHost(Predicate<Host> condition) {
        return hosts.stream().filter(host -> host.absence != Absence.REMOVED).anyMatch(condition);
    }

    boolean has(Defect defect) {
        return anyHost(host -> host.defect == defect);
    }

    Optional<Host> host(UUID id) {
        return hosts.stream().filter(host -> host.id.equals(id)).findFirst();
    }

    Optional<Vm> vm(UUID id) {
        return vms.stream().filter(vm -> vm.guest.id().equals(id)).findFirst();
    }

    List<String> hostsThatTakeVms() {
        return hosts.stream().filter(Host::takesVms).map(Host::name).toList();
    }

    /** Whether the VMs would find room after the loss of any one more of these hosts. */
    boolean toleratesAFailure(List<String> usable) {
        return usable.size() > 1
                && usable.stream()
                        .allMatch(lost -> hasRoomOn(usable.stream()
                                .filter(host -> !host.equals(lost))
                                .toList()));
    }

    /**
     * Whether every VM that should run finds room on these hosts, except a pinned one. This is a simple packing of its
     * own, the largest VM first, so the planner may find room where this does not.
     */
    boolean hasRoomOn(List<String> usable) {
        Map<String, Integer> free = freeGib(usable);
        List<Guest> homeless = vms.stream()
                .filter(vm -> vm.isMissing() || vm.runs() && !usable.contains(vm.host))
                .map(Vm::guest)
                .sorted(Comparator.comparingInt(guest -> -guest.gib()))
                .toList();
        for (Guest guest : homeless) {
            Optional<String> roomiest = usable.stream().filter(guest::mayRunOn).max(Comparator.comparing(free::get));
            if (roomiest.isEmpty()
                    ? guest.kind() != Guest.Kind.PINNED
                    : free.merge(roomiest.get(), -guest.gib(), Integer::sum) < 0) {
                return false;
            }
        }
        return true;
    }

    Map<String, Integer> freeGib(List<String> usable) {
        Map<String, Integer> free = new HashMap<>();
        usable.forEach(host -> free.put(host, HOST_GIB));
        vms.forEach(vm -> free.computeIfPresent(vm.host, (host, gib) -> gib - vm.guest.gib()));
        // A migrating VM takes memory on both hosts.
        vms.stream()
                .filter(Vm::runs)
                .forEach(vm -> free.computeIfPresent(vm.next, (host, gib) -> gib - vm.guest.gib()));
        return free;
    }
}
