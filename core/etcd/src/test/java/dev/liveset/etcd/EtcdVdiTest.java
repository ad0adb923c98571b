package dev.liveset.etcd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What hosts rely on of a heartbeat disk, on a real etcd with one member. */
@Timeout(120)
@Tag("slow")
class EtcdVdiTest {
    private static final int BLOCK = 4096;

    @TempDir
    static Path directory;

    private static EtcdServers servers;

    @BeforeAll
    static void start() throws IOException {
        servers = EtcdServers.start(directory, "http", 1);
        servers.open(EtcdAccess.of(servers.endpoints())).close();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (servers != null) {
            servers.close();
        }
    }

    /** A statefile of this test's own. */
    private static EtcdAccess access(TestInfo test) {
        return EtcdAccess.of(servers.endpoints())
                .withPrefix("/" + test.getTestMethod().orElseThrow().getName());
    }

    private static byte[] read(EtcdVdi vdi, long offset, int length) throws IOException {
        ByteBuffer into = ByteBuffer.allocate(length + BLOCK).position(BLOCK);
        vdi.read(offset, into);
        assertEquals(0, into.remaining());
        return Arrays.copyOfRange(into.array(), BLOCK, BLOCK + length);
    }

    private static byte[] filled(int length, long seed) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    @Test
    void shouldReadZerosWhereNothingIsStored(TestInfo test) throws Exception {
        try (EtcdVdi one = EtcdVdi.open(access(test));
                EtcdVdi other = EtcdVdi.open(access(test))) {
            assertArrayEquals(new byte[3 * BLOCK], read(other, 0, 3 * BLOCK));

            byte[] section = filled(BLOCK, 1);
            Arrays.fill(section, 1000, BLOCK, (byte) 0);
            one.write(BLOCK, ByteBuffer.wrap(section));
            byte[] all = read(other, 0, 3 * BLOCK);
            assertArrayEquals(section, Arrays.copyOfRange(all, BLOCK, 2 * BLOCK));
            assertArrayEquals(new byte[BLOCK], Arrays.copyOfRange(all, 2 * BLOCK, 3 * BLOCK));
        }
    }

    @Test
    void shouldShowOneMomentInAReadOfSeveralRequests(TestInfo test) throws Exception {
        int blocks = 300;
        try (SlowMember slow = SlowMember.before(servers.endpoint(0));
                EtcdVdi reader = EtcdVdi.open(EtcdAccess.of(slow.endpoint())
                        .withPrefix(access(test).prefix)
                        .withTimeout(Duration.ofSeconds(30)));
                EtcdVdi writer = EtcdVdi.open(access(test))) {
            slow.afterEachRead(() ->
                    assertDoesNotThrow(() -> writer.write((blocks - 1L) * BLOCK, ByteBuffer.wrap(filled(BLOCK, 7)))));
            assertArrayEquals(new byte[blocks * BLOCK], read(reader, 0, blocks * BLOCK));
            assertArrayEquals(filled(BLOCK, 7), read(writer, (blocks - 1L) * BLOCK, BLOCK));
        }
    }

    @Test
    void shouldRefuseWhatNoDiskTakes(TestInfo test) throws Exception {
        try (EtcdVdi vdi = EtcdVdi.open(access(test))) {
            assertThrows(IllegalArgumentException.class, () -> vdi.read(512, ByteBuffer.allocate(BLOCK)));
        }
    }

