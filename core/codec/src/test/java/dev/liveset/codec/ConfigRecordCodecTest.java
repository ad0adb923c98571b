package dev.liveset.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.section.ConfigRecordCodec;
import dev.liveset.codec.section.PoolConfigText;
import dev.liveset.internal.Edition;
import dev.liveset.internal.PoolSteps;
import dev.liveset.statefile.sections.ConfigRecord;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ConfigRecordCodecTest {
    private final CheckedMemory memory = CheckedMemory.allocate(2 * CheckedMemory.PAGE_BYTES);
    private final ConfigRecordCodec codec =
            new ConfigRecordCodec(PoolKeys.of(new byte[16]).seal());

    private static PoolConfig pool(int hosts, String name, int networks) {
        Random random = new Random(1);
        List<HostConfig> all = new ArrayList<>();
        for (int host = 0; host < hosts; host++) {
            List<InetSocketAddress> addresses = new ArrayList<>();
            for (int network = 0; network < networks; network++) {
                addresses.add(new InetSocketAddress("10." + network + ".0." + (host + 1), 21694));
            }
            HostId id = HostId.parse(new UUID(random.nextLong(), random.nextLong()).toString());
            all.add(new HostConfig(id, name + host, addresses));
        }
        return new PoolConfig(
                "Büro 1",
                new Generation("5eed0000000000000000000000000001"),
                all,
                TimingPresets.balanced(),
                PoolConfig.Mode.STRICT);
    }

    private ConfigRecord writtenAndRead(ConfigRecord word) {
        codec.encode(word, memory, CheckedMemory.PAGE_BYTES);
        return codec.decode(memory, CheckedMemory.PAGE_BYTES);
    }

    private static void assertSame(PoolConfig expected, PoolConfig found) {
        assertEquals(expected.name(), found.name());
        assertEquals(expected.generation(), found.generation());
        assertEquals(expected.hosts(), found.hosts());
        assertEquals(expected.policy(), found.policy());
        assertTrue(PoolSteps.isSame(expected.timings(), found.timings()));
        Edition edition = expected.edition();
        assertEquals(edition.number(), found.edition().number());
        assertEquals(edition.after(), found.edition().after());
        assertEquals(edition.former(), found.edition().former());
        assertEquals(edition.others() == null, found.edition().others() == null);
    }

    @Test
    void shouldKeepTheOrderOfHostsThatAreNotSortedById() {
        PoolConfig full = pool(64, "host-number-", 2);
        HostConfig last = full.host(63);
        PoolConfig held = full.withoutHost(last.id())
                .withHost(new HostConfig(new HostId("0".repeat(32)), "new", last.addresses()));

        ConfigRecord found = writtenAndRead(new ConfigRecord(3, held, held.withoutHost(held.idOf(0)), 1));

        assertSame(held, found.held());
        assertEquals(63, found.next().indexOf(held.idOf(63)));
    }

    /** Older releases skip the lines that start with a tab. */
    @Test
    void shouldShowOlderReleasesNoHostOfAListThatTheyWouldSort() {
        PoolConfig unsorted =
                pool(2, "h", 0).withHost(new HostConfig(new HostId("0".repeat(31) + "1"), "new", List.of()));

        PoolConfig seen = PoolConfigText.read(PoolConfigText.of(unsorted).replaceAll("(?m)^\t.*$", ""));

        assertEquals(0, seen.countedHosts());
        assertTrue(seen.name().contains("upgrade"));
    }

    @Test
    void shouldGiveBackBothConfigurationsOfALargePool() {
        PoolConfig held = pool(64, "host-number-", 2);
        PoolConfig next = held.withEdition(new Edition(7, 3, -5, TimingPresets.patient()));

        ConfigRecord found = writtenAndRead(new ConfigRecord(3, held, next, 1L << 50 | 63));

        assertSame(held, found.held());
        assertSame(next, found.next());
        assertEquals(3, found.running());
        assertEquals(1L << 50 | 63, found.proposal());
    }

    @Test
    void shouldKnowAVacantPlaceAndAHostNamedNext() {
        List<HostConfig> hosts = new ArrayList<>(pool(3, "h", 1).hosts());
        hosts.set(1, hosts.get(1).vacated());
        hosts.set(2, new HostConfig(hosts.get(2).id(), "next", List.of()));
        PoolConfig pool = new PoolConfig(
                "P",
                new Generation("5eed0000000000000000000000000001"),
                hosts,
                TimingPresets.fast(),
                PoolConfig.Mode.STRICT);

        ConfigRecord found = writtenAndRead(new ConfigRecord(0, pool, null, 0));

        assertSame(pool, found.held());
        assertEquals(0b010, found.held().vacantPlaces());
        assertNull(found.next());
    }

    @Test
    void shouldBelieveNoDamagedAndNoForgedWord() {
        ConfigRecord word = new ConfigRecord(1, pool(3, "h", 1), null, 0);
        codec.encode(word, memory, 0);
        assertNull(new ConfigRecordCodec(PoolKeys.of("another secret of the pool".getBytes(StandardCharsets.UTF_8))
                        .seal())
                .decode(memory, 0));
        for (int at = ConfigRecordCodec.AT; at < ConfigRecordCodec.AT + 100; at++) {
            byte before = memory.getByte(at);
            memory.putByte(at, (byte) (before ^ 4));
            boolean unused = at - ConfigRecordCodec.AT >= 60 && at - ConfigRecordCodec.AT < 64;
            assertEquals(unused, codec.decode(memory, 0) != null, "byte " + (at - ConfigRecordCodec.AT));
            memory.putByte(at, before);
        }
        codec.encode(null, memory, 0);
        assertNull(codec.decode(memory, 0));
        assertEquals(0, ConfigRecordCodec.mark(memory, 0));
    }

    @Test
    void shouldWriteNoTextThatAReaderWouldCutOff() {
        PoolConfig pool = pool(32, "h".repeat(1_000), 1);

        assertThrows(LivesetException.class, () -> ConfigRecordCodec.requireRoom(pool, pool));
        assertThrows(LivesetException.class, () -> ConfigRecordCodec.content(new ConfigRecord(0, pool, pool, 1)));
        assertSame(
                pool,
                writtenAndRead(new ConfigRecord(0, pool, null, 0, null, pool)).held());
    }

    @Test
    void shouldRefuseNamesThatNoSectionHasRoomFor() {
        Random random = new Random(2);
        List<HostConfig> hosts = new ArrayList<>();
        for (HostConfig host : pool(64, "h", 1).hosts()) {
            hosts.add(new HostConfig(
                    host.id(), Long.toHexString(random.nextLong()) + random.nextLong(), host.addresses()));
        }
        PoolConfig pool = new PoolConfig(
                "P",
                new Generation("5eed0000000000000000000000000001"),
                hosts,
                TimingPresets.fast(),
                PoolConfig.Mode.STRICT);

        assertThrows(LivesetException.class, () -> ConfigRecordCodec.content(new ConfigRecord(0, pool, null, 0)));
        assertThrows(LivesetException.class, () -> ConfigRecordCodec.requireRoom(pool, pool));
    }
}
