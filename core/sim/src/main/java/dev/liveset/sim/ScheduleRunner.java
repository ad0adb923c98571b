package dev.liveset.sim;

import dev.liveset.sim.checkers.Checkers;
import dev.liveset.sim.checkers.Convergence;
import dev.liveset.sim.checkers.FaultPrices;
import dev.liveset.sim.checkers.SecondCopies;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Verb;
import dev.liveset.sim.stories.ActionRunner;
import dev.liveset.sim.stories.FinalCheck;
import dev.liveset.sim.world.RunClaims;
import dev.liveset.sim.world.SimPool;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/** Runs one schedule from beginning to end. */
final class ScheduleRunner {
    private static final Set<Verb> HEALTH = EnumSet.of(Verb.FAIL_HEALTH, Verb.HANG_HEALTH, Verb.BLOCK_HEALTH);
    private static final Set<Verb> WITNESS = EnumSet.of(Verb.CUT_WITNESS, Verb.LOSE_WITNESS);

    private final Schedule schedule;
    private final boolean keepStory;
    private final Consumer<SimPool> setUp;

    ScheduleRunner(Schedule schedule, boolean keepStory) {
        this(schedule, keepStory, pool -> {});
    }

    /** @param setUp changes the pool before its first host starts */
    ScheduleRunner(Schedule schedule, boolean keepStory, Consumer<SimPool> setUp) {
        this.setUp = setUp;
        this.schedule = schedule;
        this.keepStory = keepStory;
    }

    /** Everything: the faults, and how the pool comes to rest after them. */
    RunReport run() {
        return run(true);
    }

    /** Only what is in the schedule, to its last line. */
    RunReport play() {
        return run(false);
    }

    private RunReport run(boolean untilRest) {
        try (SimPool pool =
                new SimPool(schedule.pool(), schedule.settings(), schedule.seed(), keepStory, schedule.later())) {
            long rest = -1;
            try {
                rest = drive(pool, untilRest);
            } catch (RuntimeException e) {
                pool.claims().threw(e);
            }
            return new RunReport(
                    violation(pool),
                    pool.claims().claimsNothing(),
                    coverage(pool),
                    pool.tally().steps(),
                    pool.queue().happened(),
                    pool.queue().now(),
                    rest,
                    pool.log().lines());
        }
    }

    /** How long after the last fault the pool was at rest, -1 when it did not get there. */
    private long drive(SimPool pool, boolean untilRest) {
        Checkers checkers = Checkers.watch(pool);
        ActionRunner actions = new ActionRunner(pool, checkers, schedule.endOfFaultsNanos());
        Convergence convergence = new Convergence(pool);
        pool.tally().count("plot " + schedule.plot());
        FaultPrices prices = new FaultPrices(schedule, pool, convergence, checkers.blastRadius());
        equip(pool, schedule);
        setUp.accept(pool);
        SecondCopies.measure(pool);
        for (SimAction action : schedule.actions()) {
            pool.queue().at(action.atNanos(), () -> {
                prices.judge(action);
                actions.run(action);
            });
        }
        pool.runUntil(schedule.endOfFaultsNanos());
        return untilRest && pool.claims().violation() == null && schedule.claimsLiveness()
                ? new FinalCheck(schedule, pool, checkers).judge()
                : -1;
    }

    /** Gives the pool the health checks and the witness that the schedule's faults act on. */
    static void equip(SimPool pool, Schedule schedule) {
        if (schedule.actions().stream().anyMatch(line -> HEALTH.contains(line.verb()))) {
            pool.births().lookAfterManagement();
        }
        if (schedule.actions().stream().anyMatch(line -> WITNESS.contains(line.verb()))) {
            pool.witness().install();
        }
        if (schedule.hasGuestFaults()) {
            pool.guests().monitor();
        }
    }

    /** Returns the first violation of the run, or null. */
    static Violation violation(SimPool pool) {
        RunClaims.Failure failure = pool.claims().violation();
        return failure == null
                ? null
                : new Violation(failure.checker(), failure.sentence(), failure.step(), failure.atNanos());
    }

    /** Returns what has happened so far, including the branches that the rules have taken. */
    static Coverage coverage(SimPool pool) {
        Coverage coverage = new Coverage();
        pool.tally().counts().forEach(coverage::add);
        coverage.addBranches(pool.tally().branches());
        return coverage;
    }
}
