package dev.liveset.sim.years;

import static dev.liveset.member.Problem.Code.*;

import dev.liveset.member.Problem;
import dev.liveset.sim.years.Moment.Absence;
import dev.liveset.sim.years.Moment.Defect;
import dev.liveset.sim.years.Moment.Fact;
import dev.liveset.sim.years.Moment.Harm;
import dev.liveset.sim.years.Moment.Wish;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** For each problem code, what must have held in the simulated world if a pool reports it. */
final class Conditions {
    private static final Map<Problem.Code, BiPredicate<Problem, Past>> TABLE = new EnumMap<>(Problem.Code.class);

    /** The codes whose problem exists for as long as their condition holds. */
    private static final Set<Problem.Code> SUFFICIENT =
            Set.of(POOL_LOST_STATEFILE, POOL_LOST_NETWORK, HOST_FAILED, HOST_OVERDUE, HOST_SUSPENDED, VM_DISK_LOCKED);

    static {
        pool(moment -> moment.has(Fact.STORAGE_DOWN), POOL_LOST_STATEFILE);
        pool(moment -> moment.has(Fact.STORAGE_DOWN) || moment.has(Defect.STORAGE_PATH), STORAGE_FAILING);
        add(
                (problem, past) -> past.ever(Fact.STORAGE_DOWN)
                        || past.host(problem.host(), host -> host.defect() == Defect.STORAGE_PATH),
                HOST_LOST_STATEFILE,
                STORAGE_SLOW,
                STATEFILE_SLOW);
        pool(moment -> moment.has(Fact.NETWORK_DOWN), POOL_LOST_NETWORK);
        pool(moment -> moment.has(Fact.POOL_OFF), POOL_OFF);
        pool(moment -> moment.has(Fact.CHANGING), POOL_CHANGING);
        pool(moment -> moment.has(Fact.BLACKOUT), POOL_WAS_DOWN);
        pool(
                moment ->
                        moment.has(Fact.RECENT_REMOVAL) || moment.anyHost(host -> !host.isOnline() || host.hasFailed()),
                OUTAGE_NOT_TOLERATED);
        pool(moment -> !moment.toleratesAFailure(protectingHosts(moment)), OVERCOMMITTED);
        pool(moment -> moment.anyHost(host -> !host.isOnline()) || moment.has(Fact.CHANGING), OBSERVER_OFFLINE);
        add((problem, past) -> hasLackedAMaster(past), NO_MASTER);

        host(Moment.Host::hasFailed, HOST_FAILED);
        host(host -> host.defect() == Defect.HYPERVISOR, HOST_HYPERVISOR_SILENT, OWN_HYPERVISOR_SILENT);
        host(host -> host.absence() == Absence.NEW, HOST_NEW);
        host(host -> host.absence() == Absence.NEW && host.absentQuarters() > 0, HOST_NEVER_JOINED);
        host(host -> host.absentQuarters() >= Moment.HOUR, HOST_OVERDUE);
        host(host -> host.absence() == Absence.SUSPENSION, HOST_SUSPENDED);
        host(host -> host.isUp() && !host.isOnline(), HOST_JOINING);
        host(host -> host.isOnline() && !host.isArmed(), HOST_UNARMED);
        add(
                (problem, past) -> past.ever(Fact.HA_OFF) && past.host(problem.host(), Moment.Host::hasFailed),
                HOST_NOT_FENCED);
        add(
                (problem, past) -> past.ever(Moment::hasOutage)
                        || past.host(problem.host(), host -> !host.isOnline() || host.hasFailed()),
                HOST_NOT_RESPONDING);
        add(
                (problem, past) -> past.ever(Fact.NETWORK_DOWN) || past.host(problem.host(), Moment.Host::hasFailed),
                HEARTBEATS_LATE);

        vm((vm, moment) -> !vm.runs() && vm.wish() != Wish.RUN, VM_STOPPED);
        vm((vm, moment) -> !vm.runs() && moment.has(Fact.POOL_OFF), VM_OFF_WITH_POOL);
        vm((vm, moment) -> vm.isMissing(), VM_WAITING);
        vm((vm, moment) -> vm.harm() != Harm.NONE && !vm.guest().isProtected(), VM_NOT_RESTARTED);
        vm((vm, moment) -> vm.harm() != Harm.NONE && moment.has(Fact.HA_OFF), VM_HA_OFF);
        vm((vm, moment) -> vm.harm() == Harm.CRASHED, VM_CRASHED, VM_CRASH_RESTARTED);
        vm((vm, moment) -> vm.harm() == Harm.DISK_LOCKED, VM_DISK_LOCKED, VM_START_FAILING, VM_START_FAILED);
        vm((vm, moment) -> vm.isMissing() && !moment.hasRoomOn(protectingHosts(moment)), VM_NO_ROOM);
        vm(Conditions::lacksItsHost, VM_NO_ALLOWED_HOST, VM_WAITS_FOR_HOST);
        vm(
                (vm, moment) ->
                        lacksItsHost(vm, moment) || vm.isMissing() && !moment.hasRoomOn(protectingHosts(moment)),
                VM_NEEDS_ABSENT_HOST);
        vm(
                (vm, moment) -> vm.isMissing()
                        && moment.has(Fact.HA_OFF)
                        && moment.anyHost(host -> host.isOnline() && !host.isArmed()),
                VM_NEEDS_CLOSED_HOST);
        vm((vm, moment) -> vm.harm() == Harm.LOST && moment.has(Fact.HA_OFF), VM_ON_UNFENCED_HOST);
        vm(
                (vm, moment) ->
                        moment.anyHost(host -> host.name().equals(vm.host()) && host.absence() == Absence.SUSPENSION),
                VM_ON_SUSPENDED_HOST);
        vm(Conditions::mayBeInDoubt, VM_STATE_UNKNOWN);
        vm((vm, moment) -> vm.runs() && vm.guest().kind() == Guest.Kind.DEVICE, VM_RETURN_GIVEN_UP);
        pool(Conditions::hasSharedHost, VM_MISPLACED);

        // No episode causes these, so each of them is false.
        pool(moment -> false, POOL_INVALID, RACK_NOT_TOLERATED, NO_RACKS, APPLICATION, HA_NEVER_ON);
        pool(moment -> false, HOST_RELEASE_TOO_OLD, HOST_DEGRADED, HOST_CANNOT_DRAIN, HOST_MANAGEMENT_UNHEALTHY);
        pool(moment -> false, OWN_MANAGEMENT_UNHEALTHY, HYPERVISOR_WARNING);
        pool(moment -> false, STORAGE_WARNING, STATEFILE_RESTORED, STATE_DIRECTORY_FULL, NETWORK_DOWN, PACKETS_LOST);
        pool(moment -> false, TIMINGS_TIGHT, NO_KEY, Problem.Code.KEY_FILE_DAMAGED);
        pool(moment -> false, VM_ANTI_AFFINITY, VM_HUNG, VM_KEEPS_ENDING, VM_ENDED_OFTEN, VM_DISK_LOST, VM_DISK_FULL);
        pool(moment -> false, VM_GONE, VM_UNFIT_HOSTS, VM_CANNOT_RESTART, VM_UNMANAGED, VM_PAUSED, VM_RAN_TWICE);
        pool(
                moment -> false,
                HOST_DRAIN_WAITS,
                HOST_DRAIN_OVERDUE,
                VM_MOVE_PENDING,
                VM_MOVE_BLOCKED,
                VM_MOVE_AWAITS_JOB);
        pool(moment -> false, VM_UNMIRRORED, VM_HELD, VM_STOP_FAILING, HOST_UPLINK_DOWN);
    }

