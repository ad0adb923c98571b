package dev.liveset.recovery.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.recovery.settings.UpdateNote.State;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A note that never expired would block every later update, or let one skip the hosts that an old one has patched. */
class UpdateNoteTest {
    private static final long WRITTEN_MILLIS = 1_800_000_000_000L;
    private static final long DONE_HOSTS = 0b001;
    private static final long INCARNATION = 7;

    /** @param incarnation that of the host through which the update runs, if that host is about to reboot */
    private static UpdateNote note(State state, long incarnation) {
        return new UpdateNote(
                11, 0, state, 42, DONE_HOSTS, 0b110, 1, UpdateNote.Step.TAKEN_OUT, 0, incarnation, WRITTEN_MILLIS);
    }

    @ParameterizedTest
    @CsvSource({
        "RUNNING, PT5M, RUNNING",
        "RUNNING, PT5M0.001S, STOPPED",
        "RUNNING, PT24H, STOPPED",
        "RUNNING, PT24H0.001S, OVER",
        "STOPPED, PT1M, STOPPED",
        "STOPPED, PT24H0.001S, OVER",
        "OVER, PT10M, OVER"
    })
    void shouldStopAfterFiveMinutesAndBeOverAfterADayEvenIfTheClockWentBack(
            State stored, Duration age, State expected) {
        UpdateNote note = note(stored, 0);

        assertEquals(note(expected, 0), note.asOf(WRITTEN_MILLIS + age.toMillis(), INCARNATION));
        assertEquals(note(expected, 0), note.asOf(WRITTEN_MILLIS - age.toMillis(), INCARNATION));
    }

    @ParameterizedTest
    @CsvSource({"PT1H, 0, RUNNING", "PT1H0.001S, 0, STOPPED", "PT24H0.001S, 0, OVER", "PT1M, 1, OVER"})
    void shouldWaitAnHourForTheRebootOfTheHostThatRunsTheUpdate(Duration age, int reboots, State expected) {
        UpdateNote note = note(State.RUNNING, INCARNATION);

        assertEquals(note(expected, INCARNATION), note.asOf(WRITTEN_MILLIS + age.toMillis(), INCARNATION + reboots));
    }

    @Test
    void shouldStoreTheFieldsInTheOrderOfTheFormat() {
        UpdateNote note = new UpdateNote(-1, 10, State.STOPPED, -2, 3, 4, 5, UpdateNote.Step.RETURNING, 6, 7, 255);
        String text = "ffffffffffffffff:a:1:fffffffe:3:4:5:2:6:7:ff";

        assertEquals(text, note.writtenAt(255).get(UpdateNote.KEY));
        assertEquals(Optional.of(note), UpdateNote.parse(text + ":of a later release"));
        assertEquals(Optional.empty(), UpdateNote.parse("b:a:1"));
    }

    /** Two updates at once would each take a host out. */
    @ParameterizedTest
    @CsvSource({"11, 0, true", "12, 11, true", "12, 0, false", "12, 10, false"})
    void shouldReplaceOnlyItsOwnNoteOrTheOneThatItHasSeen(long run, long previous, boolean mayReplace) {
        UpdateNote next = new UpdateNote(run, previous, State.RUNNING, 42, 0, 0, 0, UpdateNote.Step.UNTOUCHED, 0, 0, 0);

        assertEquals(mayReplace, next.mayReplace(note(State.RUNNING, 0)));
    }
}
