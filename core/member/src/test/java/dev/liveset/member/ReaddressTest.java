package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.formats.PoolCodec;
import dev.liveset.codec.formats.PoolReaddress;
import dev.liveset.codec.formats.StatefileStore;
import dev.liveset.internal.Edition;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.HostSection;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class ReaddressTest {
    private static final PoolKeys KEYS = PoolKeys.none();

    @TempDir
    Path root;

    private final List<Member> members = new ArrayList<>();
    private List<TestMachine> machines;
    private PoolConfig pool;
    private Map<String, List<InetSocketAddress>> moved;

    @BeforeEach
    void format() throws IOException {
        machines = TestMachine.several(root, 2);
        pool = TestMachine.format(root, machines, TestMachine.TIMINGS, 10);
        moved = Map.of(
                "h0", List.of(new InetSocketAddress("127.0.1.1", 0)),
                "h1", List.of(new InetSocketAddress("127.0.1.2", 0)));
    }

    @AfterEach
    void stopAll() {
        members.forEach(Member::close);
        members.clear();
    }

    private Member start(int host) {
        Member member = machines.get(host).builder().start();
        members.add(member);
        return member;
    }

    private void startAll() {
        List.of(start(0), start(1)).forEach(member -> member.joined().join());
    }

    private PoolConfig readdress() {
        return machines.get(0).builder().readdress(moved);
    }

    private StatefileVdi open(String name) {
        return FileStatefileVdi.open(root.resolve(name));
    }

    private static void assertRefused(String words, Executable step) {
        String message = assertThrows(LivesetException.class, step).getMessage();
        assertTrue(message.contains(words), message);
    }

    private void assertMoved() {
        for (Member member : members) {
            assertEquals("127.0.1.2", member.config().host(1).addresses().get(0).getHostString());
        }
    }

    @Test
    void shouldRefuseAddressesThatCannotWork() {
        InetSocketAddress taken = machines.get(1).address;
        moved = Map.of("h0", List.of(taken));
        assertRefused("is already used by host", this::readdress);
        moved = Map.of("h0", List.of(new InetSocketAddress("127.0.1.1", 0), new InetSocketAddress("127.0.2.1", 0)));
        assertRefused("one for each network", this::readdress);
        assertEquals(pool.hosts(), machines.get(1).builder().readdress(Map.of()).hosts());
    }

    @Test
    void shouldRefuseWhileAHostOnThisMachineIsSilent() throws IOException {
        try (DatagramSocket suspended = new DatagramSocket(machines.get(1).address)) {
            assertRefused(
                    "h1 may be running on this machine, because its port " + suspended.getLocalPort(), this::readdress);
        }
        assertEquals(1, readdress().edition().number());
    }

    @Test
    void shouldRefuseWhileAHostOnAnotherMachineWritesToTheStatefile() throws IOException {
        HostSection section = new HostSection();
        section.trailer = true;
        section.incarnation = 7;
        try (StatefileVdi disk = open("statefile");
                StatefileStore host = new StatefileStore(new PoolCodec(pool, 1, KEYS), 7, disk)) {
            host.writeSection(section);
            CompletableFuture<Void> refusal =
                    CompletableFuture.runAsync(() -> assertRefused("in use", this::readdress));
            while (!refusal.isDone()) {
                section.longSequence++;
                host.writeSection(section);
            }
            refusal.join();
        }
    }

    @Test
    void shouldNotChangeADiskThatThePoolHasLeft() throws IOException {
        StatefilePlace away = new StatefilePlace(root.resolve("unmounted").toString(), 10);
        Edition edition = pool.edition().withDisks(away, null).following(pool, 3);
        try (StatefileVdi disk = open("statefile")) {
            assertFalse(StatefileMove.writeForwardingAddress(disk, pool.withEdition(edition), KEYS));
        }
        assertRefused("unmounted", this::readdress);
    }

    @Test
    @Tag("release")
    void shouldStartWithNewAddressesInTheMiddleOfAMoveOfTheStatefile() throws IOException {
        startAll();
        assertRefused("Nothing was changed", this::readdress);
        stopAll();
        Path second = Files.write(root.resolve("second"), new byte[(int) StatefileFormat.sizeBytes(pool, 10)]);
        StatefilePlace place = new StatefilePlace(second.toString(), 10);
        try (StatefileVdi from = open("statefile");
                StatefileVdi to = open("second")) {
            StatefileMove.prepare(from, to, pool, 10, KEYS);
            Edition mirrored =
                    pool.edition().withDisks(StatefilePlace.GIVEN, place).following(pool, 1);
            assertFalse(StatefileMove.writeForwardingAddress(from, pool.withEdition(mirrored), KEYS));
        }

        assertEquals(place, readdress().edition().mirror());

        startAll();
        assertMoved();
        members.get(0).change(now -> now.withStatefile(place)).join();
        assertNull(members.get(0).config().edition().mirror());
        stopAll();
        Files.delete(root.resolve("statefile"));
        moved = Map.of("h0", List.of(new InetSocketAddress("127.0.1.3", 0)));
        assertEquals(place, readdress().edition().statefile());
        startAll();
        assertMoved();
    }

    /** The write of a command that has stalled or died lands when the hosts have joined with their old addresses. */
    @Test
    @Tag("release")
    void shouldFormNoSecondLivesetBesideAHostWithTheOldAddresses() throws IOException {
        startAll();
        try (StatefileVdi disk = open("statefile")) {
            assertFalse(StatefileMove.writeForwardingAddress(
                    disk, new PoolReaddress(disk, pool, KEYS, moved).next(), KEYS));
        }
        CompletionException refusal = assertThrows(
                CompletionException.class,
                members.get(0).change(now -> now.withPolicy(PoolConfig.Policy.MAJORITY))::join);
        assertTrue(refusal.getMessage().contains("stop all hosts"), refusal::getMessage);
        members.remove(1).close();

        Member late = start(1);

        String conflict =
                assertThrows(CompletionException.class, late.joined()::join).getMessage();
        assertTrue(conflict.contains("another version of the pool's configuration"), conflict);
        stopAll();
        startAll();
        assertMoved();
    }
}
