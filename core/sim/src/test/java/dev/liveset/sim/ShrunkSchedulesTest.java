package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.sim.faults.PoolKinds;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the shortened forms of schedules that once failed, as {@link Simulation#explain} prints them. Unlike a scenario,
 * each keeps the background faults of its seed, and is judged like a random schedule. It runs on both kinds of
 * disk.
 */
@Tag("slow")
class ShrunkSchedulesTest {
    private static final Pattern HEADER = Pattern.compile("# Seed ([0-9]+), ([0-9]+) hosts: .+");

    static List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/schedules"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void shouldSurviveAScheduleThatOnceFailed(Path file) throws IOException {
        List<String> lines = Files.readAllLines(file);
        Matcher header = HEADER.matcher(lines.get(0));
        assertTrue(header.matches(), lines.get(0));
        int hosts = Integer.parseInt(header.group(2));
        Schedule schedule = RandomSchedulesTest.withAllOptions(hosts)
                .schedule(Long.parseLong(header.group(1)))
                .withActions(Timeline.parse(lines, hosts));

        for (Schedule onDisks : List.of(schedule, PoolKinds.withSerialDisks(schedule))) {
            assertNull(
                    new ScheduleRunner(onDisks, false, pool -> pool.otherHands().rememberEnds())
                            .run()
                            .violation());
        }
    }
}
