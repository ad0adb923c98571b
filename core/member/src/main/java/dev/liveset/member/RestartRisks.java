package dev.liveset.member;

import dev.liveset.Words;
import dev.liveset.member.PoolPicture.VmState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks whether it is safe to restart a host's process. A restart leaves the VMs running, but the watchdog resets the
 * machine if the new process is late. The other hosts must therefore have room for the VMs.
 */
final class RestartRisks {
    private RestartRisks() {}

    static List<RestartRisk> of(PoolPicture picture, int host) {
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
        return reasons.isEmpty()
                ? checkRoom(picture, host)
                : reasons.stream().map(reason -> new RestartRisk(reason, false)).toList();
    }

    private static void checkVms(PoolPicture picture, List<String> reasons) {
        List<String> unsettled = picture.vms().stream()
                .filter(vm -> vm.record().shouldRun() && vm.state() != VmState.RUNS)
                .map(vm -> vm.record().name())
                .toList();
        if (!unsettled.isEmpty()) {
            reasons.add("These VMs are not running yet, or are migrating: " + Words.few(unsettled)
                    + ". Stop those that cannot start.");
        }
    }

    private static List<RestartRisk> checkRoom(PoolPicture picture, int host) {
        Map<?, Integer> places = picture.placesWithout(host);
        long homeless = places.values().stream().filter(place -> place < 0).count();
        if (homeless > 0 && picture.table().haEnabled()) {
            return List.of(new RestartRisk(
                    "If " + picture.name(host) + " failed during the restart, " + homeless + " of its " + places.size()
                            + " VMs could not restart. Free memory on other hosts, or stop some VMs.",
                    true));
        }
        return List.of();
    }
}
