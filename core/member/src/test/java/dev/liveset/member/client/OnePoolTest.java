package dev.liveset.member.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.Reason;
import dev.liveset.TimingPresets;
import dev.liveset.codec.FormatGuard;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.member.ConnectionState;
import dev.liveset.member.Journal;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Member;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolClient;
import dev.liveset.member.Problem;
import dev.liveset.member.TestMachine;
import dev.liveset.recovery.CommandResult;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client whose hosts change, and some of which belong to other pools. Each pool is one real member. */
@Tag("slow")
@Timeout(90)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OnePoolTest {
    private static final PoolClient.Transport AWAY = request -> {
        throw new IOException("connection refused");
    };

    private Member office;
    private Member lab;

    /** Has the name of {@link #office}, as that would after its statefile was formatted again. */
    private Member namesake;

    @BeforeAll
    @SuppressWarnings("deprecation")
    void start(@TempDir Path root) throws IOException {
        List<CompletableFuture<Member>> members = new ArrayList<>();
        for (String name : List.of("office", "lab", "office")) {
            Path directory = Files.createDirectory(root.resolve("pool" + members.size()));
            Member.Builder machine = new TestMachine(directory, "h", new UUID(1, members.size())).builder();
            members.add((members.isEmpty()
                            ? machine.createIfMissingWithHa(name, TestMachine.TIMINGS, 20)
                            : machine.createIfMissing(name, TestMachine.TIMINGS, 20))
                    .join());
        }
        office = members.get(0).join();
        lab = members.get(1).join();
        namesake = members.get(2).join();
    }

    @AfterAll
    void stop() {
        List.of(office, lab, namesake).forEach(Member::close);
    }

    private static PoolClient.Transport to(Member member) {
        return request -> member.answer(request).get();
    }

    private static PoolClient.Transport toNameless(Member member) {
        return request -> member.answer(request).get().replaceFirst("(?m)^identity\t.*\n", "");
    }

    private static CommandResult add(Pool pool, UUID vm) {
        return pool.operations().add(vm, "vm-" + vm, 1, Map.of()).join();
    }

    @Test
    void shouldMakeTheSamePoolInEachForm() {
        for (Member member : List.of(office, lab)) {
            assertTrue(member.view().join().haEnabled());
            assertTrue(member.operations()
                    .export()
                    .join()
                    .lines()
                    .toList()
                    .containsAll(List.of("pool admission-control=yes", "pool return-vms=yes")));
        }
    }

    @Test
    void shouldTakeThePolicyThatTheDiskAsksFor(@TempDir Path root) throws IOException {
        Path file = Files.write(root.resolve("disk"), new byte[2 << 20]);
        try (Member member = new TestMachine(root, "h", new UUID(2, 1))
                .builder()
                .statefile("ceph")
                .keys(PoolKeys.random())
                .statefiles(place -> new StallingDisk(FileStatefileVdi.open(file)))
                .createIfMissing("new", TimingPresets.from(Duration.ofSeconds(3)), 1)
                .join()
                .join()) {
            assertEquals(PoolConfig.Policy.MAJORITY, member.config().policy());
        }
        assertEquals(PoolConfig.Policy.XENSERVER, lab.config().policy());
    }

    private record StallingDisk(StatefileVdi disk) implements StatefileVdi, FormatGuard {
        @Override
        public PoolConfig.Policy policy() {
            return PoolConfig.Policy.MAJORITY;
        }

        @Override
        public void requireFormattable(long bytes) {}

        @Override
        public long sizeBytes() throws IOException {
            return disk.sizeBytes();
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            disk.read(offset, into);
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            disk.write(offset, from);
        }

        @Override
        public void close() throws IOException {
            disk.close();
        }
    }

    private static boolean warnsOfHa(Member member) {
        return member.view().join().problems().stream().anyMatch(problem -> problem.code() == Problem.Code.HA_NEVER_ON);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWarnOfProtectedVmsUntilAnOperatorHasDecidedOnHa(boolean isTurnedOn, @TempDir Path root)
            throws IOException {
        TestMachine machine = new TestMachine(root, "h", new UUID(2, 2));
        PoolConfig pool = TestMachine.format(root, List.of(machine), TestMachine.TIMINGS, 20);
        try (StatefileVdi disk = FileStatefileVdi.open(root.resolve("statefile"))) {
            boolean isRebuilt = true;
            StatefileFormat.formatNew(disk, pool, 20, PoolKeys.none(), false, isRebuilt);
        }
        try (Member member = machine.builder().pool(pool).join().join()) {
            member.operations()
                    .add(UUID.randomUUID(), "scratch", 1, Map.of("protection", "none"))
                    .join()
                    .orThrow();
            assertFalse(warnsOfHa(member));
            add(member, UUID.randomUUID()).orThrow();
            assertTrue(warnsOfHa(member));

            member.operations().enableHa(isTurnedOn).join().orThrow();
            assertFalse(warnsOfHa(member));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotFollowItsOnlyHostIntoAnotherPool(boolean hasSameName) {
        Member other = hasSameName ? namesake : lab;
        AtomicReference<Member> installed = new AtomicReference<>(office);
        UUID vm = UUID.randomUUID();
        try (PoolClient pool = PoolClient.over(request -> to(installed.get()).exchange(request))) {
            assertEquals(office.id(), pool.id());

            installed.set(other);
            CommandResult refused = add(pool, vm);
            assertEquals(CommandResult.Status.REFUSED, refused.status());
            assertEquals(Reason.UNREACHABLE, refused.reason());
            assertTrue(refused.sentence().contains(hasSameName ? "formatted again" : "'lab'"), refused::sentence);
            assertThrows(CompletionException.class, pool.view()::join);
            assertThrows(LivesetException.class, pool.journal()::history);
            assertThrows(LivesetException.class, () -> pool.journal().after(0));
            assertEquals(ConnectionState.UNREACHABLE, pool.connectionState());
            assertTrue(other.view().join().vm(vm).isEmpty());

            installed.set(office);
            add(pool, vm).orThrow();
        }
    }

    @Test
    void shouldSkipARetiredMachineWhileItsOwnHostIsAway() {
        PoolClient.Transport sound = to(office);
        AtomicReference<PoolClient.Transport> kept = new AtomicReference<>(sound);
        try (PoolClient pool = PoolClient.overAny(List.of(request -> kept.get().exchange(request), to(lab)))) {
            assertEquals(office.id(), pool.id());

            kept.set(AWAY);
            CommandResult refused = add(pool, UUID.randomUUID());
            assertEquals(CommandResult.Status.REFUSED, refused.status());
            assertTrue(refused.sentence().contains("'lab'"), refused::sentence);

            kept.set(sound);
            assertEquals("office", pool.view().join().name());
        }
    }

    @Test
    void shouldFindTheNamedPoolInAnOutdatedList() {
        Map<String, PoolClient.Transport> hosts = new LinkedHashMap<>();
        hosts.put("retired", to(lab));
        hosts.put("kept", to(office));
        try (PoolClient pool =
                PoolClient.builder().pool("office").hosts(() -> hosts).build()) {
            assertEquals(office.id(), pool.id());
        }
    }

    @Test
    void shouldRefuseTheCursorOfAnotherPool() {
        String cursor = namesake.journal().cursor();
        List<JournalEvent> events = new CopyOnWriteArrayList<>();
        Journal.BatchListener listener = (batch, next) -> events.addAll(batch);
        AtomicReference<PoolClient.Transport> host = new AtomicReference<>(AWAY);
        try (PoolClient pool =
                PoolClient.builder().hosts(() -> Map.of("h", host.get())).build()) {
            Journal.Subscription unchecked = pool.journal().follow(cursor, listener);
            host.set(to(office));

            assertThrows(IllegalArgumentException.class, () -> pool.journal().follow(cursor, listener));
            assertThrows(IllegalArgumentException.class, () -> office.journal().follow(cursor, listener));
            while (!unchecked.problem().orElse("").contains("another pool") && !Thread.interrupted()) {
                LockSupport.parkNanos(50_000_000);
            }
            assertTrue(unchecked.problem().orElseThrow().contains("another pool"));
            assertEquals(List.of(), events);
        }
    }

    @Test
    void shouldSkipAHostThatDoesNotNameItsPool() {
        Map<String, PoolClient.Transport> hosts = new LinkedHashMap<>(Map.of("nameless", toNameless(office)));
        UUID vm = UUID.randomUUID();
        try (PoolClient pool = PoolClient.builder().hosts(() -> hosts).build()) {
            CommandResult refused = add(pool, vm);
            assertEquals(CommandResult.Status.REFUSED, refused.status());
            assertTrue(refused.sentence().contains("does not name its pool"), refused::sentence);
            assertTrue(office.view().join().vm(vm).isEmpty());

            hosts.put("sound", to(office));
            add(pool, vm).orThrow();
        }
    }

    @Test
    void shouldGetTheResultFromAHostThatHasLeftTheList() {
        AtomicReference<Supplier<Map<String, PoolClient.Transport>>> inventory = new AtomicReference<>();
        PoolClient.Transport leaving = request -> {
            if (request.contains("vm add")) {
                inventory.set(Map::of);
            }
            return to(office).exchange(request);
        };
        inventory.set(() -> Map.of("leaving", leaving));
        try (PoolClient pool =
                PoolClient.builder().hosts(() -> inventory.get().get()).build()) {
            add(pool, UUID.randomUUID()).orThrow();
            assertEquals(
                    CommandResult.Status.REFUSED, add(pool, UUID.randomUUID()).status());

            inventory.set(
                    () -> Map.of("added", request -> office.answer(request).get()));
            assertEquals(office.id(), pool.id());
            inventory.set(() -> {
                throw new IllegalStateException("the database is down");
            });
            assertEquals(office.id(), pool.id());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCallThePoolUnreachableOnlyIfNoLaterRequestWasAnswered(boolean wasAnswered) {
        Map<String, Channel.Wire> hosts = Map.of("h", to(office)::exchange);
        Channels channels = new Channels(() -> hosts, true, PoolIdentity.UNKNOWN, null, new ClientThreads());
        Channels.Question<Void> lost = host -> {
            if (wasAnswered) {
                assertEquals(host, channels.probe(Channel.deadline(Channel.LIMIT)));
            }
            throw new IOException("no reply in time");
        };

        assertThrows(IOException.class, () -> channels.ask(lost, Channel.deadline(Channel.LIMIT)));

        assertEquals(wasAnswered ? ConnectionState.CONNECTED : ConnectionState.UNREACHABLE, channels.state());
        channels.close();
    }

    @Test
    void shouldNotCallThePoolUnreachableWhileItIsBeingClosed() throws Exception {
        BlockingQueue<ConnectionState> states = new LinkedBlockingQueue<>();
        ClientThreads threads = new ClientThreads();
        Map<String, Channel.Wire> hosts = Map.of("h", to(office)::exchange);
        Channels channels = new Channels(() -> hosts, true, PoolIdentity.UNKNOWN, states::add, threads);
        assertTrue(channels.probe(Channel.deadline(Channel.LIMIT)).isInPool());

        threads.close();
        assertThrows(IOException.class, () -> channels.probe(Channel.deadline(Channel.LIMIT)));
        channels.close();

        assertEquals(List.of(ConnectionState.CONNECTED, ConnectionState.CLOSED), List.of(states.take(), states.take()));
    }

    @Test
    void shouldReportItsStateWhileItIsIdle() throws InterruptedException {
        BlockingQueue<ConnectionState> states = new LinkedBlockingQueue<>();
        AtomicReference<PoolClient.Transport> host = new AtomicReference<>(to(office));
        try (PoolClient pool = PoolClient.builder()
                .hosts(() -> Map.of("h", host.get()))
                .onState(state -> {
                    states.add(state);
                    throw new IllegalStateException("a listener's own mistake");
                })
                .build()) {
            assertEquals(ConnectionState.CONNECTED, states.take());
            host.set(AWAY);
            assertEquals(ConnectionState.UNREACHABLE, states.take());
            host.set(to(office));
            assertEquals(office.id(), pool.id());
        }
        assertEquals(List.of(ConnectionState.CONNECTED, ConnectionState.CLOSED), List.of(states.take(), states.take()));
    }
}
