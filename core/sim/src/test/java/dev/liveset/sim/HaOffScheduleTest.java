package dev.liveset.sim;

import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Verb;
import dev.liveset.sim.parts.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * HA is off for a while, or until the end, in the midst of a random schedule. VMs are started, moved and stopped meanwhile, and
 * machines stand still with their clocks. Nobody is reset (RECOVERY.md, <i>While HA is off</i>), and no VM runs twice.
 */
@Tag("slow")
class HaOffScheduleTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Set<Verb> SWITCHES = EnumSet.of(Verb.ENABLE_HA, Verb.DISABLE_HA);

    /** The same schedule with HA off. */
    static Schedule join(Schedule drawn) {
        SimRandom random = new SimRandom(drawn.seed() + 4);
        int hosts = drawn.pool().hostCount();
        long offNanos = random.between(8 * SECOND, 14 * SECOND);
        List<SimAction> actions = new ArrayList<>(drawn.actions());
        actions.removeIf(action -> SWITCHES.contains(action.verb()) && action.atNanos() > offNanos);
        actions.add(SimAction.of(offNanos, Verb.DISABLE_HA));
        for (int vm = 1; vm <= hosts + 1; vm++) {
            actions.add(SimAction.of(3 * SECOND, Verb.DEFINE_VM).number(vm));
        }
        long end = drawn.endOfFaultsNanos() - SECOND;
        long onNanos = random.chance(0.5) ? random.between(offNanos + 5 * SECOND, end) : end;
        actions.add(SimAction.of(onNanos, Verb.ENABLE_HA));
        Verb[] deeds = {Verb.START_VM, Verb.START_VM, Verb.MOVE_VM, Verb.SHUTDOWN_VM, Verb.SUSPEND_STILL, Verb.FREEZE};
        for (long at = offNanos + SECOND; at < onNanos; at += random.between(SECOND / 4, 4 * SECOND)) {
            Verb verb = deeds[random.below(deeds.length)];
            SimAction action = SimAction.of(at, verb);
            action = verb.shape().host ? action.on(random.below(hosts)) : action;
            action = verb.shape().number ? action.number(1 + random.below(hosts + 1)) : action;
            actions.add(verb.isFault() ? action.lasting(random.between(SECOND / 2, 12 * SECOND)) : action);
        }
        actions.sort(Comparator.comparingLong(SimAction::atNanos));
        return drawn.withActions(actions);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void shouldResetNobodyAndStartNothingTwice(int hosts) {
        Campaign.play(60, seed -> run(hosts, seed), "VMs started without a watchdog");
    }

    private static RunReport run(int hosts, long seed) {
        return new ScheduleRunner(join(Schedule.random(SimPools.fast(hosts), SimSettings.rough(), seed)), true).run();
    }
}
