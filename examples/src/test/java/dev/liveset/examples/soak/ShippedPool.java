package dev.liveset.examples.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.admin.PackagedTool;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolView;
import dev.liveset.member.VmView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Three daemons with the unit's options, {@code balanced} timings, a key and idle VMs. The first daemon stays up. */
final class ShippedPool implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final String CONFIG = """
            pool       = Shipped
            generation = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b7b
            statefile  = statefile
            vms        = 250
            timings    = balanced
            memory     = 32 GiB
            key-file   = %1$s/key
            vm-program = %1$s/vm
            host.alpha = 00000000-0000-4000-8000-00000000000a 127.0.0.1:%2$d
            host.beta  = 00000000-0000-4000-8000-00000000000b 127.0.0.2:%2$d
            host.gamma = 00000000-0000-4000-8000-00000000000c 127.0.0.3:%2$d
            """;

    /** A VM holds a lock for as long as it runs. */
    private static final String VM = """
            #!/bin/sh
            exec 9>"../locks/$2"
            flock -n 9 || echo "$3 on $4" >>../twice
            echo "$3 on $4" >>../starts
            echo $$ >"$LIVESET_PIDFILE.new" && mv "$LIVESET_PIDFILE.new" "$LIVESET_PIDFILE"
            exec sleep infinity
            """;

    final List<SoakHost> hosts = new ArrayList<>();
    private final Path directory;

    /** @param port for the heartbeats over UDP, and for the first host's page over TCP */
    ShippedPool(Path directory, int port) throws IOException {
        this.directory = directory;
        Files.createDirectory(directory.resolve("locks"));
        Files.setPosixFilePermissions(write("vm", VM), PosixFilePermissions.fromString("rwx------"));
        write("key", "5e".repeat(32) + "\n");
        for (String name : List.of("alpha", "beta", "gamma")) {
            String page = hosts.isEmpty() ? "page = " + port + "\n" : "";
            hosts.add(new SoakHost(write(name + ".conf", CONFIG.formatted(directory, port) + page), name));
        }
    }

    private Path write(String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    SoakHost first() {
        return hosts.get(0);
    }

    PoolClient client() {
        return PoolClient.connect(first().directory);
    }

    /** Forms the pool, and turns HA on. */
    void start() throws Exception {
        Path said = directory.resolve("format.log");
        Process format = SoakHost.liveset(
                        "format", "--pool", directory.resolve("alpha.conf").toString())
                .redirectOutput(said.toFile())
                .start();
        assertEquals(0, format.waitFor(), Files.readString(said));
        for (SoakHost host : hosts) {
            host.startDaemon(PackagedTool.asInTheUnit());
        }
        while (!first().ask("status").text().contains("3 of 3 hosts online")) {
            pause();
        }
        try (PoolClient client = client()) {
            client.operations().enableHa(true).get().orThrow();
        }
    }

    static boolean runsAll(PoolView view) {
        return view.vms().stream().allMatch(vm -> vm.state() == VmView.State.RUNNING);
    }

    /** Each start of a VM so far, as the VMs themselves have recorded it. */
    List<String> starts() throws IOException {
        return Files.readAllLines(directory.resolve("starts"));
    }

    void await(String what, Predicate<PoolView> condition) throws Exception {
        Instant limit = Instant.now().plus(PATIENCE);
        try (PoolClient client = client()) {
            while (!condition.test(client.view().get())) {
                assertTrue(
                        Instant.now().isBefore(limit),
                        () -> "not so: " + what + "\n" + first().ask("status").text());
                pause();
            }
        }
    }

    /** Watches for two seconds that no daemon ends and no VM runs twice. */
    void pause() throws Exception {
        assertFalse(first().daemon().waitFor(2, TimeUnit.SECONDS), "the daemon that stays up has ended");
        for (SoakHost host : hosts) {
            assertTrue(host.daemon() == null || host.daemon().isAlive(), host + " was reset; see " + directory);
        }
        assertFalse(Files.exists(directory.resolve("twice")), "a VM ran twice; see the file 'twice' in " + directory);
    }

    @Override
    public void close() throws IOException {
        for (SoakHost host : hosts) {
            host.powerOff();
        }
    }
}
