package dev.liveset.codec.formats;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.TimingPresets;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.section.PoolConfigText;
import dev.liveset.internal.PoolSteps;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.ConfigRecord;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class PoolReaddressTest {
    private static final PoolKeys KEYS = PoolKeys.of(new byte[32]);
    private static final Map<String, List<InetSocketAddress>> MOVED =
            Map.of("h1", List.of(address("198.51.100.1", 0)), "h2", List.of(address("198.51.100.2", 7)));

    private final PoolConfig given = new PoolConfig(
            "P",
            new Generation("5eed0000000000000000000000000001"),
            List.of(host(1)),
            TimingPresets.balanced(),
            PoolConfig.Mode.STRICT);
    private final Disk disk = new Disk();
    private PoolConfig held = given;
    private long sequence;

    private static final class Disk implements StatefileVdi {
        final byte[] bytes = new byte[1 << 20];
        Runnable beforeWrite = () -> {};
        Runnable afterWrite = () -> {};
        Runnable afterEachRead = () -> {};
        /** A bit for each sector of a write that reaches the disk. */
        int sectors = -1;

        @Override
        public long sizeBytes() {
            return bytes.length;
        }

        @Override
        public void read(long offset, ByteBuffer into) {
            into.put(bytes, (int) offset, into.remaining());
            Runnable after = afterEachRead;
            afterEachRead = () -> {}; // It may read too.
            after.run();
            afterEachRead = after;
        }

        @Override
        public void write(long offset, ByteBuffer from) {
            Runnable before = beforeWrite;
            Runnable after = afterWrite;
            beforeWrite = afterWrite = () -> {};
            before.run();
            for (int at = 0; from.hasRemaining(); at++) {
                byte next = from.get();
                if ((sectors >> at / 512 & 1) != 0) {
                    bytes[(int) offset + at] = next;
                }
            }
            after.run();
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void addASecondHost() throws IOException {
        StatefileFormat.format(disk, given.withHost(host(2)), 10, KEYS);
        decide(given.withHost(host(2)));
    }

    private static InetSocketAddress address(String literal, int port) {
        return new InetSocketAddress(literal, port);
    }

    private static HostConfig host(int number) {
        return new HostConfig(
                HostId.of(new UUID(0, number)), "h" + number, List.of(address("192.0.2." + number, 5000)));
    }

    private PoolConfig following(PoolConfig next) {
        return next.withEdition(next.edition().following(held, held.edition().number() + 1));
    }

    private void decide(PoolConfig next) {
        held = following(next);
        run(0, held, null);
        run(1, held, null);
    }

    private void run(int host, PoolConfig pool, PoolConfig promise) {
        try (StatefileStore store = new StatefileStore(new PoolCodec(pool, host, KEYS), 7, disk)) {
            store.talkOfPool(new ConfigRecords() {
                @Override
                public void read(StatefileSnapshot snapshot, ConfigRecord[] words) {}

                @Override
                public ConfigRecord say(HostSection section) {
                    return new ConfigRecord(pool.edition().number(), pool, promise, 0);
                }
            });
            HostSection section = new HostSection();
            section.trailer = true;
            section.incarnation = 7;
            section.longSequence = ++sequence;
            store.writeSection(section);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private PoolReaddress plan() throws IOException {
        return new PoolReaddress(disk, given, KEYS, MOVED);
    }

    /** What a host finds at its next start. */
    private PoolConfig found() throws IOException {
        return PoolEditions.read(disk, given, KEYS).newest(0);
    }

    private static void assertRefused(String words, Executable step) {
        String message = assertThrows(LivesetException.class, step).getMessage();
        assertTrue(message.contains(words), message);
    }

    @Test
    void shouldStoreTheAddressesOnceAndKeepAPortThatIsLeftOut() throws IOException {
        PoolReaddress change = plan();
        change.requireNoWriters(millis -> {});
        change.write();

        assertEquals(List.of(address("198.51.100.1", 5000)), found().host(0).addresses());
        assertEquals(List.of(address("198.51.100.2", 7)), found().host(1).addresses());
        assertEquals(2, found().edition().number());
        byte[] once = disk.bytes.clone();
        plan().write();
        assertArrayEquals(once, disk.bytes);
    }

    @Test
    void shouldAcceptAFileThatListsAHostWhichWasAddedAfterTheFormatting() throws IOException {
        Arrays.fill(disk.bytes, (byte) 0);
        StatefileFormat.format(disk, given, 10, KEYS);
        run(0, held, null);

        new PoolReaddress(disk, given.withHost(host(2)), KEYS, MOVED).write();

        assertEquals(List.of(address("198.51.100.2", 7)), found().host(1).addresses());
    }

    @Test
    void shouldKeepEachStepOfAnUnfinishedChangeAndOutnumberItsPromise() throws IOException {
        PoolConfig wanted = held.withStatefile(new StatefilePlace("new", 10))
                .withTimings(TimingPresets.patient())
                .withPolicy(PoolConfig.Policy.MAJORITY);
        PoolConfig former = held;
        for (PoolConfig step : PoolSteps.between(held, wanted)) {
            run(1, held, following(step));
            byte[] stopped = disk.bytes.clone();
            plan().write();

            PoolConfig found = found();
            PoolConfig same = held.withEdition(
                    held.edition().following(held, held.edition().number() + 2));
            assertEquals(PoolConfigText.of(same), PoolConfigText.of(found.withSlots(held.hosts())));
            System.arraycopy(stopped, 0, disk.bytes, 0, stopped.length);
            decide(step);
        }
        assertTrue(held.edition().number() > former.edition().number() + 5);
    }

    @Test
    void shouldRefuseIfAHostStartsDuringTheWatchOrAfterIt() throws IOException {
        assertRefused("in use", () -> plan().requireNoWriters(millis -> run(1, held, null)));
        PoolReaddress change = plan();
        change.requireNoWriters(millis -> {});
        run(1, held, null);
        assertRefused("Nothing was changed", change::write);
        assertEquals(held.hosts(), found().hosts());
    }

    @Test
    void shouldRefuseARunningPoolAfterARealPause() throws IOException {
        PoolReaddress change = plan();
        disk.afterEachRead = () -> run(1, held, null);
        assertRefused("in use", change::requireNoWriters);
    }

    @Test
    void shouldNameAHostThatHasStartedWhileTheWriteWasUnderWay() throws IOException {
        disk.beforeWrite = () -> run(1, held, null);
        assertRefused("host h2 has started with the old ones", plan()::write);
    }

    @Test
    void shouldAcceptAHostThatStartsAtOnceWithItsNewAddress() throws IOException {
        PoolReaddress change = plan();
        disk.afterWrite = () -> run(1, change.next(), null);
        change.write();
        assertEquals(change.next().hosts(), found().hosts());
    }

    @Test
    void shouldNotOverwriteWhatAnotherCommandHasStored() throws IOException {
        PoolReaddress slower = new PoolReaddress(disk, given, KEYS, Map.of("h1", List.of(address("192.0.2.9", 0))));
        plan().write();
        assertRefused("another command", slower::write);
    }

    @Test
    void shouldLeaveTheOldAddressesOrTheNewOnesAfterATornWrite() throws IOException {
        byte[] stopped = disk.bytes.clone();
        List<HostConfig> moved = plan().next().hosts();
        for (int sector = 0; sector < 16; sector++) {
            System.arraycopy(stopped, 0, disk.bytes, 0, stopped.length);
            disk.sectors = sector < 8 ? 1 << sector : ~(1 << sector - 8);
            try {
                plan().write();
                assertEquals(moved, found().hosts());
            } catch (IOException e) {
                assertEquals(held.hosts(), found().hosts());
            }
            disk.sectors = -1;
            plan().write();
            assertEquals(moved, found().hosts());
        }
    }

    @Test
    void shouldRefuseWithoutThePoolsKeyAndForAnUnknownHost() {
        assertRefused("key", () -> new PoolReaddress(disk, given, PoolKeys.none(), MOVED));
        assertRefused("its hosts are h1, h2", () -> new PoolReaddress(disk, given, KEYS, Map.of("h3", List.of())));
        assertRefused("an IP address", () -> new PoolReaddress(disk, given, KEYS, Map.of("h1", List.of())));
    }

    @Test
    void shouldRefuseTheStatefileOfAnotherPool() {
        PoolConfig other = new PoolConfig(
                "P", new Generation("5eed0000000000000000000000000002"), held.hosts(), held.timings(), held.mode());

        assertThrows(LivesetException.class, () -> new PoolReaddress(disk, other, KEYS, MOVED));
    }

    /** The other hosts' files may still have the old addresses. */
    @Test
    void shouldStoreAnEditionAlthoughThisHostsFileAlreadyHasTheAddresses() throws IOException {
        Arrays.fill(disk.bytes, (byte) 0);
        StatefileFormat.format(disk, given, 10, KEYS);

        new PoolReaddress(disk, given, KEYS, Map.of("h1", host(1).addresses())).write();

        assertEquals(1, found().edition().number());
    }
}
