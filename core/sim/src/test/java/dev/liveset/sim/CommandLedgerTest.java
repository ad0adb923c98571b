package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.recovery.table.PoolTable;
import dev.liveset.sim.checkers.Checkers;
import dev.liveset.sim.faults.Timeline;
import dev.liveset.sim.runs.ScenarioPreamble;
import dev.liveset.sim.stories.ActionRunner;
import dev.liveset.sim.world.SimPool;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandLedgerTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "lose-vm-disk 2 h2 for 30",
                "lose-vm-disk 2 h2 for 1",
                "lose-vm-disk 2 h2 for 30; disable-ha; lose-host h2"
            })
    void shouldReportALostStopEvenIfTheGuestWasStillPaused(String events) {
        try (SimPool pool = new SimPool(SimPools.fast(3), SimSettings.calm(), 1, true)) {
            List<String> lines = new ArrayList<>(ScenarioPreamble.lines(3, 2));
            for (String event : events.split("; ", -1)) {
                lines.add("20 " + event);
            }
            lines.add("32 shutdown-vm 2");
            ActionRunner runner = new ActionRunner(pool, Checkers.watch(pool), Long.MAX_VALUE);
            Timeline.parse(lines, 3).forEach(action -> pool.queue().at(action.atNanos(), () -> runner.run(action)));
            pool.runUntil(31_000_000_000L);
            PoolTable beforeStop = pool.changes().table();
            pool.runUntil(35_000_000_000L);

            assertEquals("shut down vm2", pool.operator().ledger().lostIn(beforeStop));
        }
    }
}
