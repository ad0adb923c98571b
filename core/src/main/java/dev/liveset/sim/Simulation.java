package dev.liveset.sim;

import dev.liveset.PoolConfig;
import dev.liveset.sim.faults.ChangingPools;
import dev.liveset.sim.faults.DeedsByHand;
import dev.liveset.sim.faults.Plot;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.StrangeHosts;
import dev.liveset.sim.faults.Successors;
import dev.liveset.sim.faults.Timeline;
import dev.liveset.sim.stories.MixedSimulation;
import dev.liveset.sim.stories.ScheduleRunner;
import dev.liveset.sim.stories.Shrinker;
import java.util.ArrayList;
import java.util.List;

/**
 * Simulates a pool: by random schedules, each decided by its seed alone, or by a hand-written timeline. Immutable; each
 * run has a world of its own, so several threads may run simulations at once.
 */
public final class Simulation {
    private final PoolConfig pool;
    private final SimSettings settings;
    private final PlantedBug bug;
    private final boolean mixed;
    private final boolean otherHands;
    private final boolean strangeHosts;
    private final boolean successors;
    private final boolean changes;

    /**
     * @param pool the pool; its hosts need no addresses
     * @param settings how rough the world is while nothing in particular is broken
     */
    public Simulation(PoolConfig pool, SimSettings settings) {
        this(pool, settings, PlantedBug.NONE, false, false, false, false, false);
    }

    private Simulation(
            PoolConfig pool,
            SimSettings settings,
            PlantedBug bug,
            boolean mixed,
            boolean otherHands,
            boolean strangeHosts,
            boolean successors,
            boolean changes) {
        this.changes = changes;
        this.successors = successors;
        this.strangeHosts = strangeHosts;
        this.otherHands = otherHands;
        this.mixed = mixed;
        this.pool = pool;
        this.settings = settings;
        this.bug = bug;
    }

    /**
     * The same with a rule broken in every host, to see which checker notices. That compiles the rule anew, so it takes a
     * JDK; without one a run throws {@link dev.liveset.LivesetException}.
     */
    public Simulation withBug(PlantedBug planted) {
        return new Simulation(pool, settings, planted, mixed, otherHands, strangeHosts, successors, changes);
    }

    /**
     * The same with a model of xhad on at least one host and this library on at least one other, as the seed decides. A
     * toolstack above them restarts VMs. The pool must be an interop pool with timings in whole seconds.
     *
     * <p>A broken rule is a violation only if a host of this library may have caused it. What xhad breaks by itself is
     * counted in the coverage, as {@code ORIGINAL …}.
     */
    public Simulation besideXhad() {
        return new Simulation(pool, settings, bug, true, false, false, false, false);
    }

    /**
     * The same with hypervisors that move VMs while they run, and with people and tools that move, stop, pause and start VMs
     * behind the back of the pool.
     */
    public Simulation withOtherHands() {
        return new Simulation(pool, settings, bug, mixed, true, strangeHosts, successors, changes);
    }

    /**
     * The same with machines that are copied, installed anew or started with another configuration than the others, with full
     * local disks, and with hypervisors whose answers get lost.
     */
    public Simulation withStrangeHosts() {
        return new Simulation(pool, settings, bug, mixed, otherHands, true, successors, changes);
    }

    /** The same with agents that end under running VMs and are started again: at once, late, and twice. */
    public Simulation withSuccessors() {
        return new Simulation(pool, settings, bug, mixed, otherHands, strangeHosts, true, changes);
    }

    /** The same with a pool that is changed while it runs: hosts come and go for good; timings, policy and disk change. */
    public Simulation withChanges() {
        return new Simulation(pool, settings, bug, mixed, otherHands, strangeHosts, successors, true);
    }

    private Schedule schedule(long seed) {
        Schedule drawn = Schedule.random(pool, settings, seed);
        Schedule handled = otherHands ? DeedsByHand.join(drawn) : drawn;
        Schedule strange = strangeHosts ? StrangeHosts.join(handled) : handled;
        Schedule followed = successors ? Successors.join(strange) : strange;
        return changes ? ChangingPools.join(followed) : followed;
    }

    /**
     * Runs the random schedule of a seed: start, join, VMs, at least three faults, heal, rest. The report says which rule
     * did not hold, if any.
     */
    public RunReport run(long seed) {
        if (bug != PlantedBug.NONE) {
            return broken().run(seed);
        }
        if (mixed) {
            return new MixedSimulation(pool, settings).run(seed);
        }
        return new ScheduleRunner(schedule(seed), false).run();
    }

    /** The same as {@link #run}, with the story of what happened, whether every rule held or not. */
    public RunReport tell(long seed) {
        if (bug != PlantedBug.NONE) {
            return broken().tell(seed);
        }
        return mixed ? new MixedSimulation(pool, settings).tell(seed) : new ScheduleRunner(schedule(seed), true).run();
    }

    /**
     * Explains a failure. Runs the seed's schedule again and drops every action that is not needed to break the same
     * rule. Returns the remaining actions and then the story; empty when the schedule does not fail.
     */
    public List<String> explain(long seed) {
        if (bug != PlantedBug.NONE) {
            return broken().explain(seed);
        }
        if (mixed) {
            return new MixedSimulation(pool, settings).explain(seed);
        }
        Schedule schedule = schedule(seed);
        Violation violation = new ScheduleRunner(schedule, false).run().violation();
        if (violation == null) {
            return List.of();
        }
        Schedule shortest = new Shrinker().shrink(schedule, violation);
        RunReport report = new ScheduleRunner(shortest, true).run();
        List<String> lines = new ArrayList<>();
        lines.add("Seed " + seed + ", " + pool.hostCount() + " hosts: " + violation);
        lines.add("The shortest schedule that still fails:");
        Timeline.format(shortest.actions(), pool.hostCount()).forEach(line -> lines.add("  " + line));
        lines.add("What happens in it:");
        report.story().forEach(line -> lines.add("  " + line));
        return lines;
    }

    /**
     * Plays a timeline to its last line and returns a report with the story. An expectation that is not met is a
     * violation. Throws a {@link dev.liveset.LivesetException} that names a line that cannot be understood.
     */
    public RunReport play(List<String> timeline, long seed) {
        if (bug != PlantedBug.NONE) {
            return broken().play(timeline, seed);
        }
        List<SimAction> actions = Timeline.parse(timeline, pool.hostCount());
        long end = actions.stream().mapToLong(SimAction::endNanos).max().orElse(0);
        Schedule schedule = new Schedule(pool, settings, seed, Plot.SCATTERED, actions, end);
        return new ScheduleRunner(schedule, true).play();
    }

    private BrokenSimulation broken() {
        List<String> kinds = new ArrayList<>();
        if (mixed) {
            kinds.add("besideXhad");
        }
        if (otherHands) {
            kinds.add("withOtherHands");
        }
        if (strangeHosts) {
            kinds.add("withStrangeHosts");
        }
        if (successors) {
            kinds.add("withSuccessors");
        }
        if (changes) {
            kinds.add("withChanges");
        }
        return new BrokenSimulation(bug, pool, settings, kinds);
    }
}
