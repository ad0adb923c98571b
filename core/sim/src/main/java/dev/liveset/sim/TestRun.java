package dev.liveset.sim;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.sim.checkers.Checkers;
import dev.liveset.sim.checkers.Convergence;
import dev.liveset.sim.faults.RecoveryTimes;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Timeline;
import dev.liveset.sim.parts.Conditions;
import dev.liveset.sim.stories.ActionRunner;
import dev.liveset.sim.stories.FinalCheck;
import dev.liveset.sim.world.Checker;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Advances the simulation of a {@link TestPool} step by step, and turns a violation into an {@link AssertionError}. */
final class TestRun {
    private static final long LOOK_NANOS = 50_000_000L;
    private static final int LOG_LINES = 60;

    private final SimPool pool;
    private final Checkers checkers;
    private final ActionRunner actions;
    /** Null unless the faults are random. */
    private Schedule schedule;

    /** The thread that has let time pass last. A test framework may set a test up on another one. */
    private volatile Thread thread = Thread.currentThread();

    private boolean advancing;
    private boolean reported;
    private boolean closed;

    /** The number of machines in use. The others are spare. */
    private int installed;

    /** @param spares how many of the last hosts in the configuration are not in the pool yet */
    TestRun(PoolConfig config, Conditions settings, long seed, int spares) {
        installed = config.hostCount() - spares;
        pool = new SimPool(config, settings, seed, true, config.allHosts() & ~HostSet.firstHosts(installed));
        pool.hosts().subList(installed, config.hostCount()).forEach(SimHost::powerOff);
        checkers = Checkers.watch(pool);
        actions = new ActionRunner(pool, checkers, Long.MAX_VALUE);
        drop(checkers.failoverInTime()); // It does not see an application's commands and modules.
    }

    TestRun(Schedule random) {
        this(random.pool(), random.settings(), random.seed(), 0);
        schedule = random;
        ScheduleRunner.equip(pool, random);
    }

    SimPool pool() {
        return pool;
    }

    int installed() {
        return installed;
    }

    void install(int machine) {
        installed = Math.max(installed, machine + 1);
    }

    void powerOn() {
        pool.hosts().subList(0, installed).forEach(SimHost::powerOn);
    }

    void allowExtraResets() {
        drop(checkers.needlessReset());
    }

    private void drop(Checker unwanted) {
        pool.showTo(pool.checkers().stream()
                .filter(checker -> !checker.equals(unwanted))
                .toList());
    }

    void checkFailoverTimes() {
        pool.showTo(Stream.concat(pool.checkers().stream(), Stream.of(checkers.failoverInTime()))
                .toList());
    }

    /** Runs until all hosts are online and have a master. The hint is added to the message if they never do. */
    void awaitRest(Supplier<String> hint) {
        Convergence convergence = new Convergence(pool);
        until(
                () -> {
                    String missing = convergence.missing();
                    return missing.isEmpty() ? "" : missing + hint.get();
                },
                bound());
    }

    private Duration bound() {
        return Duration.ofNanos(RecoveryTimes.boundNanos(pool.config(), pool.settings()));
    }

    void play(List<String> lines) {
        List<SimAction> timeline = Timeline.parseShort(lines, installed);
        long now = pool.queue().now();
        timeline.forEach(action -> pool.queue().at(now + action.atNanos(), () -> actions.run(action)));
        pass(Duration.ofNanos(
                timeline.stream().mapToLong(SimAction::atNanos).max().orElse(0)));
    }

    /** Plays these actions of the random schedule, and then checks that the pool recovers. */
    void playRandom(List<SimAction> faults) {
        long shift = pool.queue().now() - RandomFaults.SET_UP_NANOS;
        long end = shift + schedule.endOfFaultsNanos();
        ActionRunner runner = new ActionRunner(pool, checkers, end);
        faults.forEach(action -> pool.queue().at(shift + action.atNanos(), () -> runner.run(action)));
        advance(() -> {
            pool.runUntil(end);
            if (pool.claims().violation() == null && schedule.claimsLiveness()) {
                new FinalCheck(schedule, pool, checkers).judge();
            }
        });
    }

    /** After the random faults, runs until nothing is missing. Faults that break the assumptions excuse the pool. */
    void expectRecovery(Supplier<String> missing) {
        if (schedule.claimsLiveness() && pool.claims().claimsNothing() == null) {
            until(missing, bound());
        }
    }

    void every(long periodNanos, Runnable task) {
        pool.queue().after(periodNanos, () -> {
            every(periodNanos, task);
            task.run();
        });
    }

    void pass(Duration time) {
        advance(() -> pool.runUntil(pool.queue().now() + time.toNanos()));
    }

    boolean isOnThisThread() {
        return thread.equals(Thread.currentThread());
    }

    void passUnless(BooleanSupplier condition, Duration time) {
        for (long left = time.toNanos(); left > 0 && !condition.getAsBoolean(); left -= LOOK_NANOS) {
            pass(Duration.ofNanos(Math.min(LOOK_NANOS, left)));
        }
    }

    void until(BooleanSupplier condition, Duration limit, String otherwise) {
        until(() -> condition.getAsBoolean() ? "" : otherwise, limit);
    }

    /** @param missing describes what the test still waits for, or returns an empty string */
    private void until(Supplier<String> missing, Duration limit) {
        check();
        long end = pool.queue().now() + limit.toNanos();
        for (String what = missing.get(); !what.isEmpty(); what = missing.get()) {
            if (pool.queue().now() >= end) {
                throw failure("After " + limit.toMillis() / 1e3 + " s of virtual time, " + what + ".");
            }
            pass(Duration.ofNanos(Math.min(LOOK_NANOS, end - pool.queue().now())));
        }
    }

    private void advance(Runnable steps) {
        if (advancing || closed) {
            throw new IllegalStateException(
                    closed ? "the pool is closed" : "only the test may let time pass, not code that the pool calls");
        }
        advancing = true;
        thread = Thread.currentThread();
        try {
            steps.run();
        } finally {
            advancing = false;
        }
        check();
    }

    /** Throws if a rule has been broken. */
    void check() {
        if (pool.claims().violation() != null) {
            reported = true;
            throw failure(pool.claims().violation().toString());
        }
    }

    AssertionError failure(String sentence) {
        List<String> log = pool.log().lines();
        List<String> end = log.subList(Math.max(0, log.size() - LOG_LINES), log.size());
        return new AssertionError(sentence + "\nThe end of the log:\n" + String.join("\n", end));
    }

    void close() {
        if (!closed) {
            closed = true;
            pool.close();
            if (!reported) {
                check();
            }
        }
    }
}
