package dev.liveset.sim;

import dev.liveset.PoolConfig;
import dev.liveset.sim.checkers.MixedCheckers;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.stories.ActionRunner;
import dev.liveset.sim.world.HostProcess;
import dev.liveset.sim.world.PoolComposition;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import dev.liveset.sim.world.Toolstack;

/** Runs one schedule in a mixed pool: the faults, then a while without, in which late effects would show. */
final class MixedRun {
    private static final long AFTERMATH_NANOS = 60_000_000_000L;

    private final Schedule schedule;
    private final PoolComposition makeup;
    private final boolean keepStory;

    MixedRun(Schedule schedule, PoolComposition makeup, boolean keepStory) {
        this.schedule = schedule;
        this.makeup = makeup;
        this.keepStory = keepStory;
    }

    RunReport run() {
        PoolConfig config = schedule.pool();
        try (SimPool pool = new SimPool(config, schedule.settings(), schedule.seed(), keepStory, makeup)) {
            Toolstack toolstack = new Toolstack(pool);
            ActionRunner actions = new ActionRunner(pool, MixedCheckers.watch(pool, toolstack), Long.MAX_VALUE);
            toolstack.begin();
            for (SimAction action : schedule.actions()) {
                pool.queue().at(action.atNanos(), () -> act(pool, toolstack, actions, action));
            }
            pool.runUntil(schedule.endOfFaultsNanos());
            if (pool.claims().violation() == null) {
                pool.hosts().forEach(SimHost::powerOn);
                pool.runUntil(pool.queue().now() + AFTERMATH_NANOS);
            }
            return new RunReport(
                    ScheduleRunner.violation(pool),
                    null,
                    ScheduleRunner.coverage(pool),
                    pool.tally().steps(),
                    pool.queue().happened(),
                    pool.queue().now(),
                    -1,
                    pool.log().lines());
        }
    }

    /** What concerns VMs goes to the toolstack, which knows no more than this of it. */
    private static void act(SimPool pool, Toolstack toolstack, ActionRunner actions, SimAction action) {
        switch (action.verb()) {
            case DEFINE_VM -> pool.log().nameVm(SimAction.vm(action.number()), "vm" + action.number());
            case START_VM -> toolstack.start(SimAction.vm(action.number()), action.host());
            case WEIGH -> {
                HostProcess process = pool.host(action.host()).process();
                if (process != null) {
                    process.weigh(action.number());
                }
            }
            case ENABLE_HA, TOLERATE, SHUTDOWN_VM, MOVE_VM, YIELD_MASTER, ASK_FOR_MASTER -> {}
            default -> actions.run(action);
        }
    }
}
