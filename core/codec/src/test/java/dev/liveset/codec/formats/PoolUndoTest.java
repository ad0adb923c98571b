package dev.liveset.codec.formats;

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
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.internal.PoolSteps;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.ConfigRecord;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pools that a release has stranded which does not record the configuration before a change. */
class PoolUndoTest {
    private static final PoolKeys KEYS = PoolKeys.none();

    private final PoolConfig given = new PoolConfig(
            "P",
            new Generation("5eed0000000000000000000000000001"),
            List.of(host(1, 2), host(2, 2), host(3, 2)),
            TimingPresets.balanced(),
            PoolConfig.Mode.STRICT);
    private final Disk disk = new Disk();
    private PoolConfig held = given;
    private long sequence;

    private final class Disk implements StatefileVdi {
        final byte[] bytes = new byte[1 << 20];
        boolean isInUse;

        @Override
        public long sizeBytes() {
            return bytes.length;
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            if (isInUse) {
                writeSection(0);
            }
            into.put(bytes, (int) offset, into.remaining());
        }

        @Override
        public void write(long offset, ByteBuffer from) {
            from.get(bytes, (int) offset, from.remaining());
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void format() throws IOException {
        StatefileFormat.format(disk, given, 10, KEYS);
    }

    private static HostConfig host(int number, int networks) {
        return new HostConfig(
                new HostId(String.format(Locale.ROOT, "%032x", number)),
                "h" + number,
                IntStream.range(0, networks)
                        .mapToObj(network -> new InetSocketAddress("10.0." + network + "." + number, 21694))
                        .toList());
    }

    private PoolConfig with(int place, HostConfig host) {
        List<HostConfig> hosts = new ArrayList<>(held.hosts());
        if (place < hosts.size()) {
            hosts.remove(place);
        }
        hosts.add(host);
        return held.withHosts(hosts);
    }

    private void decide(PoolConfig next) throws IOException {
        held = next.withEdition(next.edition().following(held, held.edition().number() + 1));
        writeSection(0);
        writeSection(1);
    }

    private void writeSection(int host) throws IOException {
        try (StatefileStore store = new StatefileStore(new PoolCodec(held, host), 7, disk)) {
            store.talkOfPool(new ConfigRecords() {
                @Override
                public void read(StatefileSnapshot snapshot, ConfigRecord[] words) {}

                @Override
                public ConfigRecord say(HostSection section) {
                    return new ConfigRecord(held.edition().after(), held, null, 0);
                }
            });
            HostSection section = new HostSection();
            section.trailer = true;
            section.incarnation = 7;
            section.longSequence = ++sequence;
            store.writeSection(section);
        }
    }

    /** What a host finds at its next start. */
    private PoolConfig undone() throws IOException {
        PoolConfig unused = PoolUndo.write(disk, given, KEYS);
        PoolConfig found = PoolEditions.read(disk, given, KEYS).newest(0);
        assertTrue(found.edition().number() > held.edition().number());
        assertFalse(found.edition().isUnderWay());
        return found;
    }

    @Test
    void shouldDropTheHostThatWasAddedLastAndKeepAnEarlierOne() throws IOException {
        decide(with(3, host(4, 2)));
        List<HostConfig> before = held.hosts();
        decide(with(4, host(5, 1)));

        assertEquals(before, undone().hosts());
        assertThrows(LivesetException.class, this::undone);
    }

    @Test
    void shouldGiveAReplacedHostItsAddressesBack() throws IOException {
        decide(with(2, host(3, 1)));
        assertEquals(given.hosts(), undone().hosts());
    }

    @Test
    void shouldVacateAReplacedHostThatThePoolFileDoesNotKnow() throws IOException {
        decide(with(3, host(4, 2)));
        decide(with(3, host(4, 1)));
        assertEquals(0b1000, undone().vacantPlaces());
    }

    @Test
    void shouldReturnToTheFormerTimingsFromEveryStep() throws IOException {
        List<PoolConfig> steps = PoolSteps.between(given, given.withTimings(TimingPresets.patient()));
        for (PoolConfig step : steps) {
            decide(step);
            PoolConfig planned = PoolUndo.plan(disk, given, KEYS);
            assertEquals(List.of(), PoolSteps.between(planned, given));
        }
    }

    @Test
    void shouldKeepAHostThatHasRun() throws IOException {
        decide(with(3, host(4, 2)));
        writeSection(3);
        assertThrows(LivesetException.class, this::undone);
    }

    @Test
    void shouldRefuseWhileAHostWrites() throws IOException {
        decide(with(3, host(4, 1)));
        disk.isInUse = true;

        LivesetException e = assertThrows(LivesetException.class, () -> PoolUndo.takeBack(disk, given, KEYS));
        assertTrue(e.getMessage().contains("in use"), e::getMessage);
        assertEquals(4, PoolEditions.read(disk, given, KEYS).newest(0).hostCount());
    }
}
