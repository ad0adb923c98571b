package dev.liveset.daemon.commands;

import dev.liveset.ShellWords;
import dev.liveset.daemon.compat.OlderHosts;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.member.Member;
import dev.liveset.member.PoolPicture;
import dev.liveset.recovery.VmRecord;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Answers {@code host off} and {@code host maintenance} on a host that is in the pool. */
final class HostDeparture {
    private HostDeparture() {}

    /** Returns when the host has left, or why it stays. */
    static Reply answer(List<String> words, Member member, PoolPicture picture, int target) {
        String name = picture.name(target);
        boolean forReboot = words.contains("reboot");
        if (!forReboot && !words.contains("evacuate") && !picture.on(target).isEmpty()) {
            return Reply.refused("VMs are running on " + name + ": "
                    + names(picture.on(target).stream().map(PoolPicture.Vm::record))
                    + ". To migrate them all and take the host out: "
                    + ShellWords.command("host", "maintenance", name));
        }
        if (target == picture.status().host()) {
            OlderHosts.moveVmsAway(picture, member.orders());
        }
        UUID id = picture.pool().idOf(target).uuid();
        Reply reply = Replies.to(
                forReboot ? member.leaveForReboot(id) : member.enterMaintenance(id),
                down -> left(
                        name, forReboot, names(picture.table().vms().stream().filter(vm -> down.contains(vm.vm())))));
        return reply.code() == 0 ? reply : Reply.refused(reply.text() + OlderHosts.redirect(picture, target));
    }

    static Reply left(String name, boolean forReboot, String down) {
        String notRunning = down.isEmpty() ? "" : " These VMs are not running on another host yet: " + down + ".";
        String back = " To bring it back: " + ShellWords.command("host", "on", name);
        if (forReboot) {
            return Reply.done(name + " has left the pool, and rejoins when it starts again." + notRunning);
        }
        return down.isEmpty()
                ? Reply.done(name + " is in maintenance and can be powered off." + back)
                : Reply.refused(name + " has left the pool." + notRunning + back);
    }

    private static String names(Stream<VmRecord> vms) {
        return TextTable.few(vms.map(vm -> PlainText.of(vm.name())).toList());
    }
}