    @Test
    void shouldNotBeFormattedWhileAHostWrites(TestInfo test) throws Exception {
        HostConfig host = new HostConfig(
                HostId.parse(UUID.randomUUID().toString()),
                "h1",
                List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 21_694)));
        PoolConfig pool = new PoolConfig(
                "P",
                Generation.parse(UUID.randomUUID().toString()),
                List.of(host),
                TimingPresets.balanced(),
                PoolConfig.Mode.STRICT);
        try (EtcdVdi tool = EtcdVdi.open(access(test))) {
            try (EtcdVdi running = EtcdVdi.open(access(test))) {
                running.write(BLOCK, ByteBuffer.wrap(filled(BLOCK, 3)));
                LivesetException refused = assertThrows(
                        LivesetException.class, () -> StatefileFormat.format(tool, pool, 100, PoolKeys.none()));
                assertTrue(refused.getMessage().contains("stop all hosts"), refused::getMessage);
            }
            StatefileFormat.format(tool, pool, 100, PoolKeys.none());
            StatefileFormat.inspect(tool, pool, PoolKeys.none());
        }
    }

    @Test
    void shouldNeverLetAWriteThatWasGivenUpLandBehindALaterOne(TestInfo test) throws Exception {
        byte[] later = filled(BLOCK, 5);
        try (SlowMember slow = SlowMember.before(servers.endpoint(0));
                EtcdVdi vdi = servers.open(behind(test, slow.endpoint()))) {
            write(vdi, new byte[BLOCK]);
            slow.holdOneWrite();
            assertThrows(IOException.class, () -> vdi.write(0, ByteBuffer.wrap(filled(BLOCK, 4))));
            write(vdi, later);
            String late = slow.letGo();
            assertTrue(late.contains("response_range"), () -> "the write that was held back must be refused: " + late);
            assertArrayEquals(later, read(EtcdVdi.open(access(test)), 0, BLOCK));
        }
    }

    @Test
    void shouldNoticeThatAWriteHasLandedWhoseAnswerWasLost(TestInfo test) throws Exception {
        byte[] written = filled(BLOCK, 6);
        try (SlowMember slow = SlowMember.before(servers.endpoint(0));
                EtcdVdi vdi = servers.open(behind(test, slow.endpoint(), slow.endpoint()))) {
            write(vdi, new byte[BLOCK]);
            slow.loseOneAnswer();
            vdi.write(0, ByteBuffer.wrap(written)); // The second member says that it is there.
            assertArrayEquals(written, read(vdi, 0, BLOCK));
            write(vdi, new byte[BLOCK]);
            assertArrayEquals(new byte[BLOCK], read(vdi, 0, BLOCK));
        }
    }

    private static EtcdAccess behind(TestInfo test, String... endpoints) {
        return EtcdAccess.of(endpoints).withPrefix(access(test).prefix).withTimeout(Duration.ofSeconds(1));
    }

    /** Again and again as a host does, for a busy machine may take longer than the timeout. */
    private static void write(EtcdVdi vdi, byte[] bytes) {
        for (int attempt = 0; attempt < 30; attempt++) {
            try {
                vdi.write(0, ByteBuffer.wrap(bytes));
                return;
            } catch (IOException e) {
                // It may have landed or not; the next one does.
            }
        }
        throw new AssertionError("no write succeeds");
    }

    @Test
    void shouldGoOnWithANewLeaseWhenTheOldOneHasRunOut(TestInfo test) throws Exception {
        EtcdGateway etcd = new EtcdGateway(access(test));
        try (EtcdVdi vdi = EtcdVdi.open(access(test))) {
            vdi.write(0, ByteBuffer.wrap(filled(BLOCK, 7)));
            for (EtcdAnswer lease : etcd.call("lease/leases", "{}").parts("leases")) {
                etcd.call("lease/revoke", "{\"ID\":\"" + lease.text("ID") + "\"}");
            }
            byte[] later = filled(BLOCK, 8);
            vdi.write(0, ByteBuffer.wrap(later));
            assertArrayEquals(later, read(vdi, 0, BLOCK));
        }
    }

    @Test
    void shouldRemoveWhatWasOverwrittenMinutesAgo(TestInfo test) throws Exception {
        AtomicLong clock = new AtomicLong();
        EtcdGateway etcd = new EtcdGateway(access(test));
        try (EtcdVdi vdi = EtcdVdi.open(access(test), clock::get)) {
            vdi.write(0, ByteBuffer.wrap(filled(BLOCK, 9)));
            long first =
                    etcd.call("kv/range", "{\"key\":\"YQ==\"}").part("header").number("revision");
            for (int second = 0; second < 700; second += 5) {
                clock.addAndGet(TimeUnit.SECONDS.toNanos(5));
                vdi.write(0, ByteBuffer.wrap(filled(BLOCK, second)));
            }
            EtcdRefusal gone = assertThrows(
                    EtcdRefusal.class,
                    () -> etcd.call("kv/range", "{\"key\":\"YQ==\",\"revision\":\"" + first + "\"}"));
            assertEquals(EtcdRefusal.OUT_OF_RANGE, gone.code());
        }
    }
}
