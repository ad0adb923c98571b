package dev.liveset.tools.poolhost;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.formats.StatefileDump;
import dev.liveset.runtime.FileStatefileVdi;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays xapi's call sequences against three hosts, through the programs that are shipped. The timings are shorter than
 * xapi allows; {@code -Dliveset.xapi.timeout=T} selects those that xapi derives from T. With
 * {@code -Dliveset.xapi.answers=DIR}, every answer to a query is saved there.
 */
@Tag("slow")
class ClusterStackIT {
    private static final int SMALLEST_STATEFILE = 266_240;
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    @TempDir
    Path directory;

    private final List<Dom0> hosts = new ArrayList<>();
    private Set<String> accepted;
    private Path volume;
    private int answers;

    @BeforeEach
    void install() throws IOException {
        accepted = XapiAnswer.acceptedShapes();
        for (int host = 0; host < 3; host++) {
            hosts.add(new Dom0(directory.resolve("h" + host)));
        }
        configure();
    }

    @AfterEach
    void switchOff() {
        hosts.forEach(Dom0::pullThePlug);
        await("the units end", () -> hosts.stream().noneMatch(host -> Files.exists(host.file("active"))));
    }

    @Test
    void shouldServeXapiFromEnableToDisable() throws Exception {
        for (Dom0 host : hosts) {
            host.withStandInWatchdog();
        }
        enable();
        queryAFrozenDaemon(hosts.get(1));
        restartTheToolstack(hosts.get(0));
        int master = loseTheMaster();
        reboot(hosts.get(0), master);
        int leaving = 3 - master;
        shutDown(leaving, master);
        disable(hosts.get(master), hosts.get(0));
        hosts.get(leaving).expect(11, "ha_start_daemon");
        configure();
        enable();
        disableInAnEmergency(2);
    }

    @Test
    void shouldRefuseToStartWithoutAWatchdogThatResetsTheMachine() throws IOException {
        Dom0 host = hosts.get(0);
        host.expect(0, "ha_set_pool_state", "init");
        assertTrue(host.expect(4, "ha_start_daemon").err().contains("resets the whole machine"));
        assertTrue(host.read("prepared").contains("modprobe xen_wdt"));
        host.expect(14, "ha_query_liveset");
    }

    @Test
    void shouldWriteTheStatefileWithoutADaemonAndReportMistakesWithXhadsCodes() throws IOException {
        Dom0 host = hosts.get(0);
        host.expect(14, "ha_propose_master");
        host.expect(14, "ha_disarm_fencing");
        host.expect(0, "ha_stop_daemon");
        host.expect(1, "ha_set_pool_state", "sideways");
        host.expect(1, "ha_set_excluded", "-c");
        host.expect(6, "ha_set_excluded", "-c", host.file("missing").toString());
        host.expect(7, "ha_set_excluded", "-C", host.file("health-check").toString());
        host.expect(0, "ha_set_pool_state", "init");
        host.expect(0, "ha_set_excluded");
        assertTrue(isExcluded(0));
        assertFalse(isExcluded(1));
        host.expect(0, "ha_set_pool_state", "invalid");
        host.expect(11, "ha_start_daemon");
        Files.delete(volume);
        host.expect(8, "ha_start_daemon");
    }

    private void enable() {
        Dom0 master = hosts.get(0);
        master.expect(0, "ha_set_pool_state", "init");
        List<CompletableFuture<Dom0.Result>> starts = new ArrayList<>(List.of(master.begin("ha_start_daemon")));
        await(
                "the first daemon answers",
                () -> master.begin("ha_query_liveset").join().code() == 0);
        assertTrue(query(master).xml().contains("<status>Starting<"));
        starts.add(hosts.get(1).begin("ha_start_daemon"));
        starts.add(hosts.get(2).begin("ha_start_daemon"));
        for (int host = 0; host < 3; host++) {
            hosts.get(host).expect(0, starts.get(host));
            assertEquals(ids(0, 1, 2), query(hosts.get(host)).hostsWith("liveness"));
            assertEquals("armed", hosts.get(host).read("watchdog"));
        }
        assertTrue(propose(master));
        assertEquals(ids(0), query(master).hostsWith("master"));
        for (Dom0 host : hosts) {
            await("all know the master", () -> query(host).hostsWith("master").equals(ids(0)));
            assertEquals(ids(0, 1, 2), query(host).hostsWith("statefile_access"));
        }
    }

