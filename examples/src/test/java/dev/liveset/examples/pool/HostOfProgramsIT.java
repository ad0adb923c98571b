package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.liveset.examples.PoolOfOne;
import dev.liveset.examples.ToolProcess;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A host as a person runs it: commands, lines of output, a VM that is a program. */
@Timeout(120)
@Tag("slow")
class HostOfProgramsIT {
    @TempDir
    Path directory;

    private PoolOfOne pool;

    @BeforeEach
    void format() throws Exception {
        pool = new PoolOfOne(directory);
        pool.format();
    }

    private ToolProcess start() throws IOException {
        Path program = directory.resolve("program");
        Files.writeString(program, """
                #!/bin/sh
                echo $$ >"$LIVESET_PIDFILE.new" && mv "$LIVESET_PIDFILE.new" "$LIVESET_PIDFILE"
                exec sleep 1000
                """);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return ToolProcess.start(pool.host(
                "--vm-program", program.toString(), "--run-dir", runDirectory().toString()));
    }

    private Path runDirectory() {
        return directory.resolve("run");
    }

    private static void line(ToolProcess host, String expression) throws InterruptedException {
        host.awaitLine(line -> line.matches("\\d+\\.\\d " + expression), 40);
    }

    private void runVm(ToolProcess host) throws InterruptedException {
        line(host, "online, liveset lab1, master lab1, armed, runs nothing");
        pool.order("ha on");
        pool.order("vm add web 64 MiB");
        pool.order("vm start web");
        line(host, "web started");
        line(host, "online, liveset lab1, master lab1, armed, runs web");
    }

    private ProcessHandle vm() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(runDirectory(), "*.pid")) {
            long pid = Long.parseLong(Files.readString(files.iterator().next()).strip());
            return ProcessHandle.of(pid).orElseThrow();
        }
    }

    @Test
    void shouldStartAndStopAProgramAndLeave() throws Exception {
        try (ToolProcess host = start()) {
            runVm(host);
            ProcessHandle vm = vm();
            int before = host.lineCount();
            pool.order("vm stop web");
            line(host, "web stopped");
            assertFalse(vm.isAlive());
            host.awaitLine(before, line -> line.endsWith(" runs nothing"), 15); // A host with VMs may not leave.
            host.signal("TERM");
            assertEquals(0, host.awaitExit(30), host::output);
        }
    }

    @Test
    void shouldSayThatItFencesAndTakeItsVmsAlong() throws Exception {
        try (ToolProcess host = start()) {
            runVm(host);
            ProcessHandle vm = vm();
            host.signal("TERM");
            host.awaitError(line -> line.contains("once more to fence"), 15);
            host.signal("TERM");
            assertEquals(128 + 9, host.awaitExit(15), host::output);
            line(host, "fencing: an operator forced it to stop while it was running protected VMs");
            vm.onExit().get();
        }
    }
}
