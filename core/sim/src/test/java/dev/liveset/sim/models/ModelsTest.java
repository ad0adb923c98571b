package dev.liveset.sim.models;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The models hold, and fail without any one of their rules (MODELS.md). */
class ModelsTest {
    @Tag("slow")
    @Test
    void shouldGiveTheExpectedResultForEverySmallConfiguration() throws Exception {
        Spin.assumeInstalled();
        Spin.Result result =
                Spin.run(new ProcessBuilder("bash", Spin.MODELS.resolve("check").toString(), "small"));
        assertEquals(0, result.status(), result.output());
        long expected = runs().lines().filter(line -> line.startsWith("small")).count();
        assertEquals(expected, result.output().lines().count(), result.output());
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
