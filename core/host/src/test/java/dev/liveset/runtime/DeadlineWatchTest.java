package dev.liveset.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.runtime.watchdog.DeadlineWatch;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

public class DeadlineWatchTest {
    private final RecordingWatchdog watchdog = new RecordingWatchdog();
    /** The machine has been suspended for 500 before. */
    private long machine = 1_500;

    private long monotonic = 1_000;
    private final DeadlineWatch watch = new DeadlineWatch(watchdog, () -> machine, () -> monotonic);

    /** By how much the two clocks and the agent's deadline go on between two feeds, and what the second one is. */
    @ParameterizedTest
    @CsvSource({
        "300, 300, 300, feed 2000, as both clocks go",
        "600, 0, 0, feed 1100, a suspension is taken from the deadline",
        "0, 400, 0, feed 1700, a machine's clock that stands still moves no deadline"
    })
    void shouldCarryDeadlinesOverToTheClockOfTheWatchdog(
            long machinePasses, long monotonicPasses, long deadlineMoves, String second, String why) {
        long deadline = machine + 700;
        watch.feed(deadline);
        machine += machinePasses;
        monotonic += monotonicPasses;
        watch.feed(deadline + deadlineMoves);
        assertEquals(List.of("feed 1700", second), watchdog.told, why);
    }

    @Test
    void shouldForgetThatTheClockStoodStillOnceNothingFromBeforeMatters() {
        watch.arm(1_000);
        watch.feed(machine + 1_000);
        monotonic += 400;
        watch.feed(machine + 1_000);
        machine += 50;
        monotonic += 50;
        watch.feed(machine + 950);
        watch.feed(machine + 1_000);
        assertEquals(
                List.of("feed 2000", "feed 2000", "feed 2000", "feed 2450"),
                watchdog.told.subList(1, 5),
                "the third is for something that may have been before the clock stood still");
    }

    @Test
    void shouldForgetThatTheClockStoodStillWhileItWasNotArmed() {
        watch.arm(1_000);
        watch.disarm();
        monotonic += 400;
        watch.arm(1_000);
        watch.feed(machine + 1_000);
        assertEquals("feed 2400", watchdog.told.get(watchdog.told.size() - 1));
    }

    @Test
    void shouldTellTheLastFeedAndItsEndByTheClockOfTheMachine() {
        assertEquals(Long.MAX_VALUE, watch.feedLast(machine + 100), "it is not armed");
        watch.arm(10_000_000_000L);
        assertEquals(machine + 100 + 1_000_000_000, watch.feedLast(machine + 100));
        assertEquals("last 1100", watchdog.told.get(1));
        watchdog.tellsItsEnd = false;
        assertEquals(machine + 10_000_000_000L + 5, watch.feedLast(machine + 100), "what it was given before");
    }

    @Test
    void shouldBeOverdueFromTheDeadlineOnOnlyWhileArmed() {
        assertFalse(watch.overdue());
        watch.arm(400);
        machine += 399;
        assertFalse(watch.overdue());
        machine += 1;
        assertTrue(watch.overdue());
        watch.feed(machine + 10);
        assertFalse(watch.overdue());
        machine += 10;
        watch.disarm();
        assertFalse(watch.overdue());
    }

    @Test
    void shouldForgetAPauseBetweenItsLooksAtTheClocks() {
        assertEquals("feed 1800, feed 2200", feedsAroundAPause());
    }

    private String feedsAroundAPause() {
        long[] pause = {0};
        DeadlineWatch paused = new DeadlineWatch(
                watchdog,
                () -> {
                    machine += pause[0]; // it stood still since it looked at the other clock
                    monotonic += pause[0];
                    pause[0] = 0;
                    return machine;
                },
                () -> monotonic);
        pause[0] = 200;
        paused.feed(machine + 1_000);
        paused.feed(machine + 1_000);
        return String.join(", ", watchdog.told);
    }
}
