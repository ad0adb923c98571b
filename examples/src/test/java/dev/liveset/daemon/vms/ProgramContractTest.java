package dev.liveset.daemon.vms;

import dev.liveset.VmId;
import dev.liveset.contract.HypervisorContract;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

class ProgramContractTest extends HypervisorContract {
    private static final long START_NANOS = 60_000_000_000L;

    @TempDir
    Path directory;

    private Hypervisor hypervisor;

    @BeforeEach
    void writeProgram() throws IOException {
        Path program = Files.writeString(directory.resolve("program"), """
                #!/bin/sh
                [ "$3" != broken ] || exit 3
                echo $$ >"$LIVESET_PIDFILE.new" && mv "$LIVESET_PIDFILE.new" "$LIVESET_PIDFILE"
                exec sleep 1000
                """);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        hypervisor = open();
    }

    private Hypervisor open() {
        return new ProgramHypervisor(
                directory.resolve("program"), "h1", directory.resolve("run"), START_NANOS, new VmLauncher(true));
    }

    @Override
    protected Hypervisor successor() throws IOException {
        Files.delete(directory.resolve("run/lock")); // Only the end of this process would release it.
        return open();
    }

    @AfterEach
    void leaveNothingBehind() throws Exception {
        VmProcesses.end(file -> file.startsWith(directory));
    }

    private static VmRecord vm(int number, String name) {
        return VmRecord.agile(new VmId(2, number), name, 64, VmRecord.Protection.RESTART);
    }

    @Override
    protected Hypervisor hypervisor() {
        return hypervisor;
    }

    @Override
    protected List<VmRecord> vms() {
        return List.of(vm(1, "web"), vm(2, "db"), vm(3, "mail"));
    }

    @Override
    protected VmRecord brokenVm() {
        return vm(4, "broken");
    }
}
