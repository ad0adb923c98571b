package org.example.cloud;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsServer;
import dev.liveset.LivesetException;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolOperations;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.example.cloud.mirror.MirrorServer;
import org.example.cloud.mirror.Relay;
import org.example.cloud.mirror.Tls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The example's server as a process of its own, and real members that it reaches over HTTPS and their sockets. */
@Tag("slow")
@Timeout(400)
class MirrorServerTest {
    private static final String PASSWORD = "only-for-this-test";
    private static final Path TOOLS = Path.of(System.getProperty("java.home"), "bin");
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    /** Short intervals make the test quick, and long timeouts make it tolerate a loaded machine. */
    private static final Timings TIMINGS = Timings.builder()
            .channels(Duration.ofMillis(200), Duration.ofSeconds(5))
            .watchdog(Duration.ofSeconds(10), Duration.ofSeconds(10))
            .join(Duration.ofSeconds(30), Duration.ofSeconds(30))
            .pauseBudget(Duration.ofMillis(1500))
            .build();

    @TempDir
    Path directory;

    private final List<Host> hosts = new CopyOnWriteArrayList<>();
    private final List<String> ranTwice = new CopyOnWriteArrayList<>();
    private final List<String> desired = new ArrayList<>();
    private Process server;

    /** A machine with the daemon and the relay. */
    private final class Host implements Hypervisor {
        final TestMachine machine;
        int port;
        HttpsServer relay;
        PoolClient daemon;

        Host(String name) throws IOException {
            machine = new TestMachine(name, directory);
            hosts.add(this);
        }

        void boot(String pool) throws Exception {
            Path place = Files.createDirectories(directory.resolve(pool));
            machine.member = machine.builder(place)
                    .createIfMissing(pool, TIMINGS, 10)
                    .vms(this, 4096)
                    .start();
            daemon = PoolClient.connect(place.resolve(machine.name));
            relay = Relay.start(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                    Tls.from(directory.resolve("host.p12"), PASSWORD),
                    daemon);
            port = relay.getAddress().getPort();
        }

        void stopRelay() {
            relay.stop(0);
            daemon.close();
        }

        void shutDown() {
            stopRelay();
            machine.member.close();
        }

        @Override
        public Set<VmId> running() {
            return machine.vms.stream().map(VmId::of).collect(Collectors.toSet());
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws IOException {
            synchronized (ranTwice) {
                machine.start(vm.vm().uuid());
                if (hostsOf(vm.vm().uuid()).size() > 1) {
                    ranTwice.add(vm.name() + " on " + hostsOf(vm.vm().uuid()));
                }
            }
        }

        @Override
        public void stop(VmId vm, Permit permit) {
            machine.vms.remove(vm.uuid());
        }
    }

    @AfterEach
    void end() throws InterruptedException {
        if (server != null) {
            killServer();
        }
        for (Host host : hosts) {
            host.machine.vms.clear();
            if (host.relay != null) {
                host.stopRelay();
                host.machine.member.close();
            }
        }
    }

    @Test
    void shouldKeepAnExactMirrorThroughThePoolsLife() throws Exception {
        makeCertificates();
        Host first = new Host("kvm1");
        first.boot("office");
        first.machine.member.joined().get();
        list(first);
        desire("web", "db");
        startServer();
        try (PoolClient pool = MirrorServer.connect("office", directory, PASSWORD)) {
            awaitMirroredVms();
            Host second = add("kvm2", pool);
            Host third = add("kvm3", pool);
            list(first, second, third);

            killServer();
            Files.writeString(directory.resolve("events"), "\nhalf of a batch\ncursor 1.", StandardOpenOption.APPEND);
            pool.as("alice").operations().cordon(third.machine.id).get().orThrow();
            pool.as("alice").operations().uncordon(third.machine.id).get().orThrow();
            desire("mail");
            startServer();
            awaitMirroredVms();

            assertFalse(first.machine.vms.isEmpty());
            first.machine.losePower();
            first.stopRelay();
            try (ServerSocket silent = new ServerSocket(first.port, 100, InetAddress.getLoopbackAddress())) {
                assertTrue(silent.isBound());
                awaitMirroredVms();
            }
            first.machine.regainPower();
            first.boot("office");
            pool.operations().awaitReturn(first.machine.id).get().orThrow();

            Host fourth = add("kvm4", pool);
            list(second, fourth); // The list is outdated from the next step on.
            empty(second, pool.operations());
            pool.eject(second.machine.id).get();
            second.shutDown();
            second.boot("lab");
            second.machine.member.joined().get();
            killServer();
            desire("wiki");
            startServer();
            awaitMirroredVms();

            list(second, fourth, first, third);
            update(first, third, fourth);

            awaitMirroredVms();
            awaitEqual(
                    () -> third.machine.member.journal().history().stream()
                            .map(JournalEvent::id)
                            .sorted()
                            .toList(),
                    () -> lines("events").stream()
                            .filter(line -> !line.isEmpty() && !line.startsWith("cursor "))
                            .map(line -> line.split(" ", 2)[0])
                            .sorted()
                            .toList());
            assertTrue(lines("events").stream().anyMatch(line -> line.contains(" VM_RESTARTED ")));
            assertEquals(List.of(), ranTwice);
            assertEquals(List.of(), second.machine.member.view().get().vms());
        }
        assertRefusesAStranger();
    }

    private Host add(String name, PoolClient pool) throws Exception {
        Host host = new Host(name);
        host.boot("office");
        pool.admit(host.machine.id, name, host.machine.address).get();
        host.machine.member.joined().get();
        return host;
    }

