package dev.liveset.daemon.vms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.LivesetException;
import dev.liveset.VmId;
import dev.liveset.daemon.support.ProcessIdentity;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ProgramHypervisorTest {
    private static final VmId WEB = new VmId(1, 7);
    private static final VmRecord RECORD = VmRecord.agile(WEB, "web", 64, VmRecord.Protection.RESTART);
    private static final Permit PERMIT = new Permit(64, 1, 0, 1);
    private static final String RUN = """
            echo "$*" >"$0.arguments"
            echo $$ >"$LIVESET_PIDFILE.new" && mv "$LIVESET_PIDFILE.new" "$LIVESET_PIDFILE"
            """;

    @TempDir
    Path directory;

    private ProgramHypervisor hypervisor;

    private void program(String script, Duration limit) throws IOException {
        Path program = directory.resolve("program");
        Files.writeString(program, "#!/bin/sh\n" + script);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        hypervisor =
                new ProgramHypervisor(program, "h1", directory.resolve("run"), limit.toNanos(), new VmLauncher(true));
    }

    @AfterEach
    void leaveNothingBehind() throws Exception {
        VmProcesses.end(file -> file.startsWith(directory));
    }

    private VmPids pids() {
        return new VmPids(directory.resolve("run"));
    }

    private long pid() throws IOException {
        return Long.parseLong(Files.readString(pids().file(WEB)).strip());
    }

    private static String[] stat(long pid) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // The nice value belongs to the thread.
    void shouldNotPassTheDaemonsNiceValueOnToAVm() throws Exception {
        String thread = Files.readSymbolicLink(Path.of("/proc/thread-self"))
                .getFileName()
                .toString();
        assumeTrue(new ProcessBuilder("renice", "-5", "-p", thread).start().waitFor() == 0, "needs root");
        Path log = directory.resolve("log");
        assertEquals(
                0,
                new VmLauncher(false)
                        .launch(List.of("nice"), "UNUSED", directory, log)
                        .waitFor());
        assertEquals("0\n", Files.readString(log));
    }

    @Test
    void shouldStartAVmAsAnOrdinaryProcessOfItsOwnSession() throws Exception {
        program(RUN + "exec sleep 1000", Duration.ofSeconds(30));
        hypervisor.start(RECORD, PERMIT);
        assertEquals(Set.of(WEB), hypervisor.running());
        assertEquals("start " + WEB + " web h1\n", Files.readString(directory.resolve("program.arguments")));
        assertEquals(Long.toString(pid()), stat(pid())[3], "its session");
        assertEquals(
                "0",
                Files.readString(Path.of("/proc/" + pid() + "/oom_score_adj")).strip());
        assertEquals("0", stat(pid())[38], "an ordinary scheduling policy");
    }

    @Test
    void shouldEndAVmWithEverythingThatItStarted() throws Exception {
        program("sleep 1001 &\necho $! >\"$0.child\"\n" + RUN + "exec sleep 1000", Duration.ofSeconds(30));
        hypervisor.start(RECORD, PERMIT);
        ProcessIdentity vm = pids().find(WEB);
        ProcessIdentity child = ProcessIdentity.of(Long.parseLong(
                Files.readString(directory.resolve("program.child")).strip()));
        assertTrue(child.isAlive());
        hypervisor.stop(WEB, PERMIT);
        assertFalse(vm.isAlive() || child.isAlive());
        assertEquals(Set.of(), hypervisor.running());
        hypervisor.stop(WEB, PERMIT); // Stopping a VM that does not run is no error.
    }

    @Test
    void shouldFindAVmAgainByItsFilesAndNotAnotherProcessWithItsPid() throws Exception {
        program(RUN + "exec sleep 1000", Duration.ofSeconds(30));
        hypervisor.start(RECORD, PERMIT);
        assertEquals(Set.of(WEB), pids().running(), "as the host's next process sees it");
        Path identity = directory.resolve("run").resolve(WEB + ".life");
        Files.writeString(identity, pid() + " 1");
        assertNull(pids().find(WEB), "the process started at another time than the VM");
        Files.delete(identity);
        assertEquals(Set.of(WEB), pids().running(), "in doubt it runs");
    }

    @Test
    void shouldLeaveNothingBehindOfAStartThatFailed() throws Exception {
        program("sleep 1002 &\necho $! >\"$0.child\"\necho no disk\nexit 3", Duration.ofSeconds(30));
        String why = assertThrows(IOException.class, () -> hypervisor.start(RECORD, PERMIT))
                .getMessage();
        assertEquals("its program ended with 3 and said: no disk", why);
        assertNull(ProcessIdentity.of(Long.parseLong(
                Files.readString(directory.resolve("program.child")).strip())));
        assertEquals(Set.of(), hypervisor.running());
    }

    @Test
    @Tag("slow")
    void shouldEndAProgramThatDoesNotSayInTimeThatItRuns() throws Exception {
        program("echo $$ >\"$0.silent\"\nexec sleep 1003", Duration.ofSeconds(1));
        IOException thrown = assertThrows(IOException.class, () -> hypervisor.start(RECORD, PERMIT));
        assertEquals(IOException.class, thrown.getClass(), "a timeout is no proof that the VM does not come up");
        String why = thrown.getMessage();
        assertTrue(why.contains("did not write its pid") && why.contains("LIVESET_PIDFILE"), why);
        assertNull(ProcessIdentity.of(Long.parseLong(
                Files.readString(directory.resolve("program.silent")).strip())));
    }

    @Test
    void shouldEndAProgramThatAFormerProcessOfThisHostHadNotFinishedToStart() throws Exception {
        Path run = directory.resolve("run");
        Files.createDirectories(run);
        Path logFile = directory.resolve("said");
        Process unfinished = new VmLauncher(true)
                .launch(List.of("sleep", "1004"), VmProcesses.PID_FILE, run.resolve(WEB + ".pid"), logFile);
        program(RUN, Duration.ofSeconds(30));
        assertEquals(128 + 9, unfinished.waitFor());
    }

    @Test
    @Tag("slow")
    void shouldFindAProgramThatKeepsExecutingAnother() throws Exception {
        Path script = Files.writeString(directory.resolve("again"), "exec sh \"$0\" $(($1 + 1))\n");
        Path pidFile = directory.resolve("again.pid");
        for (int round = 0; round < 20; round++) {
            Process process = new VmLauncher(false)
                    .launch(
                            List.of("sh", script.toString(), "0"),
                            VmProcesses.PID_FILE,
                            pidFile,
                            directory.resolve("log"));
            try {
                VmProcesses.end(pidFile::equals);
                assertNull(ProcessIdentity.of(process.pid()));
            } finally {
                process.destroyForcibly();
            }
        }
    }

    @Test
    void shouldNotShareItsDirectoryWithAnotherHost() throws Exception {
        program(RUN, Duration.ofSeconds(30));
        String why = assertThrows(LivesetException.class, () -> program(RUN, Duration.ofSeconds(30)))
                .getMessage();
        assertTrue(why.contains("--run-dir"), why);
    }
}
