package dev.liveset.sim;

import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Verb;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Makes a schedule that fails as short as it can be: drops lines while the same checker still complains. */
final class Shrinker {
    private static final int MOST_RUNS = 120;
    /** Without these there is no pool to fail. */
    private static final Set<Verb> SETUP = EnumSet.of(
            Verb.POWER_ON,
            Verb.ENABLE_HA,
            Verb.TOLERATE,
            Verb.DEFINE_VM,
            Verb.LIVE_MOVES,
            Verb.OWN_SCHEDULER,
            Verb.OUTSIDE_SCHEDULER);

    private int runs;

    /** Drops large parts first, so that a failure of a few events is found well within the limit of runs. */
    Schedule shrink(Schedule failing, Violation violation) {
        Schedule shortest = failing;
        for (int size = events(failing).size() / 2; size > 1; size /= 2) {
            shortest = dropParts(shortest, size, violation);
        }
        int before;
        do {
            before = shortest.actions().size();
            shortest = dropParts(shortest, 1, violation);
        } while (shortest.actions().size() < before);
        return shortest;
    }

    private Schedule dropParts(Schedule failing, int size, Violation violation) {
        Schedule shortest = failing;
        List<SimAction> events = events(failing);
        for (int end = events.size(); end > 0 && runs < MOST_RUNS; end -= size) {
            List<SimAction> fewer = new ArrayList<>(shortest.actions());
            events.subList(Math.max(0, end - size), end).forEach(fewer::remove);
            Schedule candidate = shortest.withActions(fewer);
            shortest = stillFails(candidate, violation) ? candidate : shortest;
        }
        return shortest;
    }

    /** Returns the faults and operations of a schedule, without its set-up. */
    static List<SimAction> events(Schedule schedule) {
        return schedule.actions().stream()
                .filter(action -> !SETUP.contains(action.verb()))
                .toList();
    }

    private boolean stillFails(Schedule candidate, Violation violation) {
        runs++;
        Violation found = new ScheduleRunner(candidate, false).run().violation();
        return found != null
                && found.checker().equals(violation.checker())
                && withoutNumbers(found.sentence()).equals(withoutNumbers(violation.sentence()));
    }

    private static String withoutNumbers(String sentence) {
        return sentence.replaceAll("[0-9]+", "#");
    }
}
