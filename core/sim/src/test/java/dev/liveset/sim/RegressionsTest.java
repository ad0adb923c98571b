package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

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

/** Plays {@code regressions.txt}. {@code -Dliveset.regressions=REGEX} plays only the entries that contain a match. */
@Tag("slow")
class RegressionsTest {
    private static final Pattern ENTRY =
            Pattern.compile("(.+)\n +(?:schedule (\\d+) on (\\d) hosts, )?script on (\\d):\\s+((?s).+)");

    /** Some situations need luck, such as a hanging call that still takes effect. */
    private static final int TRIES = 6;

    record Regression(String title, long seed, int hosts, int scriptHosts, List<String> steps) {
        static Regression parse(String text) {
            Matcher entry = ENTRY.matcher(text);
            assertTrue(entry.matches(), text);
            return new Regression(
                    entry.group(1),
                    entry.group(2) == null ? 0 : Long.parseLong(entry.group(2)),
                    entry.group(3) == null ? 0 : Integer.parseInt(entry.group(3)),
                    Integer.parseInt(entry.group(4)),
                    List.of(entry.group(5).split(";\\s*")));
        }

        @Override
        public String toString() {
            return title;
        }
    }

    static Stream<Regression> regressions() throws IOException {
        return Stream.of(Files.readString(Path.of("src/test/resources/regressions.txt"))
                        .split("\n\n"))
                .skip(1)
                .filter(Pattern.compile(System.getProperty("liveset.regressions", ""))
                        .asPredicate())
                .map(Regression::parse);
    }

    @ParameterizedTest
    @MethodSource("regressions")
    void shouldKeepTheRuleInTheScriptedSituation(Regression regression) throws IOException {
        for (int seed = 1; seed <= TRIES; seed++) {
            Script.Result result = Script.play(regression.scriptHosts(), regression.steps(), seed);
            if (result.violation() == null && result.missed() == null) {
                return;
            }
            if (result.violation() != null || seed == TRIES) {
                Path log = Files.write(Path.of("target/regression-" + regression.seed() + ".log"), result.story());
                fail((result.violation() == null ? "never happened: " + result.missed() : result.violation()) + "; see "
                        + log);
            }
        }
    }

    /** Each change of timing gives a seed another story, so these are sampled like any random schedules. */
    static Stream<Regression> foundBySchedules() throws IOException {
        List<Regression> all =
                regressions().filter(regression -> regression.hosts() > 0).toList();
        return all.stream().limit(Campaign.share(all.size()));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("foundBySchedules")
    void shouldSurviveTheOriginalSchedule(Regression regression) {
        assertNull(RandomSchedulesTest.withAllOptions(regression.hosts())
                .run(regression.seed())
                .violation());
    }
}