    /** The server's program leaves a file for each reboot. */
    private void update(Host... all) throws Exception {
        Path program = Files.writeString(directory.resolve("machine"), """
                #!/bin/sh
                cd "${0%/*}"
                case $1 in boot-id) cat $2.boot ;; reboot) touch $2.reboot ;; patch) echo $2 >>patched ;; esac
                """);
        assertTrue(program.toFile().setExecutable(true));
        for (Host host : all) {
            write(host.machine.name + ".boot", List.of("first"));
        }
        killServer();
        write("update", List.of("a new kernel"));
        startServer();
        for (Host host : all) {
            awaitEqual(
                    () -> List.of("true"),
                    () -> List.of("" + Files.exists(directory.resolve(host.machine.name + ".reboot"))));
            host.shutDown();
            host.boot("office");
            write(host.machine.name + ".boot", List.of("second"));
        }
        awaitEqual(() -> List.of("The update is done on kvm1, kvm3, kvm4."), () -> lines("updated"));
        assertEquals(List.of("kvm1", "kvm3", "kvm4"), lines("patched"));
    }

    private static void empty(Host host, PoolOperations pool) throws Exception {
        pool.beginMaintenance(host.machine.id, MaintenanceOptions.NONE.withAnyway(true))
                .get()
                .orThrow();
        pool.awaitMaintenance(host.machine.id).get().orThrow();
    }

    private void assertRefusesAStranger() throws Exception {
        Path other = Files.createDirectory(directory.resolve("stranger"));
        Files.copy(directory.resolve("stranger.p12"), other.resolve("server.p12"));
        Files.copy(directory.resolve("hosts"), other.resolve("hosts"));
        try (PoolClient stranger = MirrorServer.connect("office", other, PASSWORD)) {
            assertThrows(LivesetException.class, stranger::id);
        }
    }

    private List<String> hostsOf(UUID vm) {
        return hosts.stream()
                .filter(host -> host.machine.vms.contains(vm))
                .map(host -> host.machine.name)
                .toList();
    }

    private static UUID idOf(String vm) {
        return new UUID(0, vm.hashCode());
    }

    private void desire(String... vms) throws IOException {
        desired.addAll(List.of(vms));
        write(
                "desired",
                desired.stream().map(vm -> idOf(vm) + " " + vm + " 256 on").toList());
    }

    private void list(Host... listed) throws IOException {
        write(
                "hosts",
                List.of(listed).stream()
                        .map(host -> host.machine.name + " https://127.0.0.1:" + host.port + "/liveset")
                        .toList());
    }

    private void write(String name, List<String> lines) throws IOException {
        Files.move(
                Files.write(directory.resolve("draft"), lines),
                directory.resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private List<String> lines(String name) throws IOException {
        return Files.exists(directory.resolve(name)) ? Files.readAllLines(directory.resolve(name)) : List.of();
    }

    /** Waits until each desired VM runs on one machine, and the mirror names that one. */
    private void awaitMirroredVms() throws Exception {
        awaitEqual(
                () -> desired.stream()
                        .map(vm -> vm + " RUNNING " + String.join(" and ", hostsOf(idOf(vm))))
                        .sorted()
                        .toList(),
                () -> lines("vms").stream().sorted().toList());
    }

    private void awaitEqual(Callable<List<String>> truth, Callable<List<String>> mirror) throws Exception {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        while (!truth.call().equals(mirror.call())) {
            if (System.nanoTime() - endNanos > 0 || !server.isAlive()) {
                assertEquals(truth.call(), mirror.call(), String.join("\n", lines("server.log")));
            }
            LockSupport.parkNanos(100_000_000);
        }
    }

    private void startServer() throws IOException {
        ProcessBuilder process = new ProcessBuilder(
                        TOOLS.resolve("java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        MirrorServer.class.getName(),
                        "office",
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("server.log").toFile()));
        process.environment().put("KEYSTORE_PASSWORD", PASSWORD);
        server = process.start();
    }

    private void killServer() throws InterruptedException {
        server.destroyForcibly().waitFor();
    }

    /** The hosts and the server trust each other. The stranger trusts the hosts, which do not know it. */
    private void makeCertificates() throws Exception {
        KeyStore host = newKey("host");
        KeyStore management = newKey("server");
        trust(host, "host", management, "server");
        trust(management, "server", host, "host");
        trust(newKey("stranger"), "stranger", host, "host");
    }

    private KeyStore newKey(String name) throws Exception {
        Path file = directory.resolve(name + ".p12");
        List<String> command =
                new ArrayList<>(List.of(TOOLS.resolve("keytool").toString(), "-keystore", file.toString()));
        command.addAll(List.of(("-J-XX:TieredStopAtLevel=1 -genkeypair -keyalg EC -ext san=ip:127.0.0.1 -alias " + name
                        + " -dname CN=" + name + " -storepass " + PASSWORD)
                .split(" ")));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        assertEquals(0, keytool.waitFor(), () -> keytool.inputReader().lines().collect(Collectors.joining("\n")));
        return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    }

    private void trust(KeyStore own, String name, KeyStore other, String otherName) throws Exception {
        own.setCertificateEntry(otherName, other.getCertificate(otherName));
        try (OutputStream file = Files.newOutputStream(directory.resolve(name + ".p12"))) {
            own.store(file, PASSWORD.toCharArray());
        }
    }
}
