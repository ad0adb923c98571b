package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostConfig;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.agent.step.Event;
import dev.liveset.daemon.config.HostFile;
import dev.liveset.daemon.config.KeyOption;
import dev.liveset.member.HostView;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Member;
import dev.liveset.member.PoolView;
import dev.liveset.member.VmView;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.sim.replay.Recording;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What any release has stored opens whole. Each archive has the files of a pool that the daemons of one release have run
 * and switched off, as {@code .ci/store-pool} made them. Never regenerate one.
 */
@Tag("slow")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StoredPoolsTest {
    private static final Path ARCHIVES = Path.of("src/test/resources/dev/liveset/examples/pool/stored");

    private final Map<String, List<Member>> members = new HashMap<>();
    private final Map<String, List<Recording>> recordings = new HashMap<>();
    private Path root;

    static List<String> releases() throws IOException {
        try (Stream<Path> files = Files.list(ARCHIVES)) {
            return files.map(file -> file.getFileName().toString().replace(".zip", ""))
                    .sorted()
                    .toList();
        }
    }

    /** All pools start at once, because each mostly waits. */
    @BeforeAll
    void startEachPool(@TempDir Path directory) throws IOException {
        root = directory;
        for (String release : releases()) {
            Path files = unpack(release);
            PoolConfig pool = HostFile.pool(files.resolve("pool.conf")).pool();
            members.put(release, new ArrayList<>());
            recordings.put(release, new ArrayList<>());
            for (HostConfig host : pool.hosts()) {
                for (Path file : Recording.in(files.resolve(host.name()))) {
                    recordings.get(release).add(Recording.read(file));
                }
                members.get(release).add(start(files, pool, host));
            }
        }
    }

    private Path unpack(String release) throws IOException {
        Path files = root.resolve(release);
        try (FileSystem archive = FileSystems.newFileSystem(ARCHIVES.resolve(release + ".zip"));
                Stream<Path> entries = Files.walk(archive.getPath("/"))) {
            for (Path entry : entries.toList()) {
                Files.copy(entry, Path.of(files + entry.toString()));
            }
        }
        Files.setPosixFilePermissions(files.resolve("key"), PosixFilePermissions.fromString("rw-------"));
        return files;
    }

    private static Member start(Path files, PoolConfig pool, HostConfig host) {
        return Member.builder()
                .pool(pool)
                .statefile(files.resolve("statefile").toString())
                .keys(KeyOption.given(files.resolve("key")))
                .self(host.id().uuid(), host.name(), host.addresses().get(0))
                .directory(files.resolve(host.name()))
                .shadow()
                .vms(new Guests(), 4096)
                .start();
    }

    @AfterAll
    void stopEachPool() {
        members.values().stream().flatMap(List::stream).parallel().forEach(Member::close);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shouldStartWithItsVmsSettingsAndHistory(String release) throws Exception {
        members.get(release).forEach(member -> member.joined().join());
        Member alpha = members.get(release).get(0);

        alpha.operations().poolOn().join().orThrow();
        PoolView view = alpha.view().join();
        VmView web = view.vm("web").orElseThrow();
        assertEquals("Stored true 1", view.name() + " " + view.haEnabled() + " " + view.failuresToTolerate());
        assertEquals(
                List.of("64 RESTART 2 PT1S", "128 BEST_EFFORT 0 PT0S"),
                List.of(facts(web), facts(view.vm("db").orElseThrow())));
        // Release 0.1.0 kept no history, and only its daemon knew which VMs to start again.
        if (!release.equals("0.1.0")) {
            assertTrue(web.shouldRun());
            List<JournalEvent> history = alpha.journal().history(web.id());
            Instant then = recordings.get(release).get(0).began();
            assertEquals(0, Duration.between(then, history.get(0).time()).toMinutes(), history::toString);
        }
        alpha.operations().start(web.id()).done().join().orThrow();
        alpha.operations().stop(web.id()).done().join().orThrow();

        alpha.operations().remove(web.id()).join().orThrow();
        alpha.operations()
                .restore(Files.readAllLines(root.resolve(release).resolve("export.txt")))
                .join()
                .orThrow();
        assertEquals(facts(web), facts(alpha.view().join().vm("web").orElseThrow()));
    }

    /** Releases have had labels since 0.9.0. */
    @Test
    void shouldKeepItsLabelsAndResources() {
        Member alpha = members.get("0.9.0").get(0).joined().join();

        PoolView view = alpha.view().join();

        HostView beta = view.host("beta").orElseThrow();
        assertEquals(List.of(Map.of("zone", "a"), Map.of("cpus", 8L)), List.of(beta.labels(), beta.resources()));
        VmView web = view.vm("web").orElseThrow();
        assertEquals(List.of(Map.of("tenant", "acme"), Map.of("cpus", 2L)), List.of(web.labels(), web.resources()));
    }

    private static String facts(VmView vm) {
        return vm.memoryMib() + " " + vm.protection() + " " + vm.group() + " " + vm.startDelay();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shouldReadItsRecordings(String release) {
        List<Event> events = new ArrayList<>();
        for (Recording recording : recordings.get(release)) {
            assertTrue(recording.release().startsWith(release), recording::release);
            recording.replay((at, event, effects) -> events.add(event));
        }
        assertEquals(
                1, events.stream().filter(Event.VmStarted.class::isInstance).count());
    }

    private static final class Guests implements Hypervisor {
        private final Set<VmId> running = ConcurrentHashMap.newKeySet();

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
    }
}
