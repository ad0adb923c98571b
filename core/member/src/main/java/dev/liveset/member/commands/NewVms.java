package dev.liveset.member.commands;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.liveset.HostSet;
import dev.liveset.Reason;
import dev.liveset.VmId;
import dev.liveset.member.supervisor.PendingCommands;
import dev.liveset.member.support.MemberWorld;
import dev.liveset.member.support.Tasks;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Inspection;
import dev.liveset.recovery.table.PoolCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Holds the start of a new VM back until the hosts have inspected it (RECOVERY.md, "Admission control"). It waits here
 * and not at the master, where it would hold up the commands for other VMs. Later commands for the same VM, a host or
 * the pool keep their place behind it. Thread-safe.
 */
final class NewVms {
    /** The master's own limit comes first, unless the master has changed. */
    static final long PATIENCE_NANOS = Inspection.PATIENCE_NANOS + 3_000_000_000L;

    private static final long READ_NANOS = 2_000_000_000L;

    /** One command offers the VM, and the next has it judged. The others allow for a table that is read late. */
    private static final int MOST_ROUNDS = 4;

    private static final CompletableFuture<Void> FREE = completedFuture(null);

    private final PendingCommands commands;
    private final Tasks tasks;

    /** For each VM with an unfinished command: when the next one may be given. */
    private final Map<VmId, CompletableFuture<Void>> turns = new HashMap<>();

    /** When the last command for a host or the pool has been given. */
    private CompletableFuture<Void> poolTurn = FREE;

    NewVms(PendingCommands commands, MemberWorld world) {
        this.commands = commands;
        tasks = new Tasks(world);
    }

    /** Like {@link PendingCommands#submitUntilRead}. */
    CompletableFuture<CommandResult> submitUntilRead(PoolCommand command) {
        if (goesAtOnce(command)) {
            return commands.submitUntilRead(command);
        } else if (command instanceof PoolCommand.Protect protect) {
            return inTurn(command, true, () -> protect(protect.vm(), 1));
        } else if (command instanceof PoolCommand.AddVm add) {
            return inTurn(
                    command, true, () -> commands.submitUntilRead(PoolCommand.add(Inspection.askedFor(add.vm()))));
        } else if (command instanceof PoolCommand.StartVm start) {
            return inTurn(command, true, () -> start(start));
        }
        return inTurn(command, false, () -> commands.submitUntilRead(command));
    }

    /** Like {@link PendingCommands#submitUntilDurable}. The caller waits for any inspection. */
    CompletableFuture<CommandResult> submitUntilDurable(PoolCommand command) {
        if (goesAtOnce(command)) {
            return commands.submitUntilDurable(command);
        }
        PoolCommand given = command instanceof PoolCommand.DefineVm define
                ? new PoolCommand.DefineVm(Inspection.askedFor(define.vm()))
                : command;
        return inTurn(command, false, () -> commands.submitUntilDurable(given));
    }

    /** The host that a confirmation names could restart while it waits, and earlier commands may be waiting for it. */
    private boolean goesAtOnce(PoolCommand command) {
        return !commands.host().inspectsVms() || command instanceof PoolCommand.ConfirmHostDead;
    }

    /** @param holdsTurn whether the next command waits for this one's result, and not only until it is given */
    private CompletableFuture<CommandResult> inTurn(
            PoolCommand command, boolean holdsTurn, Supplier<CompletableFuture<CommandResult>> give) {
        CompletableFuture<Void> next = new CompletableFuture<>();
        CompletableFuture<CommandResult> result = takeTurn(PoolCommand.vmOf(command), next)
                .thenCompose(any -> {
                    CompletableFuture<CommandResult> given = give.get();
                    if (!holdsTurn) {
                        next.complete(null);
                    }
                    return given;
                });
        // A task of its own, so that a long line of commands does not grow the stack.
        var unused = tasks.publish(result).whenComplete((value, failure) -> next.complete(null));
        return result;
    }

