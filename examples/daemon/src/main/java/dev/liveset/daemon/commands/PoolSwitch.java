package dev.liveset.daemon.commands;

import dev.liveset.daemon.compat.LegacyStartList;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.status.NewsText;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.member.Member;
import dev.liveset.member.PoolPicture;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.LivesetHost;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Submits {@code pool off} or {@code pool on}, and waits until the master has carried it out. */
final class PoolSwitch {
    /** How long to wait without any further VM shutting down before giving up. */
    private static final Duration STOP_LIMIT = Duration.ofMinutes(10);

    private static final long POLL_MILLIS = 200;

    private final Member member;
    private final LivesetHost host;
    private final LegacyStartList pendingStarts;

    PoolSwitch(Member member, LivesetHost host, LegacyStartList pendingStarts) {
        this.member = member;
        this.host = host;
        this.pendingStarts = pendingStarts;
    }

    /** How many VMs wait for {@code pool on}. */
    static int waiting(PoolTable table) {
        return (int) table.vms().stream().filter(vm -> vm.hold().isOff()).count();
    }

    /** @param look a new picture of the pool */
    Reply off(Supplier<PoolPicture> look) throws InterruptedException {
        CommandResult result = member.submit(PoolCommand.poolOff()).join();
        if (result.status() != CommandResult.Status.DONE) {
            return Reply.refused(PlainText.of(NewsText.of(result)));
        }
        long progress = System.nanoTime();
        boolean wasOff = false;
        List<String> up = List.of();
        while (System.nanoTime() - progress < STOP_LIMIT.toNanos()
                && !host.ended().isDone()) {
            PoolPicture picture = look.get();
            boolean isOff = picture.table().intent().poolOff();
            if (wasOff && !isOff) {
                return Reply.refused("Another command has turned the pool on again in the meantime.");
            }
            wasOff = isOff;
            if (isOff && picture.hasDisk()) {
                List<String> now = stillUp(picture);
                if (now.isEmpty()) {
                    return Reply.done("All VMs are stopped. Now shut down the machines, in any order.\n"
                            + "The VMs start again when the machines are back. To start them sooner: liveset pool on");
                }
                progress = now.size() == up.size() ? progress : System.nanoTime();
                up = now;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return Reply.refused("Some VMs have not stopped" + (up.isEmpty() ? "" : ": " + TextTable.few(up))
                + ". The pool is still stopping them; see 'liveset vm list'. To start them again: liveset pool on");
    }

    private static List<String> stillUp(PoolPicture picture) {
        return picture.vms().stream()
                .filter(vm -> vm.record().hold() == VmRecord.Hold.OFF_PENDING
                        || !vm.record().shouldRun() && vm.state() == PoolPicture.VmState.STOPS
                        || vm.record().hold() == VmRecord.Hold.OFF && vm.state() != PoolPicture.VmState.OFF)
                .map(vm -> PlainText.of(vm.record().name()))
                .toList();
    }

    /** @param table the newest one, which this host may not have read yet */
    Reply on(PoolTable table) throws InterruptedException {
        boolean isOff = table.intent().poolOff();
        if (!isOff && pendingStarts.waiting() == 0) {
            return Reply.refused("The pool is already on. To start a stopped VM: liveset vm start NAME");
        }
        CommandResult result = isOff ? member.submit(PoolCommand.poolOn()).join() : CommandResult.OK;
        String trouble = result.status() == CommandResult.Status.DONE ? pendingStarts.order(host) : NewsText.of(result);
        return trouble == null
                ? Reply.done("The VMs that were running before are starting. To see where: liveset vm list")
                : Reply.refused("Some VMs could not be started. " + PlainText.of(trouble));
    }
}
