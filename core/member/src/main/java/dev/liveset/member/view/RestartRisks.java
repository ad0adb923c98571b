package dev.liveset.member.view;

import dev.liveset.HostSet;
import dev.liveset.answers.Refusal;
import dev.liveset.member.RestartRisk;
import dev.liveset.member.view.PoolPicture.VmState;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.CallError;
import dev.liveset.words.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks whether it is safe to restart a host's process. A restart leaves the VMs running, but the watchdog resets the
 * machine if the new process is late. The other hosts must therefore have room for the VMs that would restart.
 */
public final class RestartRisks {
    private RestartRisks() {}

    public static List<RestartRisk> of(PoolPicture picture, int host) {
        List<String> reasons = new ArrayList<>();
        for (int other : picture.hosts()) {
            if (picture.isSilent(other) && !picture.isOff(other)) {
                reasons.add(picture.name(other) + " is not responding.");
            } else if (!picture.isIn(other) && !picture.isOff(other)) {
                reasons.add(picture.name(other) + " is offline. Bring it back first, or remove it permanently.");
            }
        }
        if (picture.status().master() < 0) {
            reasons.add("The pool has no master.");
        }
        if (!picture.hasDisk()) {
            reasons.add("The statefile is not responding.");
        }
        if (reasons.isEmpty()) {
            checkVms(picture, reasons);
        }
        if (picture.error(CallError.LATE_WRITE, host).isPresent()) {
            reasons.add(Refusal.WRITE_MAY_LAND.of(picture.name(host)).sentence());
        }
        return reasons.isEmpty()
                ? checkRoom(picture, host)
                : reasons.stream().map(reason -> new RestartRisk(reason, false)).toList();
    }

    private static void checkVms(PoolPicture picture, List<String> reasons) {
        List<String> unsettled = new ArrayList<>();
        Set<String> suspended = new TreeSet<>();
        for (PoolPicture.Vm vm : picture.vms()) {
            if (!vm.record().shouldRun() || vm.state() == VmState.RUNS) {
                continue;
            }
            if (vm.host() >= 0 && picture.isSuspended(vm.host())) {
                suspended.add(picture.name(vm.host()));
            } else {
                unsettled.add(vm.record().name());
            }
        }
        suspended.forEach(host -> reasons.add(host + " is suspended. Start Liveset there first."));
        if (!unsettled.isEmpty()) {
            reasons.add("These VMs are not running yet, or are migrating: " + Words.few(unsettled)
                    + ". Stop those that cannot start.");
        }
    }

    private static List<RestartRisk> checkRoom(PoolPicture picture, int host) {
        Placements placements = new Placements(picture, picture.planned());
        Map<VmRecord, Integer> places = placements.without(host);
        List<VmRecord> homeless = places.keySet().stream()
                .filter(vm -> places.get(vm) < 0 && isMeantToFailOver(picture, vm, host))
                .toList();
        if (!homeless.isEmpty() && picture.table().haEnabled()) {
            List<String> unarmed = placements.unarmedWithRoom(homeless);
            return List.of(new RestartRisk(
                    "If " + picture.name(host) + " failed during the restart, " + homeless.size() + " of its "
                            + places.size() + " VMs could not restart. "
                            + (unarmed.isEmpty()
                                    ? "Free memory on other hosts, or stop some VMs."
                                    : "Arm the watchdog of " + Words.few(unarmed) + "."),
                    true));
        }
        return List.of();
    }

    /** No room would help a VM that is unprotected, or that its own rules keep off every other host. */
    private static boolean isMeantToFailOver(PoolPicture picture, VmRecord vm, int host) {
        long others = HostSet.without(picture.pool().countedHosts(), host);
        long allowed = vm.eligibleHosts() & others;
        if (vm.group() != 0 && vm.hardGroup()) {
            for (PoolPicture.Vm other : picture.vms()) {
                if (other.record().group() == vm.group() && other.host() >= 0) {
                    allowed = HostSet.without(allowed, other.host());
                }
            }
        }
        return vm.protection() != VmRecord.Protection.UNPROTECTED
                && (allowed != HostSet.EMPTY || others == HostSet.EMPTY);
    }
}
