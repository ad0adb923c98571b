package org.example.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs two hosts from the executable jar, in which Liveset and JNA are nested jars. */
@Tag("slow")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
class VmServiceIT {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(120);

    @TempDir
    Path directory;

    /** The arguments of {@code java} that name the service. */
    List<String> program = List.of("-jar", "target/vm-service.jar");

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Host> hosts = new ArrayList<>();
    private final List<ProcessHandle> started = new ArrayList<>();

    @AfterEach
    void endProcesses() {
        for (Host host : hosts) {
            started.add(host.process.toHandle());
            host.process.descendants().forEach(started::add);
        }
        started.forEach(ProcessHandle::destroyForcibly);
        hosts.forEach(host -> host.process.onExit().join());
    }

    @Test
    void shouldRestartTheVmOfACrashedServiceAfterItsKeeperHasKilledTheVm() throws Exception {
        List<String> both = List.of(freeAddress(), freeAddress());
        Host first = new Host("a", both.get(0), both);
        Host second = new Host("b", both.get(1), both);
        await(
                "both hosts have joined",
                () -> first.pool().contains("\"master\":\"") && second.pool().contains("\"master\":\""));

        UUID vm = UUID.randomUUID();
        second.put("/vms/" + vm + "?name=db1&host=" + second.id);
        assertTrue(second.runs(vm));
        try (Stream<Path> files = Files.list(second.temporary)) {
            assertEquals(
                    List.of(),
                    files.filter(file -> file.toString().endsWith(".jar")).toList(),
                    "the keeper's jar is removed once the keeper runs");
        }

        second.process.descendants().forEach(started::add);
        second.process.destroyForcibly();
        await("the VM has restarted", () -> first.runs(vm));
        assertFalse(second.runs(vm), "the keeper has killed the old VM");
        await(
                "the crashed host is reported as fenced",
                () -> first.send("GET", "/hosts/" + second.id + "/fate").body().contains("FENCED"));
        String health = first.send("GET", "/actuator/health/pool").body();
        assertTrue(health.contains("\"UP\"") && health.contains("HOST_FAILED"), health);
        String restarts = "/actuator/metrics/liveset.events?tag=type:vm_restarted";
        await("the restart is counted", () -> first.send("GET", restarts).body().contains("\"value\":1.0"));
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        long limit = System.nanoTime() + PATIENCE_NANOS;
        while (!condition.call()) {
            if (System.nanoTime() - limit > 0) {
                throw new AssertionError("Not true in time: " + what + logs());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }

    private static String freeAddress() throws IOException {
        try (DatagramSocket udp = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + udp.getLocalPort();
        }
    }

    private String logs() throws IOException {
        StringBuilder logs = new StringBuilder();
        for (Host host : hosts) {
            logs.append('\n').append(Files.readString(host.log));
        }
        return logs.toString();
    }

    private final class Host {
        final UUID id;
        final String self;
        final int httpPort;
        final Path temporary;
        final Path log;
        final Process process;

        Host(String name, String self, List<String> all) throws IOException {
            this.self = self;
            id = UUID.nameUUIDFromBytes(self.getBytes(StandardCharsets.UTF_8));
            try (ServerSocket tcp = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                httpPort = tcp.getLocalPort();
            }
            temporary = Files.createDirectory(directory.resolve(name + "-tmp"));
            log = directory.resolve(name + ".log");
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-Djava.io.tmpdir=" + temporary));
            command.addAll(program);
            command.addAll(List.of(
                    "--server.port=" + httpPort,
                    "--ha.statefile=" + directory.resolve("statefile"),
                    "--ha.directory=" + directory.resolve(name),
                    "--ha.hosts=" + String.join(",", all),
                    "--ha.self=" + self));
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            hosts.add(this);
        }

        /** Returns an empty string until the service listens. */
        String pool() throws Exception {
            assertTrue(process.isAlive(), logs());
            try {
                return send("GET", "/pool").body();
            } catch (IOException e) {
                return "";
            }
        }

        void put(String path) throws Exception {
            HttpResponse<String> response = send("PUT", path);
            assertEquals(200, response.statusCode(), response.body() + logs());
        }

        HttpResponse<String> send(String method, String path) throws Exception {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path))
                    .method(method, HttpRequest.BodyPublishers.noBody())
                    .build();
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        }

        boolean runs(UUID vm) {
            String label = "vm-service:" + self + ":" + vm;
            return ProcessHandle.allProcesses()
                    .anyMatch(other -> other.info().commandLine().orElse("").endsWith(label));
        }
    }
}
