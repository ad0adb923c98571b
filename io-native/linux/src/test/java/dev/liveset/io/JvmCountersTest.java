package dev.liveset.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmCountersTest {
    @ParameterizedTest
    @CsvSource({"-XX:+UsePerfData, true", "-XX:-UsePerfData, false"})
    void shouldLeaveNoCountersInAFile(String option, boolean wereInFile) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process jvm = new ProcessBuilder(
                        java, option, "-cp", System.getProperty("java.class.path"), Probe.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(0, jvm.waitFor(), output);
        assertTrue(output.contains("before " + wereInFile + ", refusal Optional.empty, after false"), output);
    }

    static final class Probe {
        private Probe() {}

        public static void main(String[] args) throws IOException {
            String result = "before " + areInFile() + ", refusal " + JvmCounters.moveToMemory();
            System.gc(); // This writes to the counters.
            System.out.println(result + ", after " + areInFile());
        }

        private static boolean areInFile() throws IOException {
            return Files.readString(Path.of("/proc/self/maps")).contains("/hsperfdata_");
        }
    }
}
