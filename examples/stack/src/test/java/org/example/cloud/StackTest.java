package org.example.cloud;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.observer.Fate;
import dev.liveset.observer.PoolObserver;
import dev.liveset.observer.udp.UdpPoolObserver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.example.cloud.api.AgentConnection;
import org.example.cloud.server.ManagementServer;
import org.example.cloud.server.Placement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class StackTest {
    private static final byte[] KEY = "the key of this cluster".getBytes(StandardCharsets.UTF_8);
    private static final List<UUID> VMS = List.of(new UUID(0, 1), new UUID(0, 2));

    @TempDir
    Path directory;

    private final Map<UUID, Placement> database = new HashMap<>();
    private TestMachine first;
    private TestMachine second;
    private boolean reachesFirst = true;

    @Test
    @Tag("slow")
    void shouldMoveAVmOnlyWhenItsHostIsFenced() throws Exception {
        first = new TestMachine("kvm1", directory);
        second = new TestMachine("kvm2", directory);
        first.boot(KEY);
        first.member.joined().get();
        // The server knows only the first host, which is the one that will fail.
        try (PoolObserver pool = UdpPoolObserver.open("Cluster1", List.of(first.address), List.of(KEY))) {
            first.member.admit(second.id, second.name, second.address).get();
            second.boot(KEY);
            until(() -> isAlive(pool, first) && isAlive(pool, second));
            scheduleUntil(pool, () -> first.vms.size() == 1 && second.vms.size() == 1);
            UUID vm = first.vms.iterator().next();
            long incarnation = first.member.fate(first.id).incarnation();
            CompletableFuture<Fate> fenced = pool.whenFenced(first.id, incarnation);

            first.restartAgent();
            reachesFirst = false;
            schedule(pool);
            assertEquals(Set.of(vm), first.vms);

            first.losePower();
            scheduleUntil(pool, () -> second.vms.size() == 2);
            assertEquals(incarnation, fenced.get().incarnation());

            first.regainPower();
            first.boot(KEY);
            until(() -> isAlive(pool, first));
            until(() -> pool.fate(first.id, incarnation).isFenced());
            assertThrows(IOException.class, () -> first.agent.start(vm, incarnation), "a delayed command");
            reachesFirst = true;
            schedule(pool);
            assertEquals(Set.of(), first.vms);
        } finally {
            for (TestMachine machine : List.of(first, second)) {
                machine.vms.clear();
                machine.agent.close();
                machine.member.close();
            }
            awaitTheFiles();
        }
    }

    @Test
    void shouldCompileTheServerForJava11WithOnlyTheObserver() throws Exception {
        Path observer = Path.of(
                Fate.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        List<String> arguments = new ArrayList<>(
                List.of("--release", "11", "-proc:none", "-cp", observer.toString(), "-d", directory.toString()));
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            files.map(Path::toString)
                    .filter(file -> file.matches(".*/(server|api)/.*\\.java"))
                    .forEach(arguments::add);
        }
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)));
    }

    /** Each round is run by a new server, as after a restart. Fails if a VM runs twice afterwards. */
    private void schedule(PoolObserver pool) {
        new ManagementServer(pool, database, this::connection).keepRunning(VMS);
        assertTrue(first.vms.stream().noneMatch(second.vms::contains), "a VM runs twice");
    }

    private void scheduleUntil(PoolObserver pool, BooleanSupplier holds) throws Exception {
        until(() -> {
            schedule(pool);
            return holds.getAsBoolean();
        });
    }

    private AgentConnection connection(UUID host) {
        if (host.equals(second.id)) {
            return second.agent;
        }
        return reachesFirst
                ? first.agent
                : (vm, incarnation) -> {
                    throw new IOException("The agent does not answer.");
                };
    }

    private static boolean isAlive(PoolObserver pool, TestMachine machine) {
        return pool.fate(machine.id).kind() == Fate.Kind.ALIVE;
    }

    private static void until(BooleanSupplier holds) throws Exception {
        while (!holds.getAsBoolean()) {
            new CompletableFuture<Void>()
                    .completeOnTimeout(null, 100, TimeUnit.MILLISECONDS)
                    .get();
        }
    }

    /** The last verdicts are written after a host has ended. */
    private static void awaitTheFiles() throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("liveset-verdicts-")) {
                thread.join(10_000);
            }
        }
    }
}
