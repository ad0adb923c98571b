package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.observer.Fate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members and clients are real processes that stay away. {@code -Dliveset.away=300} makes that five minutes. */
@Tag("release")
@EnabledOnOs(OS.LINUX)
class AbsentProcessesTest {
    private static final int AWAY_SECONDS = Integer.getInteger("liveset.away", 9);

    @TempDir
    Path root;

    private final List<Host> hosts = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();
    private boolean ownScheduler;

    private final class Host {
        final MachineProcess machine;
        final InetSocketAddress address = TestMachine.freeAddress();
        final PoolClient pool;
        final UUID vm = UUID.randomUUID();
        Process member;
        Process client;
        boolean hasPower = true;

        Host(String name) throws IOException {
            machine = new MachineProcess(root, name);
            pool = PoolClient.connect(machine.directory);
            Files.createFile(machine.directory.resolve("seen"));
        }

        Process start(Class<?> main) throws IOException {
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx96m",
                            "-XX:+UseSerialGC",
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            main.getName(),
                            root.toString(),
                            machine.name,
                            String.valueOf(address.getPort()),
                            String.valueOf(ownScheduler),
                            String.valueOf(AWAY_SECONDS < 60))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                    .start();
            processes.add(process);
            return process;
        }

        Path log() {
            return machine.directory.resolve("log");
        }

        boolean isProtected() {
            return pool.protectedIncarnation().isPresent();
        }

        boolean hasSeenAllEvents() throws IOException {
            return pool.journal().after(0).stream()
                    .map(event -> String.valueOf(event.position()))
                    .toList()
                    .equals(Files.readAllLines(machine.directory.resolve("seen")));
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        for (Host host : hosts) {
            host.pool.close();
            System.out.println(Files.readString(host.log()));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseNothingWhileMembersOrClientsAreAway(boolean hasOwnScheduler) throws Exception {
        ownScheduler = hasOwnScheduler;
        begin();
        suspendAllMembers();
        try (PoolClient any = PoolClient.overAny(List.of(transport(2), transport(0), transport(1)))) {
            List<String> mirror = new CopyOnWriteArrayList<>();
            any.journal().addListener(event -> mirror.add(event.id()), Runnable::run, 0);
            until(() -> isMirrored(mirror));
            assertEquals(hosts.get(2).machine.id, any.id());

            cutPowerWhileClientsAreAway();

            any.operations().enableHa(false).get().orThrow();
            assertEquals(hosts.get(0).machine.id, any.id());
            assertFalse(any.restartRisks(any.id()).get().isEmpty());
            until(() -> isMirrored(mirror));
        }
    }

    private PoolClient.Transport transport(int host) {
        return request -> hosts.get(host).pool.answer(request).get();
    }

    /** Hosts learn of events in different orders. */
    private boolean isMirrored(List<String> ids) {
        return hosts.get(0).pool.journal().after(0).stream()
                .map(JournalEvent::id)
                .sorted()
                .toList()
                .equals(ids.stream().sorted().toList());
    }

    private void begin() throws Exception {
        for (String name : List.of("h1", "h2", "h3")) {
            Host host = new Host(name);
            if (!hosts.isEmpty()) {
                hosts.get(0).pool.admit(host.machine.id, name, host.address).get();
            }
            hosts.add(host);
            host.member = host.start(MachineProcess.class);
            until(() -> host.pool.fate(host.machine.id).kind() == Fate.Kind.ALIVE);
        }
        PoolOperations operations = hosts.get(0).pool.operations();
        operations.enableHa(true).get().orThrow();
        for (Host host : hosts) {
            until(host::isProtected);
            if (ownScheduler) {
                host.machine.note("+" + host.vm);
            } else {
                operations
                        .add(host.vm, host.machine.name + "-vm", 64, Map.of())
                        .get()
                        .orThrow();
                operations.start(host.vm, host.machine.id).done().get().orThrow();
            }
            host.client = host.start(MachineProcess.Client.class);
        }
    }

    private void suspendAllMembers() throws Exception {
        for (Host host : hosts) {
            host.member.getOutputStream().close();
        }
        until(() -> hosts.stream().noneMatch(host -> host.member.isAlive()));
        stayAway(System.nanoTime());
        for (Host host : hosts) {
            host.member = host.start(MachineProcess.class);
        }
        for (Host host : hosts) {
            until(host::isProtected);
            until(host::hasSeenAllEvents);
            assertEquals(List.of("+" + host.vm), host.machine.history());
        }
    }

    private void cutPowerWhileClientsAreAway() throws Exception {
        Host frozen = hosts.get(0);
        Host killed = hosts.get(1);
        Host lost = hosts.get(2);
        long begun = System.nanoTime();
        signal("STOP", frozen.client);
        killed.client.destroyForcibly().waitFor();
        signal("STOP", lost.client);

        long incarnation = lost.pool.protectedIncarnation().orElseThrow();
        lost.hasPower = false;
        lost.member.destroyForcibly().waitFor();
        until(() -> frozen.pool.fate(lost.machine.id, incarnation).isFenced());
        until(() -> ownScheduler
                || frozen.machine.running().size() + killed.machine.running().size() == 3);
        stayAway(begun);

        signal("CONT", frozen.client);
        killed.client = killed.start(MachineProcess.Client.class);
        for (Host host : List.of(frozen, killed)) {
            until(() -> host.pool.journal().history(lost.machine.id).stream()
                    .anyMatch(event -> event.type() == JournalEvent.Type.HOST_FAILED));
            until(host::hasSeenAllEvents);
            assertTrue(host.pool.journal().after(0).stream().noneMatch(event -> event.type() == JournalEvent.Type.GAP));
            assertFalse(host.machine.history().contains("-" + host.vm));
        }
    }

    private static void signal(String name, Process process) throws Exception {
        assertEquals(
                0,
                new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                        .start()
                        .waitFor());
    }

    private void stayAway(long begunNanos) throws Exception {
        until(() -> System.nanoTime() - begunNanos > TimeUnit.SECONDS.toNanos(AWAY_SECONDS));
    }

    /** Fails if a watchdog would have reset its machine meanwhile. */
    private void until(Callable<Boolean> condition) throws Exception {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(AWAY_SECONDS + 120L);
        do {
            for (Host host : hosts) {
                assertFalse(host.hasPower && host.machine.isOverdue(), host.machine.name + " was reset");
            }
            assertTrue(System.nanoTime() - limit < 0, "the condition did not come true");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        } while (!condition.call());
    }
}
