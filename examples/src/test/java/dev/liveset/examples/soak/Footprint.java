package dev.liveset.examples.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.examples.LocalHost;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures, from outside, what a daemon holds of the things that it could leak. */
final class Footprint {
    private Footprint() {}

    /** Collects the daemon's garbage, and returns each amount by its name. */
    static Map<String, Long> of(LocalHost host) throws IOException, InterruptedException {
        String pid = Long.toString(host.daemon().pid());
        String status = Files.readString(Path.of("/proc", pid, "status"));
        Map<String, Long> amounts = new LinkedHashMap<>();
        amounts.put("heap KiB", sum("Total +\\d+ +(\\d+)", liveObjects(pid)) / 1024);
        amounts.put("resident KiB", sum("VmRSS:\\s+(\\d+)", status));
        amounts.put("threads", sum("Threads:\\s+(\\d+)", status));
        try (Stream<Path> descriptors = Files.list(Path.of("/proc", pid, "fd"))) {
            amounts.put("descriptors", descriptors.count());
        }
        amounts.put("state directory KiB", bytes(host.directory) / 1024);
        return amounts;
    }

    private static String liveObjects(String pid) throws IOException, InterruptedException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        Process process = new ProcessBuilder(jcmd.toString(), pid, "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), text);
        return text;
    }

    private static long sum(String number, String text) {
        return Pattern.compile(number)
                .matcher(text)
                .results()
                .map(found -> Long.parseLong(found.group(1)))
                .reduce(Long::sum)
                .orElseThrow();
    }

    /** A file that is renamed meanwhile counts as empty. */
    private static long bytes(Path file) {
        File[] children = file.toFile().listFiles();
        return children == null
                ? file.toFile().length()
                : Stream.of(children).mapToLong(child -> bytes(child.toPath())).sum();
    }
}
