package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.runtime.FileStatefileVdi;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real member is given a disk that holds something else, one that hangs, and the settings of another pool. */
@Tag("slow")
@Timeout(90)
class WrongStorageTest {
    @TempDir
    private Path root;

    private TestMachine machine;
    private PoolConfig pool;
    private Member member;

    @BeforeEach
    void format() throws IOException {
        machine = new TestMachine(root, "h1", new UUID(1, 1));
        pool = TestMachine.format(root, List.of(machine), TestMachine.TIMINGS, 10);
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void shouldFormatADiskOnlyOnceItIsWiped() throws IOException {
        byte[] data = new byte[(int) StatefileFormat.sizeBytes(pool, 10) + (1 << 20)];
        Arrays.fill(data, 16_384, data.length, (byte) 7);
        Path volume = Files.write(root.resolve("volume"), data);
        member = machine.builder()
                .statefiles(name -> FileStatefileVdi.open(root.resolve(name)))
                .join()
                .join();

        CompletionException refusal = assertThrows(CompletionException.class, member.moveStatefile("volume", 0)::join);
        assertTrue(refusal.getMessage().contains("holds data"), refusal::getMessage);
        assertArrayEquals(data, Files.readAllBytes(volume));

        Arrays.fill(data, 0, 1 << 20, (byte) 0);
        Files.write(volume, data);
        member.moveStatefile("volume", 0).join();
        assertEquals("volume", member.config().statefile().disk());
    }

    @Test
    void shouldSayThatTheStatefileHangsAndJoinWhenItAnswers() {
        CompletableFuture<Void> storage = new CompletableFuture<>();
        member = machine.builder()
                .statefiles(name -> {
                    storage.join();
                    return FileStatefileVdi.open(Path.of(name));
                })
                .start();
        try {
            while (!member.problem().orElse("").contains("statefile does not respond")) {
                LockSupport.parkNanos(50_000_000);
                assertFalse(Thread.interrupted(), "no reason was given");
            }
        } finally {
            storage.complete(null);
        }

        member.joined().join();
        assertEquals(Optional.empty(), member.problem());
    }

    @Test
    void shouldRefuseATakeoverWithTheSettingsOfAnotherPool() {
        PoolConfig recreated = with(new Generation("d".repeat(32)), pool.timings());
        PoolConfig retimed = with(pool.generation(), TimingPresets.balanced());
        member = machine.builder().pool(pool).join().join();
        member.checkHandOver().join();

        machine.builder().pool(pool).checkTakeover();
        assertRefused(recreated, "another generation");
        assertRefused(retimed, "describe the pool differently");

        member.moveStatefile(root.resolve("next").toString(), 0).join();
        member.checkHandOver().join();
        machine.builder().pool(pool).checkTakeover();
        assertRefused(recreated, "describe the pool differently");
    }

    @Test
    void shouldRefuseOtherTimingsAndHostsWithoutAResumeRecord() throws IOException {
        Path shared = Files.createDirectory(root.resolve("pair"));
        List<TestMachine> pair =
                List.of(new TestMachine(shared, "h1", new UUID(1, 1)), new TestMachine(shared, "h2", new UUID(1, 2)));
        pool = TestMachine.format(shared, pair, TestMachine.TIMINGS, 10);
        member = pair.get(0).builder().pool(pool).start();
        try (Member other = pair.get(1).builder().pool(pool).join().join()) {
            member.joined().join();
            other.checkHandOver().join();
            Member.Builder next = Member.builder()
                    .statefile(shared.resolve("statefile").toString())
                    .directory(Files.createDirectory(shared.resolve("empty")));

            next.pool(pool).checkTakeover();
            assertOtherPool(next, with(pool.generation(), TimingPresets.balanced()));
            assertOtherPool(next, withHosts(List.of(pool.host(0))));
            assertOtherPool(next, withHosts(List.of(pool.host(0), pool.host(1), newHost(new UUID(1, 3)))));
            assertOtherPool(next, withHosts(List.of(newHost(new UUID(1, 0)), pool.host(0), pool.host(1))));
        }
    }

    private static void assertOtherPool(Member.Builder next, PoolConfig other) {
        LivesetException refusal = assertThrows(LivesetException.class, next.pool(other)::checkTakeover);
        assertTrue(refusal.getMessage().contains("describe the pool differently"), refusal::getMessage);
    }

    private static HostConfig newHost(UUID id) {
        return new HostConfig(HostId.of(id), "h3", List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 9)));
    }

    private PoolConfig withHosts(List<HostConfig> hosts) {
        return new PoolConfig(pool.name(), pool.generation(), hosts, pool.timings(), pool.mode());
    }

    private PoolConfig with(Generation generation, Timings timings) {
        return new PoolConfig(pool.name(), generation, pool.hosts(), timings, pool.mode());
    }

    private void assertRefused(PoolConfig other, String why) {
        LivesetException refusal =
                assertThrows(LivesetException.class, machine.builder().pool(other)::checkTakeover);
        assertTrue(refusal.getMessage().contains(why), refusal::getMessage);
    }
}