    private synchronized CompletableFuture<Void> takeTurn(VmId vm, CompletableFuture<Void> next) {
        turns.values().removeIf(CompletableFuture::isDone);
        List<CompletableFuture<Void>> earlier = new ArrayList<>(List.of(poolTurn));
        if (vm == null) {
            earlier.addAll(turns.values());
            poolTurn = next;
        } else {
            earlier.add(turns.getOrDefault(vm, FREE));
            turns.put(vm, next);
        }
        CompletableFuture<Void> due = CompletableFuture.allOf(earlier.toArray(CompletableFuture[]::new));
        return due.isDone() ? due : tasks.publish(due);
    }

    private CompletableFuture<CommandResult> start(PoolCommand.StartVm start) {
        return awaitInspection(start.vm()).thenCompose(any -> commands.submitUntilRead(start));
    }

    /** The master adds an unknown VM as an offer, and judges it when the same command comes after the inspection. */
    private CompletableFuture<CommandResult> protect(VmRecord vm, int round) {
        return commands.submitUntilRead(new PoolCommand.Protect(Inspection.askedFor(vm)))
                .thenCompose(result -> {
                    if (isRefusal(result) && round > 1) {
                        return afterRefusal(vm.vm(), result);
                    }
                    VmRecord stored = find(vm.vm());
                    boolean isJudged = stored != null && !Inspection.isOffered(stored);
                    if (result.status() != Status.DONE || isJudged) {
                        return completedFuture(result);
                    }
                    // A master of 0.8.0 that has taken over does not know the offer.
                    return (round == MOST_ROUNDS
                                    ? startOrRemove(vm.vm())
                                    : awaitInspection(vm.vm()).thenCompose(any -> protect(vm, round + 1)))
                            .thenApply(later -> later.status() == Status.DONE
                                            && result.warning().isPresent()
                                    ? result
                                    : later);
                });
    }

    private CompletableFuture<CommandResult> startOrRemove(VmId vm) {
        return commands.submitUntilRead(new PoolCommand.StartVm(vm, -1)).thenCompose(result -> {
            if (!isRefusal(result) || !isOffered(vm)) {
                return completedFuture(result);
            }
            return commands.submitUntilRead(new PoolCommand.RemoveVm(vm)).thenCompose(any -> afterRefusal(vm, result));
        });
    }

    private static boolean isRefusal(CommandResult result) {
        return result.status() == Status.REFUSED || result.status() == Status.NOT_MASTER;
    }

    /** A refusal says that nothing has changed. That is untrue if no master has judged the offer, which is still there. */
    private CompletableFuture<CommandResult> afterRefusal(VmId vm, CommandResult refusal) {
        boolean isVerdict = refusal.reason() == Reason.NO_ROOM || refusal.reason() == Reason.BREAKS_FAILOVER_PLAN;
        return await(vm, stored -> stored == null, READ_NANOS)
                .thenApply(any -> isVerdict || !isOffered(vm)
                        ? refusal
                        : refusal.withStatus(Status.UNKNOWN)
                                .withSentence("The VM was added, but not started; repeat the command. "
                                        + refusal.sentence()));
    }

    private boolean isOffered(VmId vm) {
        VmRecord stored = find(vm);
        return stored != null && Inspection.isOffered(stored);
    }

    private CompletableFuture<Boolean> awaitInspection(VmId vm) {
        return await(vm, stored -> stored == null || Inspection.awaitedHosts(stored) == HostSet.EMPTY, PATIENCE_NANOS);
    }

    private CompletableFuture<Boolean> await(VmId vm, Predicate<VmRecord> condition, long limitNanos) {
        return tasks.until(() -> condition.test(find(vm)), limitNanos);
    }

    private VmRecord find(VmId vm) {
        var status = commands.host().status();
        return status == null ? null : status.table().find(vm);
    }
}
