package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.LivesetException;
import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.Reply;
import dev.liveset.examples.CommandRun;
import dev.liveset.examples.PoolOfOne;
import dev.liveset.examples.ToolProcess;
import dev.liveset.sim.replay.Recording;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One host as a process: what signals do to it, and that a blocked log does nothing to it. */
@Timeout(120)
class HostIT {
    private static final int SIGKILLED = 128 + 9;

    @TempDir
    Path directory;

    private PoolOfOne pool;

    @BeforeEach
    void format() throws Exception {
        pool = new PoolOfOne(directory);
        pool.format();
    }

    @Test
    @Tag("slow")
    void shouldLeaveCleanlyOnSigtermWhenNoVmRuns() throws Exception {
        try (ToolProcess host = ToolProcess.start(pool.host())) {
            awaitMaster(host);
            host.signal("TERM");
            assertEquals(0, host.awaitExit(30), host::output);
        }
        try (ToolProcess again = ToolProcess.start(pool.host())) {
            again.awaitLine(line -> line.endsWith(" joined"), 30);
        }
    }

    /** So systemd stops the unit. The answer comes before the agent has let go of its disk and its watchdog. */
    @Test
    @Tag("slow")
    void shouldEndOnASigtermThatFollowsItsLeaveAtOnce() throws Exception {
        try (ToolProcess host = ToolProcess.start(pool.host())) {
            awaitMaster(host);
            ProcessHandle process = ProcessHandle.of(host.pid()).orElseThrow();
            Reply left = ControlClient.ask(directory.resolve("state"), List.of("host", "off", "reboot"));
            process.destroy();
            assertEquals(0, left.code(), left::text);
            assertEquals(0, host.awaitExit(30), host::output);
        }
    }

    @Test
    @Tag("slow")
    void shouldRefuseToLeaveWhileAVmRunsAndFenceOnTheSecondSignal() throws Exception {
        try (ToolProcess host = ToolProcess.start(pool.host())) {
            awaitMaster(host);
            startVm(host);
            host.signal("TERM");
            String sentence = host.awaitError(line -> line.contains("once more to fence"), 15);
            assertTrue(host.alive(), sentence);
            host.signal("TERM");
            assertEquals(SIGKILLED, host.awaitExit(15), host::output);
        }
        decidesTheSameAgain();
    }

    /** What the host has recorded tells afterwards why it was reset, and names no VM. */
    private void decidesTheSameAgain() throws Exception {
        Path state = directory.resolve("state");
        Path page = directory.resolve("replay.html");
        CommandRun replay = new CommandRun();
        int code = replay.run("replay", state.toString(), "--no-names", "--timeline", page.toString());
        String told = replay.out.toString();
        assertEquals(0, code, () -> told + replay.err);
        assertTrue(told.contains(" online, liveset "), told);
        assertTrue(told.contains("rule: "), told);
        assertTrue(told.matches("(?s).*All [0-9,]+ steps matched the recording\\.\\n"), told);
        assertFalse(told.contains("Minion"), told);
        assertTrue(Files.readString(page).contains("fences itself"), "the page shows it too");

        Path file = Recording.ofLastLife(state).get(0);
        Files.write(file, new byte[] {1, 2, 3});
        assertEquals(1, replay.run("replay", file.toString()));
        assertTrue(replay.err.toString().contains("is not a recording;"), replay.err::toString);
        assertEquals(1, replay.run("replay", directory.toString()));
        assertTrue(replay.err.toString().contains("has no recordings;"), replay.err::toString);
    }

    @Test
    @Tag("slow")
    void shouldRunVmsWithItsStatefileInEtcd() throws Exception {
        String endpoint = "http://127.0.0.1:" + freePort();
        String peers = "http://127.0.0.1:" + freePort();
        Process etcd;
        try {
            etcd = new ProcessBuilder(
                            "etcd",
                            "--data-dir=" + directory.resolve("etcd"),
                            "--listen-client-urls=" + endpoint,
                            "--advertise-client-urls=" + endpoint,
                            "--listen-peer-urls=" + peers,
                            "--initial-advertise-peer-urls=" + peers,
                            "--initial-cluster=default=" + peers)
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("etcd.log").toFile())
                    .start();
        } catch (IOException e) {
            assumeTrue(false, "etcd is not installed here, so no host is tried with it (apt: etcd-server)");
            return;
        }
        try {
            pool.write("statefile", "etcd:" + endpoint + " prefix=/lab");
            Files.writeString(pool.file, Files.readString(pool.file) + "policy = xenserver\n");
            formatWhenThere();
            try (ToolProcess host = ToolProcess.start(pool.host())) {
                awaitMaster(host);
                startVm(host);
            }
            CommandRun again = new CommandRun();
            assertEquals(1, again.run("format", "--pool", pool.file.toString()));
            assertTrue(again.err.toString().contains("--force"), again.err::toString);
        } finally {
            etcd.destroyForcibly().waitFor();
        }
    }

    private void formatWhenThere() throws IOException {
        long limit = System.nanoTime() + 60_000_000_000L;
        while (true) {
            try {
                pool.format();
                return;
            } catch (LivesetException e) {
                if (System.nanoTime() - limit > 0) {
                    throw e;
                }
                LockSupport.parkNanos(100_000_000); // etcd is starting.
            }
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return probe.getLocalPort();
        }
    }

    @Test
    @Tag("slow")
    void shouldNotBeDelayedByALogThatNobodyReads() throws Exception {
        try (ToolProcess host = ToolProcess.startWithStoppedErrors(pool.host("-v"));
                DatagramSocket stranger = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            awaitMaster(host);
            flood(stranger);
            // Longer than the watchdog's timeout: a host that was held up by its log would be gone.
            long end = System.nanoTime() + 6_000_000_000L;
            while (System.nanoTime() < end) {
                flood(stranger);
                assertTrue(host.alive(), host::output);
            }
            startVm(host);
        }
    }

    /** Datagrams of two bad kinds in turn, each of which is a line of the log, more than a pipe holds. */
    private void flood(DatagramSocket stranger) throws Exception {
        InetAddress host = InetAddress.getByName(PoolOfOne.ADDRESS);
        for (int pair = 0; pair < 100; pair++) {
            stranger.send(new DatagramPacket(new byte[10], 10, host, pool.port));
            stranger.send(new DatagramPacket(new byte[900], 900, host, pool.port));
        }
        LockSupport.parkNanos(20_000_000); // Not faster than the log can be flooded.
    }

    private static void awaitMaster(ToolProcess host) throws InterruptedException {
        host.awaitLine(line -> line.contains(", master lab1, "), 40);
    }

    private void startVm(ToolProcess host) throws InterruptedException {
        pool.order("ha on");
        pool.order("vm add Minion 64 MiB");
        pool.order("vm start Minion");
        host.awaitLine(line -> line.endsWith(", runs Minion"), 15);
    }

    @Test
    @Tag("slow")
    void shouldTakeNoCommandFromItsStandardInput() throws Exception {
        try (ToolProcess host = ToolProcess.start(pool.host("--plain"))) {
            host.order("leave\nstorage\tstate=FAILS");
            awaitMaster(host);
            host.order("vm add typed 64 MiB\nleave");
            startVm(host);
            assertFalse(pool.ask("vm list").text().contains("typed"));
            assertFalse(host.output().contains("answer"), host::output);
        }
    }

    @Test
    void shouldHaveNoOptionThatInjectsAFault() {
        for (String option : List.of("--in-lab", "--network-out", "--storage=FAILS")) {
            CommandRun run = new CommandRun();
            assertEquals(2, run.run(pool.host(option)), option);
        }
    }
}