    private Conditions() {}

    static Set<Problem.Code> codes() {
        return TABLE.keySet();
    }

    static boolean hold(Problem problem, Past past) {
        return TABLE.containsKey(problem.code()) && TABLE.get(problem.code()).test(problem, past);
    }

    /** Returns false if the problem has held throughout. Most conditions are necessary, but too weak to tell. */
    static boolean mayHaveEnded(Problem problem, Past past) {
        return !SUFFICIENT.contains(problem.code()) || past.ever(moment -> !hold(problem, new Past(List.of(moment))));
    }

    /** The hosts to which the pool may give a protected VM. */
    static List<String> protectingHosts(Moment moment) {
        return moment.hosts().stream()
                .filter(host -> host.takesVms() && host.isArmed() && host.defect() == Defect.NONE)
                .map(Moment.Host::name)
                .toList();
    }

    /** A change of the master can be over between two looks. */
    private static boolean hasLackedAMaster(Past past) {
        Set<List<String>> masters = past.moments().stream()
                .map(moment -> moment.hosts().stream()
                        .filter(Moment.Host::isMaster)
                        .map(Moment.Host::name)
                        .toList())
                .collect(Collectors.toSet());
        return masters.size() > 1 || masters.contains(List.of()) || past.ever(Fact.CHANGING);
    }

    /** After a guest's end or a failed migration, its host knows nothing until the next listing. */
    /** The migration of a VM with a device ends with an exception, after which only the next listing can tell. */
    private static boolean mayBeInDoubt(Moment.Vm vm, Moment moment) {
        return moment.hasOutage()
                || moment.anyHost(host -> !host.isOnline() || host.defect() == Defect.HYPERVISOR)
                || vm.harm() != Harm.NONE
                || vm.guest().kind() == Guest.Kind.DEVICE
                        && (!vm.next().isEmpty() || !moment.hostsThatTakeVms().contains(vm.host()));
    }

    private static boolean lacksItsHost(Moment.Vm vm, Moment moment) {
        return vm.isMissing() && protectingHosts(moment).stream().noneMatch(vm.guest()::mayRunOn);
    }

    private static boolean hasSharedHost(Moment moment) {
        List<String> places = moment.vms().stream()
                .filter(vm -> (vm.runs() || !vm.next().isEmpty()) && vm.guest().group() > 0)
                .map(vm -> vm.guest().group() + " " + (vm.runs() ? vm.host() : vm.next()))
                .toList();
        return Set.copyOf(places).size() < places.size();
    }

    private static void pool(Predicate<Moment> condition, Problem.Code... codes) {
        add((problem, past) -> past.ever(condition), codes);
    }

    private static void host(Predicate<Moment.Host> condition, Problem.Code... codes) {
        add((problem, past) -> past.host(problem.host(), condition), codes);
    }

    private static void vm(BiPredicate<Moment.Vm, Moment> condition, Problem.Code... codes) {
        add(
                (problem, past) -> past.ever(moment -> problem.vm()
                        .flatMap(moment::vm)
                        .filter(vm -> condition.test(vm, moment))
                        .isPresent()),
                codes);
    }

    private static void add(BiPredicate<Problem, Past> condition, Problem.Code... codes) {
        for (Problem.Code code : codes) {
            if (TABLE.put(code, condition) != null) {
                throw new IllegalStateException(code + " has two conditions");
            }
        }
    }
}
