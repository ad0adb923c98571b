package dev.liveset.member.view;

import dev.liveset.HostSet;
import dev.liveset.member.Problem;
import dev.liveset.recovery.moves.MobilityNote;
import dev.liveset.recovery.moves.UplinkNote;
import dev.liveset.recovery.moves.Uplinks;
import dev.liveset.words.Words;
import java.util.List;
import java.util.Optional;

/** Describes a host whose guests have lost an uplink. Pure. */
final class UplinkProblems {
    private UplinkProblems() {}

    static Optional<Problem> of(SeenHost host, PoolPicture picture) {
        UplinkNote note = UplinkNote.of(picture.table().hostAttributes(host.index()));
        if (!note.hasTrouble()) {
            return Optional.empty();
        }
        Uplinks uplinks = new Uplinks(picture.table()::hostAttributes);
        List<SeenVm> cutOff = host.seenVms().stream()
                .filter(vm -> HostSet.contains(uplinks.down(Uplinks.networksOf(vm.record())), host.index()))
                .toList();
        List<SeenVm> tied = cutOff.stream().filter(vm -> isTied(vm, picture)).toList();
        String message = "T" + note.words(host.name()).substring(1) + "."
                + sentence("These VMs are cut off", cutOff)
                + sentence("These cannot migrate, and are not restarted", tied);
        String advice = "Check the cable, the card and the switch. "
                + (picture.table().haEnabled()
                        ? "VMs that stay cut off for a minute migrate, if a host with a working uplink has room."
                        : "HA is off, so no VM migrates by itself.");
        return Optional.of(
                Finding.of(Problem.Code.HOST_UPLINK_DOWN, message, advice).about(host.config()));
    }

    private static boolean isTied(SeenVm vm, PoolPicture picture) {
        return !picture.movesRunningVms()
                || !MobilityNote.of(vm.record(), vm.record().assignment())
                        .obstacle()
                        .isEmpty();
    }

    private static String sentence(String start, List<SeenVm> vms) {
        return vms.isEmpty()
                ? ""
                : " " + start + ": " + Words.few(vms.stream().map(SeenVm::name).toList()) + ".";
    }
}
