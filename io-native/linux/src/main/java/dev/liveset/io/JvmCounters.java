package dev.liveset.io;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out whether this JVM keeps its performance counters in a file. The JVM writes to them while all threads are
 * stopped, so a disk that stalls then pauses the whole process.
 */
final class JvmCounters {
    private JvmCounters() {}

    /** Returns a message for the operator if the counters are in a file. */
    static Optional<String> warning() {
        try (Stream<String> mappings = Files.lines(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)) {
            return mappings.anyMatch(mapping -> mapping.contains("/hsperfdata_"))
                    ? Optional.of("This JVM keeps its performance counters in a file in /tmp. If that is on a disk"
                            + " and the disk stalls, the JVM pauses, and this host may be reset. Add -XX:-UsePerfData"
                            + " to the JVM's options.")
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // The check is only advice, so it must not prevent a start.
        }
    }
}
