package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Machines that are starved of CPU must not be taken for dead. */
@Tag("release")
class BusyOuterMachineE2E extends MachinesTest {
    /** {@code -Dliveset.loops=0} where something else makes the load, such as a simulation campaign. */
    private static final int BUSY_LOOPS = Integer.getInteger("liveset.loops", 8);

    BusyOuterMachineE2E() {
        super(3, MachinePool.USUAL_TIMINGS, 2);
    }

    /** {@code -Dliveset.minutes} sets the duration. */
    @Test
    void shouldDoNothingWhileAllIsWellAndTheProcessorsAreBusy() throws IOException {
        Timeline timeline = pool().timeline();
        List<Process> loops = new ArrayList<>();
        try {
            double begun = timeline.note("test", BUSY_LOOPS + " busy loops");
            for (int loop = 0; loop < BUSY_LOOPS; loop++) {
                loops.add(BoundProcess.start(List.of("sh", "-c", "while :; do :; done")));
            }
            double seconds = 60.0 * Integer.getInteger("liveset.minutes", 10);
            timeline.awaitNone(
                    "nobody may be reset or removed",
                    begun,
                    seconds,
                    entry ->
                            entry.what().contains("EVENT RESET") || entry.what().contains(" removed h"));
            assertEquals(Set.of(), pool().vmsStartedSince(begun), timeline::transcript);
        } finally {
            loops.forEach(Process::destroyForcibly);
        }
        allIsWellAgain();
    }
}
