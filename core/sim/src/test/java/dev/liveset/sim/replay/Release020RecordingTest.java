package dev.liveset.sim.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.Event;
import dev.liveset.recovery.table.PoolCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Reads files that release 0.2.0 wrote; never regenerate them. They hold forwarded commands, probes, maintenance and a
 * change of the configuration. If a change breaks this test, see FORMATS.md, "Recordings from earlier releases".
 */
class Release020RecordingTest {
    private static final Path FILES = Path.of("src/test/resources/dev/liveset/replay/0.2.0");

    /** The expected values are what 0.2.0 reads. The hosts were simulated, so each file starts at time 0. */
    @ParameterizedTest
    @CsvSource({
        "master/recording-1780000000712-1.lvr, 498, 1970-01-01T00:00:13.081880809Z",
        "master/recording-1780000000712-2.lvr, 392, 1970-01-01T00:00:10.965950265Z",
        "resumed/recording-1780000017594-1.lvr, 136, 1970-01-01T00:00:03.230054747Z"
    })
    void shouldReadEveryEventButClaimNoDecision(String file, int events, Instant end) throws IOException {
        Recording recording = Recording.read(FILES.resolve(file));
        assertEquals("0.2.0", recording.release());
        assertFalse(recording.canCheckDecisions());

        List<Event> seen = new ArrayList<>();
        assertEquals(
                new Recording.Outcome(0, end, null, null), recording.replay((at, event, effects) -> seen.add(event)));
        assertEquals(events, seen.size());
    }

    @Test
    void shouldReadCommandsForHostsAndThePool() throws IOException {
        List<PoolCommand> commands = new ArrayList<>();
        Recording.read(FILES.resolve("master/recording-1780000000712-2.lvr")).replay((at, event, effects) -> {
            if (event instanceof Event.CommandGiven given && given.command() instanceof Command.ForPool forPool) {
                commands.add(forPool.command());
            }
        });
        assertEquals(List.of(PoolCommand.poolOn(), PoolCommand.maintenance(1), PoolCommand.hostOn(1)), commands);
    }
}