    private void queryAFrozenDaemon(Dom0 host) throws Exception {
        String jvms = host.read("jvms");
        signal(host, "STOP");
        assertEquals(ids(0, 1, 2), query(host).hostsWith("liveness"));
        signal(host, "CONT");
        assertEquals(jvms, host.read("jvms"), "a query starts no JVM");
        assertTrue(host.read("run/liveset.prom").matches("(?s).*\nliveset_hosts_online\\{[^}]*} 3\n.*"));
    }

    private void restartTheToolstack(Dom0 master) throws Exception {
        long daemon = master.daemon().orElseThrow().pid();
        Files.createFile(master.file("xapi-hangs"));
        await("the daemon restarts xapi", () -> !Files.exists(master.file("xapi-hangs")));
        signal(master, "TERM");
        await("the daemon ignores the signal", () -> master.read("journal").contains("signal is ignored"));
        master.expect(15, "ha_start_daemon");
        master.expect(15, "ha_set_pool_state", "init");
        master.expect(15, "ha_set_excluded");
        assertTrue(propose(master));
        assertEquals(daemon, master.daemon().orElseThrow().pid());
        assertEquals("armed", master.read("watchdog"));
    }

    /** Returns the new master. */
    private int loseTheMaster() {
        assertFalse(propose(hosts.get(1)));
        hosts.get(0).pullThePlug();
        hosts.get(0).expect(14, "ha_query_liveset");
        for (Dom0 host : hosts.subList(1, 3)) {
            await(
                    "the master is removed",
                    () -> query(host).hostsWith("liveness").equals(ids(1, 2)));
        }
        assertTrue(hosts.get(2).expect(0, "why").out().contains("host " + id(0) + ": "));
        assertEquals(ids(), query(hosts.get(1)).hostsWith("master"), "the lost request was withdrawn");
        var first = hosts.get(1).begin("ha_propose_master");
        var second = hosts.get(2).begin("ha_propose_master");
        List<String> outcomes = List.of(
                hosts.get(1).expect(0, first).out(),
                hosts.get(2).expect(0, second).out());
        assertEquals(List.of("FALSE\n", "TRUE\n"), outcomes.stream().sorted().toList());
        int master = 1 + outcomes.indexOf("TRUE\n");
        assertEquals(ids(master), query(hosts.get(3 - master)).hostsWith("master"));
        return master;
    }

    /** The old master still thinks that it is the master, and must learn otherwise. */
    private void reboot(Dom0 former, int master) {
        former.expect(0, "ha_start_daemon");
        assertFalse(propose(former));
        assertEquals(ids(master), query(former).hostsWith("master"));
        await("it is back", () -> query(hosts.get(master)).hostsWith("liveness").equals(ids(0, 1, 2)));
    }

    private void shutDown(int leaving, int master) throws IOException {
        assertTrue(query(hosts.get(leaving)).hostsWith("statefile_access").contains(id(leaving)));
        leave(leaving);
        await(
                "it is excluded",
                () -> query(hosts.get(master)).hostsWith("excluded").equals(ids(leaving)));
    }

    private void disable(Dom0 master, Dom0 other) {
        query(master);
        master.expect(0, "ha_set_pool_state", "invalid");
        master.expect(0, "ha_stop_daemon");
        for (Dom0 host : List.of(master, other)) {
            await("the daemon ends", () -> {
                Dom0.Result result = host.begin("ha_query_liveset").join();
                if (result.code() != 14) {
                    assertEquals(0, result.code());
                    assertFalse(judge(result.out()).hostsWith("liveness").isEmpty());
                }
                return result.code() == 14;
            });
            assertEquals("disarmed", host.read("watchdog"));
        }
    }

    private void disableInAnEmergency(int host) throws IOException {
        leave(host);
        hosts.get(host).expect(14, "ha_disarm_fencing");
        hosts.get(host).expect(0, "ha_stop_daemon");
        assertEquals(ids(0), query(hosts.get(0)).hostsWith("master"));
        assertEquals("armed", hosts.get(0).read("watchdog"));
    }

    /** The calls that a clean shutdown and an emergency disable have in common. */
    private void leave(int index) throws IOException {
        Dom0 host = hosts.get(index);
        host.expect(0, "ha_disarm_fencing");
        assertEquals("disarmed", host.read("watchdog"));
        host.expect(0, "ha_stop_daemon");
        host.expect(14, "ha_query_liveset");
        host.expect(0, "ha_set_excluded");
        assertTrue(isExcluded(index));
    }

