package dev.liveset.member.commands;

import dev.liveset.HostConfig;
import dev.liveset.VmId;
import dev.liveset.member.support.Tasks;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.MoveStage;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.runtime.host.HostRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Asks the hypervisor of a host that an operator calls off. Its VMs can be running although its agent is silent. */
final class OffCheck {
    /** A host that is really off does not answer, so this is what the check usually adds to a confirmation. */
    private static final long PATIENCE_NANOS = Duration.ofSeconds(6).toNanos();

    private static final int MOST_NAMES = 3;

    private final HostRuntime agent;
    private final Tasks tasks;

    OffCheck(HostRuntime agent, Tasks tasks) {
        this.agent = agent;
        this.tasks = tasks;
    }

    /** Returns a refusal if the host runs a VM that the pool would start again. No answer is no reason to refuse. */
    CompletableFuture<Optional<CommandResult>> refusal(
            HostConfig host, int index, Supplier<CompletableFuture<PoolTable>> table) {
        CompletableFuture<Set<VmId>> asked =
                tasks.call(() -> agent.runningOn(host)).exceptionally(unreachable -> Set.of());
        return tasks.within(asked, PATIENCE_NANOS, Set.<VmId>of())
                .thenCompose(running -> running.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : table.get().thenApply(known -> judge(host, index, running, known)));
    }

    private static Optional<CommandResult> judge(HostConfig host, int index, Set<VmId> running, PoolTable table) {
        List<String> names = table.vms().stream()
                .filter(vm -> running.contains(vm.vm()) && !belongsElsewhere(vm, index))
                .map(VmRecord::name)
                .sorted()
                .toList();
        if (names.isEmpty()) {
            return Optional.empty();
        }
        String listed = String.join(", ", names.subList(0, Math.min(MOST_NAMES, names.size())));
        return Optional.of(CommandResult.refused(host.name() + " is not off: its hypervisor answers, and runs " + listed
                + (names.size() > MOST_NAMES ? " and more" : "")
                + ". Start Liveset there. Or power the machine off, or stop those VMs there, and confirm again."));
    }

    /** If the host's address leads to another host of the pool, that host's VMs must not block the confirmation for ever. */
    private static boolean belongsElsewhere(VmRecord vm, int index) {
        Permit given = vm.assignment();
        return given != null && given.host() != index && !MoveStage.of(vm).hasPermit();
    }
}
