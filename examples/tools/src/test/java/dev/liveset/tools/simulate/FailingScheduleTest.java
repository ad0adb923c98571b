package dev.liveset.tools.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.sim.SimSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Simulates pools in which every call of the disk fails, so that no schedule can pass. */
@Tag("slow")
class FailingScheduleTest {
    private static String simulate(String... arguments) {
        StringWriter out = new StringWriter();
        CommandLine command = new CommandLine(new SimulateCommand(
                SimSettings.builder().disk(Duration.ofMillis(1), 1).build()));
        assertEquals(1, command.setOut(new PrintWriter(out, true)).execute(arguments), out::toString);
        return out.toString();
    }

    @Test
    void shouldTellAndDrawTheStoryAndSayHowToReplayIt(@TempDir Path folder) throws IOException {
        Path page = folder.resolve("timeline.html");

        String out = simulate("--hosts", "2-3", "--schedules", "2", "--seed", "5", "--timeline", page.toString());

        assertTrue(out.contains("VIOLATION") && out.contains("schedules=2 violations=2"), out);
        assertTrue(out.contains("Replay: liveset simulate --hosts 2 --networks 1 --seed 5 --schedules 1"), out);
        assertTrue(Files.readString(page).contains("<h2>Seed 5</h2>"));
    }

    @Test
    void shouldNotAllowAShortScheduleAsRare() {
        String out = simulate("--hosts", "2", "--schedules", "1", "--allow-rare");

        assertTrue(out.contains("\nReplay: liveset simulate"), out);
    }
}
