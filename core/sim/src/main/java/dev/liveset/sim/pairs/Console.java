package dev.liveset.sim.pairs;

import dev.liveset.LivesetException;
import dev.liveset.member.Member;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Gives commands to members and waits for their answers, in virtual time. It repeats no command. */
final class Console {
    private final SimPool pool;
    private final Stack stack;
    private final Wishes wishes;

    Console(SimPool pool, Stack stack, Wishes wishes) {
        this.pool = pool;
        this.stack = stack;
        this.wishes = wishes;
    }

    CompletableFuture<Status> ask(Function<Member, CompletableFuture<?>> command) {
        return ask(usualHost(), command);
    }

    /** Returns the last host that is in the pool, so that a command is usually forwarded to the master. */
    SimHost usualHost() {
        return pool.hosts().stream()
                .filter(this::responds)
                .max(Comparator.comparing(SimHost::isOnline)
                        .thenComparing(host -> wishes.wants(host))
                        .thenComparing(SimHost::index))
                .orElse(pool.host(0));
    }

    /** The answer is {@code UNKNOWN} if the process ends first. */
    CompletableFuture<Status> ask(SimHost host, Function<Member, CompletableFuture<?>> command) {
        if (!responds(host)) {
            return CompletableFuture.completedFuture(Status.REFUSED);
        }
        Member member = stack.member(host);
        CompletableFuture<CommandResult> answer = submit(member, command);
        return when(() -> answer.isDone() || stack.member(host) != member).thenApply(any -> {
            CommandResult result = answer.getNow(new CommandResult(Status.UNKNOWN, "The process has ended."));
            pool.log().add(host.index(), () -> "answers " + result.status() + " " + result.sentence());
            return result.status();
        });
    }

    private static CompletableFuture<CommandResult> submit(
            Member member, Function<Member, CompletableFuture<?>> command) {
        try {
            return resultOf(command.apply(member));
        } catch (LivesetException e) {
            return CompletableFuture.completedFuture(CommandResult.refused(e.getMessage()));
        }
    }

    static CompletableFuture<CommandResult> resultOf(CompletableFuture<?> command) {
        return command.thenApply(value -> value instanceof CommandResult result ? result : CommandResult.OK)
                .exceptionally(Console::failed);
    }

    private static CommandResult failed(Throwable failure) {
        if (failure.getCause() instanceof LivesetException e) {
            return CommandResult.of(e);
        }
        throw new CompletionException(failure.getCause());
    }

    private boolean responds(SimHost host) {
        return stack.member(host) != null && !host.standsStill();
    }

    /** Waits until the condition holds, or the time has passed. The result says whether it holds. */
    CompletableFuture<Boolean> when(BooleanSupplier condition, long limitNanos) {
        long end = pool.queue().now() + limitNanos;
        return when(() -> condition.getAsBoolean() || pool.queue().now() >= end)
                .thenApply(any -> condition.getAsBoolean());
    }

    private CompletableFuture<Void> when(BooleanSupplier condition) {
        CompletableFuture<Void> holds = new CompletableFuture<>();
        look(condition, holds);
        return holds;
    }

    private void look(BooleanSupplier condition, CompletableFuture<Void> holds) {
        if (condition.getAsBoolean()) {
            holds.complete(null);
        } else {
            pool.queue().after(Pace.LOOK_NANOS, () -> look(condition, holds));
        }
    }
}
