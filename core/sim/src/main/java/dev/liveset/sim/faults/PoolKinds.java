package dev.liveset.sim.faults;

import dev.liveset.PoolConfig;
import dev.liveset.sim.parts.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Changes the kind of pool in which a schedule plays. */
public final class PoolKinds {
    private static final long SECOND = 1_000_000_000L;
    private static final int MOST_VMS_ON_A_HOST = 150;
    private static final int FULL_ROOM = 10_000;
    private static final List<Verb> THROWS =
            List.of(Verb.THROW_STARTS, Verb.THROW_STOPS, Verb.THROW_MIGRATIONS, Verb.THROW_LISTINGS);

    private PoolKinds() {}

    public static Schedule withSerialDisks(Schedule schedule) {
        return with(List.of(SimAction.of(0, Verb.SERIAL_DISKS)), schedule);
    }

    /** Most of these pools have few VMs on a host, because the time of a run grows with their square. */
    public static Schedule withFullHosts(Schedule schedule) {
        if (schedule.pool().mode() == PoolConfig.Mode.INTEROP
                || schedule.actions().stream()
                        .anyMatch(action ->
                                action.verb() == Verb.OWN_SCHEDULER || action.verb() == Verb.OUTSIDE_SCHEDULER)) {
            return schedule;
        }
        SimRandom random = new SimRandom(SimRandom.mix(schedule.seed(), FULL_ROOM));
        int hosts = schedule.pool().hostCount();
        List<SimAction> added = new ArrayList<>();
        if (random.chance(0.1)) {
            added.add(SimAction.of(0, Verb.ROOM).number(FULL_ROOM));
        }
        int each = random.chance(0.05) ? MOST_VMS_ON_A_HOST : 1 + random.below(10);
        added.add(SimAction.of(0, Verb.FILL_POOL).number(hosts * each));
        added.add(SimAction.of(0, Verb.CALL_TIME)
                .number((int) schedule.settings().callLatency().toMillis() / 2));
        added.add(SimAction.of(0, Verb.MIGRATION_TIME).number(100));
        long end = schedule.endOfFaultsNanos() - 2 * SECOND;
        long begin = random.between(10 * SECOND, end - SECOND);
        added.add(SimAction.of(begin, THROWS.get(random.below(THROWS.size())))
                .on(random.below(hosts))
                .lasting(random.between(SECOND, end - begin)));
        return with(added, schedule);
    }

    private static Schedule with(List<SimAction> added, Schedule schedule) {
        List<SimAction> actions = new ArrayList<>(added);
        actions.addAll(schedule.actions());
        actions.sort(Comparator.comparingLong(SimAction::atNanos));
        return schedule.withActions(actions);
    }
}
