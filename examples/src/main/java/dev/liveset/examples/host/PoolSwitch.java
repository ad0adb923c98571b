package dev.liveset.examples.host;

import dev.liveset.examples.PlainText;
import dev.liveset.examples.control.Reply;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.LivesetHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Shuts down all VMs of the pool before its machines are switched off, and starts the same ones again. */
final class PoolSwitch {
    private static final Duration STOP_LIMIT = Duration.ofMinutes(10);
    /** A host accepts only a limited number of orders at once. This leaves room for those of operators. */
    private static final int AT_ONCE = 100;

    private final LivesetHost host;
    private final StartAgain again;

    PoolSwitch(LivesetHost host, StartAgain again) {
        this.host = host;
        this.again = again;
    }

    /** Shuts down one start group after another, the last group first. */
    Reply off(PoolPicture picture) {
        List<VmRecord> running = host.status().table().vms().stream()
                .filter(VmRecord::desiredRunning)
                .sorted(StartAgain.START_ORDER.reversed())
                .toList();
        again.note(running.stream()
                .filter(vm -> !hasHalted(vm, picture))
                .map(VmRecord::vm)
                .toList());
        for (int next = 0; next < running.size(); ) {
            int group = running.get(next).order();
            List<CompletableFuture<CommandResult>> stops = new ArrayList<>();
            while (next < running.size() && running.get(next).order() == group && stops.size() < AT_ONCE) {
                stops.add(host.orders().stop(running.get(next++).vm()).done(STOP_LIMIT));
            }
            for (CompletableFuture<CommandResult> stop : stops) {
                if (stop.join().status() != CommandResult.Status.DONE) {
                    return Reply.refused(PlainText.of(stop.join().sentence())
                            + "\nNot all VMs are down; see 'liveset vm list'. 'liveset pool off' goes on, 'liveset pool on'"
                            + " starts them again.");
                }
            }
        }
        return Reply.done("All VMs are shut down. Now shut down the machines, in any order.\n"
                + "What ran starts again when this host is back, or by 'liveset pool on'.");
    }

    /** Whether the VM is down and the pool would not restart it. Then {@code pool on} must not start it either. */
    private static boolean hasHalted(VmRecord vm, PoolPicture picture) {
        return vm.protection() != VmRecord.Protection.RESTART
                && picture.hasDisk()
                && picture.vm(vm).does() == PoolPicture.Does.DOWN;
    }

    Reply on() throws InterruptedException {
        boolean hadNone = again.waiting() == 0;
        String trouble = again.order(host);
        if (trouble == null && hadNone) {
            return Reply.refused(
                    "No VM waits to be started from this host. Type it where 'liveset pool off' was typed.");
        }
        return trouble == null
                ? Reply.done("What ran before is to run again; 'liveset vm list' shows where.")
                : Reply.refused("Not all VMs start again. " + PlainText.of(trouble));
    }
}
