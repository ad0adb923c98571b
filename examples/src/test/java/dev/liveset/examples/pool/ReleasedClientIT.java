package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Member;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.member.ViewWatch;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSpec;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client and a host of different releases. The nested classes use only released calls, and run with either library. */
@Timeout(120)
@Tag("slow")
@EnabledIfSystemProperty(
        named = UpgradeIT.RELEASED_JAR,
        matches = ".+",
        disabledReason = "needs the last release: -Dliveset.released.jar=$(.ci/released-jar)")
class ReleasedClientIT {
    @TempDir
    Path directory;

    private final List<AutoCloseable> hosts = new ArrayList<>();
    private URLClassLoader released;

    /** A pool of one host, which answers requests. */
    public static final class Host implements UnaryOperator<String>, Hypervisor, AutoCloseable {
        private final Set<VmId> running = ConcurrentHashMap.newKeySet();
        private final Member member;

        public Host(Path directory, String pool) throws IOException {
            InetSocketAddress address;
            try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
                address = (InetSocketAddress) free.getLocalSocketAddress();
            }
            member = Member.builder()
                    .statefile(directory.resolve("statefile").toString())
                    .createIfMissing(pool, TimingPresets.from(Duration.ofSeconds(6)), 10)
                    .self(UUID.randomUUID(), "h1", address)
                    .directory(directory.resolve("h1"))
                    .shadow()
                    .vms(this, 4096)
                    .join()
                    .join();
        }

        @Override
        public String apply(String request) {
            return member.answer(request).join();
        }

        @Override
        public Set<VmId> running() {
            return Set.copyOf(running);
        }

        @Override
        public void start(VmRecord vm, Permit permit) {
            running.add(vm.vm());
        }

        @Override
        public void stop(VmId vm, Permit permit) {
            running.remove(vm);
        }

        @Override
        public void close() {
            running.clear();
            member.close();
        }
    }

    /** Steers a VM through a client with so many ways to the host, and returns what it has seen. */
    public static final class Story implements BiFunction<UnaryOperator<String>, Integer, String> {
        @Override
        public String apply(UnaryOperator<String> host, Integer ways) {
            PoolClient.Transport transport = host::apply;
            try (PoolClient pool = PoolClient.overAny(Collections.nCopies(ways, transport))) {
                CompletableFuture<JournalEvent> started = new CompletableFuture<>();
                pool.journal().addListener(event -> {
                    if (event.type() == JournalEvent.Type.VM_STARTED) {
                        started.complete(event);
                    }
                });
                UUID vm = UUID.randomUUID();
                PoolOperations operations = pool.operations();
                operations
                        .protect(VmSpec.builder(vm, "db").memoryMib(64).build())
                        .join()
                        .orThrow();
                operations.start(vm).done().join().orThrow();
                operations.awaitReturn(pool.id()).join().orThrow();
                JournalEvent event = started.join();
                PoolView view = pool.view().join();
                return List.of(
                                view.name(),
                                view.vms(),
                                view.hosts().get(0).unmovableVms().size(),
                                pool.fate(pool.id()).kind(),
                                pool.journal().history().contains(event),
                                pool.journal().history(vm).contains(event),
                                pool.journal().after(0).contains(event),
                                pool.journal().openProblems().stream()
                                        .noneMatch(problem -> problem.message().isEmpty()))
                        .toString();
            }
        }
    }

    @BeforeEach
    void loadTheRelease() throws IOException {
        URL jar = Path.of(System.getProperty(UpgradeIT.RELEASED_JAR)).toUri().toURL();
        URL tests = Host.class.getProtectionDomain().getCodeSource().getLocation();
        released = new URLClassLoader(new URL[] {jar, tests}, ClassLoader.getPlatformClassLoader());
    }

    @AfterEach
    void endTheHosts() throws Exception {
        for (AutoCloseable host : hosts) {
            host.close();
        }
        released.close();
    }

    private Class<?> load(Class<?> type, boolean isReleased) throws ClassNotFoundException {
        assertNotEquals(Member.class, released.loadClass(Member.class.getName()));
        return isReleased ? released.loadClass(type.getName()) : type;
    }

    @SuppressWarnings("unchecked")
    private UnaryOperator<String> host(String pool, boolean isReleased) throws Exception {
        Object host = load(Host.class, isReleased)
                .getConstructor(Path.class, String.class)
                .newInstance(Files.createDirectory(directory.resolve(pool)), pool);
        hosts.add((AutoCloseable) host);
        return (UnaryOperator<String>) host;
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "true, 2", "false, 1", "false, 2"})
    @SuppressWarnings("unchecked")
    void shouldSteerAHostOfTheOtherRelease(boolean isClientReleased, int ways) throws Exception {
        var story = (BiFunction<UnaryOperator<String>, Integer, String>)
                load(Story.class, isClientReleased).getConstructor().newInstance();

        assertEquals(
                "[office, [db RUNNING on h1], 1, ALIVE, true, true, true, true]",
                story.apply(host("office", !isClientReleased), ways));
    }

    @Test
    void shouldWatchAReleasedHostOfTheNamedPool() throws Exception {
        Map<String, PoolClient.Transport> transports = new LinkedHashMap<>();
        transports.put("retired", host("lab", true)::apply);
        transports.put("kept", host("office", true)::apply);
        BlockingQueue<PoolView> views = new LinkedBlockingQueue<>();
        try (PoolClient pool = PoolClient.builder()
                        .pool("office")
                        .hosts(() -> transports)
                        .build();
                ViewWatch watch = pool.watch(Duration.ofDays(1), (before, after) -> views.add(after))) {
            assertEquals("office", watch.synced().get().name());
            UUID vm = UUID.randomUUID();
            assertEquals(
                    CommandResult.OK,
                    pool.operations().add(vm, "db", 64, Map.of()).get());
            while (views.take().vm(vm).isEmpty()) {
                assertTrue(watch.latest().isPresent());
            }
        }
    }
}
