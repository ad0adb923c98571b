package dev.liveset.daemon.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AlertProgramTest {
    private final List<String> warnings = new ArrayList<>();
    private long now = 1_000_000;

    @TempDir
    private Path directory;

    private AlertProgram program(Duration limit) {
        return new AlertProgram(directory.resolve("notify"), warnings::add, () -> now, limit);
    }

    private AlertProgram program() {
        return program(Duration.ofMinutes(1));
    }

    /** The script runs before the program records the alert. */
    private void install(String script) throws IOException {
        Path file = Files.writeString(
                directory.resolve("notify"), "#!/bin/sh\n" + script + "\necho \"$1 $2\" >> \"$0.log\"\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private List<String> delivered() throws IOException {
        Path log = directory.resolve("notify.log");
        return Files.exists(log) ? Files.readAllLines(log) : List.of();
    }

    @Test
    void shouldReportAMissingProgramAtOnceAndDeliverLaterInOrder() throws Exception {
        AlertProgram program = program();
        assertTrue(warnings.get(0).contains("notify does not exist."), warnings::toString);
        program.add("host h3", "HA_HOST_FAILED", false, "down");
        program.add("host h3", "HA_HOST_FAILED", true, "back");
        program.deliver();
        assertTrue(program.problems().get(0).message().endsWith("2 alerts could not be delivered yet."));

        install("cat");
        program.deliver();
        assertEquals(List.of(), delivered(), "the retry is not due yet");
        now += 10_000;
        program.deliver();
        assertEquals(List.of("HA_HOST_FAILED raised", "HA_HOST_FAILED over"), delivered());
        assertEquals(List.of(), program.problems());
    }

    @Test
    void shouldNotLetOneRejectedAlertHoldUpOthers() throws Exception {
        install("if [ $1$2 = Araised ]; then echo no route >&2; exit 3; fi");
        AlertProgram program = program();
        program.add("a", "A", false, "");
        program.add("a", "A", true, "");
        program.add("b", "B", false, "");
        program.deliver();
        assertEquals(List.of("B raised"), delivered());
        assertTrue(program.problems().get(0).message().contains("failed with exit code 3: no route."));

        now += TimeUnit.HOURS.toMillis(25);
        program.deliver();
        assertEquals(
                2,
                warnings.stream()
                        .filter(warning -> warning.contains("is dropped"))
                        .count());
    }

    @Test
    void shouldSendATestAlertOrSayWhyNot() throws Exception {
        assertEquals(1, new AlertProgram(null, warnings::add).test("h1").code());
        install("exec sleep 600");
        assertTrue(program(Duration.ofMillis(1)).test("h1").text().contains("did not finish"));
        install("");
        assertEquals(0, program().test("h1").code());
        assertEquals(List.of("LIVESET_TEST raised", "LIVESET_TEST over"), delivered());
    }
}