    private boolean isExcluded(int host) throws IOException {
        try (FileStatefileVdi vdi = FileStatefileVdi.open(volume)) {
            StatefileDump.Part section = StatefileDump.of(vdi, PoolKeys.none()).parts().stream()
                    .filter(part -> part.offset() == 4096L * (host + 1))
                    .findAny()
                    .orElseThrow();
            assertTrue(section.isValid(), section::toString);
            return String.valueOf(section.fields().get("excluded")).matches("1|yes|true");
        }
    }

    private static boolean propose(Dom0 host) {
        String outcome = host.expect(0, "ha_propose_master").out();
        assertTrue(outcome.matches("(TRUE|FALSE)\n"), outcome);
        return outcome.equals("TRUE\n");
    }

    private XapiAnswer query(Dom0 host) {
        return judge(host.expect(0, "ha_query_liveset").out());
    }

    private XapiAnswer judge(String xml) {
        String saveTo = System.getProperty("liveset.xapi.answers");
        if (saveTo != null) {
            assertDoesNotThrow(() -> Files.writeString(Path.of(saveTo, answers++ + ".xml"), xml));
        }
        XapiAnswer answer = new XapiAnswer(xml);
        assertTrue(accepted.contains(answer.shape()), () -> "xapi's parser has not accepted this shape:\n" + xml);
        return answer;
    }

    private static void signal(Dom0 host, String name) throws Exception {
        String kill = "kill -" + name + " " + host.daemon().orElseThrow().pid();
        assertEquals(0, new ProcessBuilder("bash", "-c", kill).start().waitFor());
    }

    /** Polls, as xapi does. */
    private void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(
                    System.nanoTime() - deadline < 0,
                    () -> "Timed out: " + what + "\n"
                            + hosts.stream().map(host -> host.read("journal")).toList());
            LockSupport.parkNanos(300_000_000L);
        }
    }

    private static String id(int host) {
        return "1%d000000-1111-4222-8333-44444444440%d".formatted(host, host);
    }

    private static List<String> ids(int... indexes) {
        return Arrays.stream(indexes).mapToObj(ClusterStackIT::id).toList();
    }

    /** Does what xapi does before it enables HA: makes a volume, links to it, and writes every host's xhad.conf. */
    private void configure() throws IOException {
        UUID generation = UUID.randomUUID();
        volume = Files.write(directory.resolve(generation + ".raw"), new byte[SMALLEST_STATEFILE]);
        Path link = Files.createSymbolicLink(directory.resolve(generation.toString()), volume);
        StringBuilder common = new StringBuilder(element("GenerationUUID", generation));
        try (DatagramSocket probe = new DatagramSocket(0, InetAddress.getByName("127.0.94.1"))) {
            common.append(element("UDPport", probe.getLocalPort()));
        }
        for (int host = 0; host < 3; host++) {
            common.append(
                    element("host", element("HostID", id(host)) + element("IPaddress", "127.0.94." + (host + 1))));
        }
        common.append(element("parameters", parameters()));
        for (int host = 0; host < 3; host++) {
            String local = element("HostID", id(host))
                    + element("HeartbeatInterface", "lo")
                    + element("HeartbeatPhysicalInterface", "lo")
                    + element("StateFile", link);
            Files.writeString(
                    hosts.get(host).file("xhad.conf"),
                    "<xhad-config version=\"1.0\">" + element("common-config", common)
                            + element("local-config", element("localhost", local)) + "</xhad-config>");
        }
    }

    private static String parameters() {
        int timeout = Integer.getInteger("liveset.xapi.timeout", 5);
        boolean isXapis = timeout >= 10;
        return element("HeartbeatInterval", Math.min(3, timeout / 10 + 1))
                + element("HeartbeatTimeout", timeout)
                + element("StateFileInterval", isXapis ? Math.max(2, timeout / 20) : 1)
                + element("StateFileTimeout", timeout)
                + element("HeartbeatWatchdogTimeout", timeout)
                + element("StateFileWatchdogTimeout", timeout + (isXapis ? 15 : 2))
                + element("BootJoinTimeout", timeout + 60)
                + element("EnableJoinTimeout", timeout + 60)
                + element("XapiHealthCheckInterval", 2)
                + element("XapiHealthCheckTimeout", 120)
                + element("XapiRestartAttempts", 1)
                + element("XapiRestartTimeout", 300);
    }

    private static String element(String name, Object content) {
        return "<" + name + ">" + content + "</" + name + ">\n";
    }
}
