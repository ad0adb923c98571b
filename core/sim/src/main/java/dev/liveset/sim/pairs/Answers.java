package dev.liveset.sim.pairs;

import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.runtime.VmOrder;
import dev.liveset.sim.world.Checker;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimHypervisor.CallKind;
import dev.liveset.sim.world.SimPool;
import dev.liveset.sim.world.VmInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Compares each command's answer with the truth: a success has reached its goal, and a stuck command names the cause. */
final class Answers extends Checker {
    /** By then a command that waits for one VM has said what keeps it. */
    private static final long PROMPT_NANOS = 60 * Pace.SECOND;

    /** A younger cause may not have reached the member that answers. */
    private static final long KNOWN_NANOS = 15 * Pace.SECOND;

    /** @param needs whether the command cannot be carried out without a host */
    record Goal(String command, BooleanSupplier holds, Predicate<SimHost> needs) {}

    private final Wishes wishes;
    private final Judge judge;
    private final List<Watch> open = new ArrayList<>();

    Answers(SimPool pool, Wishes wishes, Judge judge) {
        super(pool);
        this.wishes = wishes;
        this.judge = judge;
    }

    /** Judges how the order ends, if the pool accepts it, and returns that end. */
    CompletableFuture<CommandResult> follow(VmOrder order, Goal goal, BooleanSupplier canAnswer) {
        CompletableFuture<CommandResult> done = order.done();
        BooleanSupplier isAccepted = () -> Console.resultOf(order.written())
                        .getNow(CommandResult.refused("Not answered yet."))
                        .status()
                == Status.DONE;
        watch(done, new Watch(goal, any -> isAccepted.getAsBoolean(), canAnswer));
        return done;
    }

    /** Judges a command that may take long, and returns it. */
    <T> CompletableFuture<T> follow(CompletableFuture<T> command, Goal goal) {
        watch(command, new Watch(goal, status -> status == Status.UNKNOWN, () -> false));
        return command;
    }

    private void watch(CompletableFuture<?> command, Watch watch) {
        open.add(watch);
        watch.look();
        var unused = Console.resultOf(command).thenAccept(watch::onAnswer);
    }

    void look() {
        open.forEach(Watch::look);
    }

    /** A VM may start and crash between two looks. */
    @Override
    public void onVmStarted(VmInstance instance) {
        look();
    }

    /** Returns what the host's hypervisor keeps saying. */
    static Optional<String> errorOn(SimHost host) {
        return List.of(CallKind.values()).stream()
                .filter(host.hypervisor()::keepsThrowing)
                .map(CallKind::error)
                .findFirst();
    }

    private final class Watch {
        private final Goal goal;
        private final Predicate<Status> isStuck;
        private final BooleanSupplier mustBePrompt;
        private final long givenNanos = pool.queue().now();

        /** A fault or another command may undo the goal while the answer is on its way. */
        private boolean hasHeld;

        /** The words by which an answer names what is in the way; empty if nothing is. */
        private String cause = "";

        private long causeNanos;

        Watch(Goal goal, Predicate<Status> isStuck, BooleanSupplier mustBePrompt) {
            this.goal = goal;
            this.isStuck = isStuck;
            this.mustBePrompt = mustBePrompt;
        }

        void look() {
            hasHeld |= goal.holds.getAsBoolean();
            String now = pool.hosts().stream()
                    .filter(goal.needs)
                    .flatMap(host -> causeOn(host).stream())
                    .findFirst()
                    .orElse("");
            if (!now.equals(cause)) {
                cause = now;
                causeNanos = pool.queue().now();
            }
            if (!cause.isEmpty() && pool.queue().now() - causeNanos > PROMPT_NANOS && mustBePrompt.getAsBoolean()) {
                judge.report(Harm.MISREPORTED, goal.command + " has no answer after a minute of '" + cause + "'");
            }
        }

        private Optional<String> causeOn(SimHost host) {
            return wishes.is(host, Wishes.Absence.SUSPENDED) && !host.isMeantToRun()
                    ? Optional.of("suspended")
                    : errorOn(host);
        }

        void onAnswer(CommandResult answer) {
            look();
            open.remove(this);
            pool.log().add(-1, () -> goal.command + " ends " + answer.status() + " " + answer.sentence());
            boolean isKnown = causeNanos == givenNanos || pool.queue().now() - causeNanos >= KNOWN_NANOS;
            if (answer.status() == Status.DONE) {
                if (!hasHeld) {
                    judge.report(Harm.MISREPORTED, goal.command + " has succeeded without reaching its goal");
                }
            } else if (isStuck.test(answer.status())
                    && isKnown
                    && !answer.sentence().contains(cause)) {
                judge.report(Harm.MISREPORTED, goal.command + " does not name '" + cause + "': " + answer.sentence());
            }
        }
    }
}
