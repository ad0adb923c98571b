package dev.liveset.io.machine;

import static dev.liveset.io.HostProcesses.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HolderProcessTest {
    @TempDir
    Path directory;

    private Path device;
    private int descriptor;
    private HolderProcess holder;

    @BeforeEach
    void startHolder() throws IOException {
        device = Files.createFile(directory.resolve("watchdog"));
        descriptor = Libc.open(device.toString(), Libc.O_WRONLY | Libc.O_CLOEXEC, 0);
        Files.createFile(directory.resolve("cgroup.procs"));
        holder = HolderProcess.start(descriptor, device.toString(), directory, 0);
    }

    @AfterEach
    void endHolder() {
        holder.end();
        Libc.close(descriptor);
    }

    private Map<String, String> openFiles() throws IOException {
        Map<String, String> open = new TreeMap<>();
        try (Stream<Path> links = Files.list(Path.of("/proc/" + holder.pid() + "/fd"))) {
            for (Path link : links.toList()) {
                open.put(
                        link.getFileName().toString(),
                        Files.readSymbolicLink(link).toString());
            }
        }
        return open;
    }

    @Test
    void shouldHaveTheWatchdogOpenAndNothingElseOfThisProcess() throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            assertFalse(socket.isBound());
            HolderProcess first = holder;
            holder = HolderProcess.start(descriptor, device.toString(), directory, 0);
            first.end();
            Map<String, String> open = openFiles();
            assertEquals(device.toRealPath().toString(), open.remove("3"));
            assertEquals("/dev/null", open.remove("2"));
            assertEquals(open.remove("0"), open.get("1"), "both ends of one pipe");
            assertTrue(open.remove("1").startsWith("pipe:"));
            assertEquals(Map.of(), open);
        }
        assertTrue(DeviceHolder.of(device).contains(new DeviceHolder(holder.pid(), HolderProcess.NAME)));
    }

    /** So a later process of the host can take up the watchdog without opening it, which would feed it. */
    @Test
    void shouldGiveACopyOfTheFileToAnotherProcess() throws IOException {
        int copy = HolderProcess.copyFrom(holder.pid());
        assumeTrue(copy >= 0, "this kernel lets no process have another one's file");
        assertEquals(device.toRealPath(), Files.readSymbolicLink(Path.of("/proc/self/fd/" + copy)));
        Libc.close(copy);
    }

    @Test
    void shouldLiveApartFromThisProcess() throws IOException {
        int pid = (int) holder.pid();
        assertEquals(pid, Libc.getpgid(pid));
        assertEquals(pid, Integer.parseInt(stat(pid)[3]), "its session");
        assertNotEquals(pid, Libc.getpgid(0));
        assertEquals(Integer.toString(pid), Files.readString(directory.resolve("cgroup.procs")));
        int score = Integer.parseInt(
                Files.readString(Path.of("/proc/" + pid + "/oom_score_adj")).strip());
        int own = Integer.parseInt(
                Files.readString(Path.of("/proc/self/oom_score_adj")).strip());
        assertTrue(score == -1000 || score == own, "as root never killed for memory: " + score);
    }

    /** What follows the name: state, parent, group, session and so on. */
    private static String[] stat(int pid) throws IOException {
        String text = Files.readString(Path.of("/proc/" + pid + "/stat"));
        return text.substring(text.lastIndexOf(')') + 2).split(" ", -1);
    }

    @Test
    void shouldIgnorePoliteSignalsAndSleep() throws IOException {
        int pid = (int) holder.pid();
        for (int signal : new int[] {Libc.SIGHUP, Libc.SIGINT, Libc.SIGTERM}) {
            assertEquals(0, Libc.kill(pid, signal));
        }
        eventually("it sleeps again", () -> state(pid).equals("S"));
        assertEquals(2, DeviceHolder.of(device).size());
    }

    private static String state(int pid) {
        try {
            return stat(pid)[0];
        } catch (IOException e) {
            return "gone";
        }
    }

    @Test
    void shouldBeEndedWhenItsHostWasKilledWithAStoppedWatchdog() {
        assertEquals(2, DeviceHolder.of(device).size());
        HolderProcess.endLeftBehind(device);
        assertEquals(
                List.of(ProcessHandle.current().pid()),
                DeviceHolder.of(device).stream().map(DeviceHolder::pid).toList());
    }

    @Test
    void shouldBeToldOfOnlyWhenItsHostHasDied() {
        String alive = DeviceHolder.words(DeviceHolder.of(device));
        assertFalse(alive.contains(HolderProcess.NAME), alive);
        Libc.close(descriptor);
        String dead = DeviceHolder.words(DeviceHolder.of(device));
        assertTrue(dead.contains("has died here"), dead);
        descriptor = -1;
    }

    @Test
    void shouldTellItsEndAndLeaveNothingBehind() {
        int pid = (int) holder.pid();
        assertEquals(0, Libc.kill(pid, Libc.SIGKILL));
        holder.awaitEnd();
        assertFalse(Files.exists(Path.of("/proc/" + pid)));
        holder.end();
        assertEquals(1, DeviceHolder.of(device).size());
    }
}
