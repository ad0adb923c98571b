package org.example.stack.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DemoTest {
    @Test
    void shouldPrintWhatTheReadmeShowsAndLeaveNothingBehind(@TempDir Path temporary) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("java.class.path");
        Process demo = new ProcessBuilder(java, "-Djava.io.tmpdir=" + temporary, "-cp", classes, Demo.class.getName())
                .redirectErrorStream(true)
                .start();
        List<String> output = demo.inputReader().lines().toList();

        assertEquals(0, demo.waitFor(), String.join("\n", output));
        Stream<String> shown = Files.readAllLines(Path.of("../../README.md")).stream()
                .filter(line -> line.matches(" *\\d+\\.\\d s  .*"));
        assertEquals(withoutNumbers(shown), withoutNumbers(output.stream()));
        assertEquals(List.of(), List.of(temporary.toFile().list()));
        assertEquals(
                List.of(),
                ProcessHandle.allProcesses()
                        .flatMap(process -> process.info().commandLine().stream())
                        .filter(command -> command.contains(temporary.toString()))
                        .toList());
    }

    /** Times, process ids, the chosen host and the order of simultaneous reports vary. */
    private static List<String> withoutNumbers(Stream<String> lines) {
        return lines.map(line -> line.strip().replaceAll("\\d+", "#")).sorted().toList();
    }
}
