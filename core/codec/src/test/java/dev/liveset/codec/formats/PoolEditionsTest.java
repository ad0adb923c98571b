package dev.liveset.codec.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.TimingPresets;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileMove;
import dev.liveset.internal.Edition;
import dev.liveset.statefile.sections.ConfigRecord;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The edition with which host 2 starts while hosts 0 and 1 are online. editions.pml has both counter-examples. */
class PoolEditionsTest {
    private static final PoolKeys KEYS = PoolKeys.none();

    private final PoolConfig first = new PoolConfig(
            "P",
            new Generation("5eed0000000000000000000000000001"),
            IntStream.rangeClosed(1, 3).mapToObj(PoolEditionsTest::host).toList(),
            TimingPresets.balanced(),
            PoolConfig.Mode.STRICT);
    private final PoolConfig next = first.withEdition(first.edition().following(first, 1));
    private final ImageVdi disk = new ImageVdi(new byte[1 << 20]);

    private static HostConfig host(int number) {
        return new HostConfig(
                new HostId(String.format(Locale.ROOT, "%032x", number)),
                "h" + number,
                List.of(new InetSocketAddress("10.0.0." + number, 21694)));
    }

    @Test
    void shouldUseAnEditionOnlyWhenAllHostsHoldItOrOneRunsIt() throws IOException {
        write(0, 1, null);
        write(1, 1, null);
        PoolEditions earlier = read();

        write(0, 2, null);
        write(1, 2, new ConfigRecord(0, next, null, 0));
        assertEquals(first.edition(), read().newestSince(earlier).edition());

        write(1, 3, new ConfigRecord(1, next, null, 0));
        assertEquals(next.edition(), read().newestSince(earlier).edition());

        write(0, 4, new ConfigRecord(0, next, null, 0));
        write(1, 4, new ConfigRecord(0, next, null, 0));
        assertEquals(next.edition(), read().newestSince(earlier).edition());
    }

    @Test
    void shouldIgnoreALateWriteOfTheOnlyHostThatIsOnline() throws IOException {
        write(0, 9, null);
        PoolEditions earlier = read();

        write(0, 5, new ConfigRecord(0, next, null, 0));

        assertEquals(first.edition(), read().newestSince(earlier).edition());
    }

    @Test
    void shouldFollowAForwardingAddressUnlessTheMoveWasTurnedBack() throws IOException {
        StatefilePlace other = new StatefilePlace("other", 8);
        PoolConfig moved = edition(2, other, StatefilePlace.GIVEN);
        PoolConfig back = edition(3, StatefilePlace.GIVEN, other);
        write(0, 1, new ConfigRecord(2, moved, null, 0));
        write(1, 1, new ConfigRecord(6, edition(6, StatefilePlace.GIVEN, null), null, 0));
        StatefileMove.forwardFromLeft(disk, moved, KEYS);
        PoolEditions editions = read();
        PoolConfig found = editions.newest(0);

        assertEquals(
                moved.edition(),
                editions.unlessMoved(found, name -> edition(3, other, null)).edition());
        assertEquals(6, editions.unlessMoved(found, name -> back).edition().number());
        assertEquals(6, editions.unlessMoved(found, name -> null).edition().number());
    }

    private PoolConfig edition(long number, StatefilePlace statefile, StatefilePlace mirror) {
        return first.withEdition(new Edition(number, number - 1, 0, null, false, statefile, mirror));
    }

    private PoolEditions read() throws IOException {
        return PoolEditions.read(disk, first, KEYS);
    }

    private void write(int host, long sequence, ConfigRecord word) throws IOException {
        try (StatefileStore store = new StatefileStore(new PoolCodec(first, host), 7, disk)) {
            store.talkOfPool(new ConfigRecords() {
                @Override
                public void read(StatefileSnapshot snapshot, ConfigRecord[] words) {}

                @Override
                public ConfigRecord say(HostSection section) {
                    return word;
                }
            });
            HostSection section = new HostSection();
            section.trailer = true;
            section.incarnation = 7;
            section.longSequence = sequence;
            section.currentLiveset = 0b011;
            store.writeSection(section);
        }
    }
}
