package dev.liveset.io;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmCountersTest {
    @ParameterizedTest
    @CsvSource({"-XX:+UsePerfData, true", "-XX:-UsePerfData, false", "-XX:+PerfDisableSharedMem, false"})
    void warnsOnlyIfTheCountersAreInAFile(String option, boolean warns) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process jvm = new ProcessBuilder(
                        java, option, "-cp", System.getProperty("java.class.path"), Probe.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(0, jvm.waitFor(), output);
        assertEquals(warns, output.contains("Add -XX:-UsePerfData"), output);
    }

    static final class Probe {
        private Probe() {}

        public static void main(String[] args) {
            JvmCounters.warning().ifPresent(System.out::println);
        }
    }
}
