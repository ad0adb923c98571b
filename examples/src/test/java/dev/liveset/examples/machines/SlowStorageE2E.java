package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An overloaded array answers every request, but late. */
@Tag("release")
class SlowStorageE2E extends MachinesTest {
    /** A host writes its section of 4 KiB and reads all four, so the two I/Os take 8 s together. */
    private static final int BYTES_PER_SECOND = (4096 + 4 * 4096) / 8;

    SlowStorageE2E() {
        super(3, "timings = balanced\n", 13);
    }

    @Test
    void shouldResetNobodyWhileEachIoTakesFourSeconds() {
        Timeline timeline = pool().timeline();
        double struck = timeline.note("test", "the storage is slow everywhere");
        pool().machines().forEach(machine -> machine.throttle(BYTES_PER_SECOND));
        timeline.awaitNone(
                "nobody may be reset", struck, 120, entry -> entry.what().contains("EVENT RESET"));
        for (Machine machine : pool().machines()) {
            assertFalse(
                    timeline.all(struck, entry -> entry.who().equals(machine.name()) && showsSlowness(entry.what()))
                            .isEmpty(),
                    () -> machine.name() + " has not noticed the throttle\n" + timeline.transcript());
        }

        double repaired = timeline.note("test", "the storage is fast again");
        pool().machines().forEach(machine -> machine.throttle(0));
        timeline.awaitNone("nor afterwards", repaired, 40, entry -> entry.what().contains("EVENT RESET"));
        allIsWellAgain();
        assertEquals(Set.of(), pool().resetSince(struck), timeline::transcript);
        assertEquals(Set.of(), pool().vmsStartedSince(struck), timeline::transcript);
    }

    private static boolean showsSlowness(String line) {
        return line.contains("storage is slow") || line.contains("statefile did not answer") || line.contains("rule 2");
    }
}
