package dev.liveset.sim.models;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The models hold, and fail without any one of their rules (MODELS.md). */
class ModelsTest {
    @Tag("release")
    @Test
    void shouldGiveTheExpectedResultForEverySmallConfiguration() throws Exception {
        Spin.assumeInstalled();
        Spin.Result result =
                Spin.run(new ProcessBuilder("bash", Spin.MODELS.resolve("check").toString(), "small"));
        assertEquals(0, result.status(), result.output());
        long expected = runs().lines().filter(line -> line.startsWith("small")).count();
        assertEquals(expected, result.output().lines().count(), result.output());
    }

    @Test
    @Tag("slow")
    void shouldProveTheMasterLockAndRefuteItWithoutARule() throws Exception {
        Spin.assumeInstalled();
        assertEquals("holds", verdict("lock"));
        assertEquals("unsafe", verdict("lock", "WITHOUT=LOWER_INDEX_WINS"));
    }

    private static String verdict(String... configuration) throws IOException, InterruptedException {
        ProcessBuilder check =
                new ProcessBuilder("bash", Spin.MODELS.resolve("check").toString());
        check.command().addAll(List.of(configuration));
        return Spin.run(check).output().replaceFirst(" [0-9]+$", "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "silence",
                "echoes",
                "lock",
                "claims",
                "moves",
                "removal",
                "editions",
                "rebuild",
                "departure",
                "majority",
                "disks",
                "forming"
            })
    void shouldExpectACounterExampleForEveryRule(String model) throws IOException {
        Matcher rules =
                Pattern.compile("mtype = \\{([^}]*)}").matcher(Files.readString(Spin.MODELS.resolve(model + ".pml")));
        assertTrue(rules.find());
        for (String rule : rules.group(1).strip().split(",\\s*", -1)) {
            Pattern run = Pattern.compile("(?m)^small +(unsafe|stuck) +" + model + " .*WITHOUT=" + rule + "\\b");
            assertTrue(run.matcher(runs()).find(), rule);
        }
    }

    private static String runs() throws IOException {
        return Files.readString(Spin.MODELS.resolve("runs.txt"));
    }
}
