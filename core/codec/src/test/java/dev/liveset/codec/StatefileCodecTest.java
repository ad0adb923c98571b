package dev.liveset.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.AllocatedBytes;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.formats.ImageVdi;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.statefile.SectionStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StatefileCodecTest {
    private static final List<String> HOSTS = List.of("zeta", "Büro 2", "alpha");

    private final PoolKeys keys = PoolKeys.random();
    private final ImageVdi disk = ImageVdi.ofSize(StatefileCodec.sizeBytes(3));

    @Test
    void shouldShowAReaderWhatWasWrittenAndNotLetItWrite() throws IOException {
        try (StatefileCodec own = StatefileCodec.create(disk, HOSTS, keys)) {
            own.writer(1)
                    .liveset(0b111)
                    .heartbeatDomain(0b011)
                    .statefileDomain(0b110)
                    .write();
            own.writer(1)
                    .sinceHeartbeatMillis(0, 40)
                    .sinceStatefileMillis(2, 50)
                    .excluded(true)
                    .write();
        }
        disk.writes = 0;

        try (StatefileCodec reader = StatefileCodec.open(disk, keys)) {
            reader.read();
            SectionView section = reader.section(1);
            assertEquals(HOSTS, reader.pool().names(section.liveset()));
            assertEquals(0b011, section.heartbeatDomain());
            assertEquals(0b110, section.statefileDomain());
            assertEquals(1, section.incarnation());
            assertEquals(2, section.sequence());
            assertEquals(40, section.sinceHeartbeatMillis(0));
            assertEquals(-1, section.sinceHeartbeatMillis(2));
            assertEquals(50, section.sinceStatefileMillis(2));
            assertTrue(section.isExcluded());
            assertEquals(SectionStatus.NEVER_WRITTEN, reader.section(0).status());
            assertThrows(IllegalStateException.class, () -> reader.writer(1));
        }
        assertEquals(0, disk.writes);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 64})
    void shouldTakeTwoIosAndNoMemoryForACycle(int hosts) throws IOException {
        List<String> names =
                IntStream.range(0, hosts).mapToObj(host -> "h" + host).toList();
        ImageVdi sized = ImageVdi.ofSize(StatefileCodec.sizeBytes(hosts));
        try (StatefileCodec codec = StatefileCodec.create(sized, names, keys)) {
            assertEquals(names, codec.pool().names(codec.pool().allHosts()));
            long least = Long.MAX_VALUE;
            for (int round = 0; round < 5; round++) { // The JVM itself allocates while it links and compiles.
                sized.reads = 0;
                sized.writes = 0;
                long before = AllocatedBytes.now();
                for (int cycle = 0; cycle < 200; cycle++) {
                    codec.writer(cycle % hosts).sinceHeartbeatMillis(0, cycle).write();
                    codec.read();
                    assertEquals(cycle, codec.section(cycle % hosts).sinceHeartbeatMillis(0));
                }
                least = Math.min(least, AllocatedBytes.now() - before);
            }
            assertEquals(0, least);
            assertEquals(List.of(200, 200), List.of(sized.reads, sized.writes));
        }
    }

    @Test
    void shouldGiveNoOldValuesForASectionThatIsDamagedOrUnreadable() throws IOException {
        try (StatefileCodec codec = StatefileCodec.create(disk, HOSTS, keys)) {
            for (int host = 0; host < 3; host++) {
                codec.writer(host).write();
            }
            codec.read();
            disk.bytes[HostSectionLayout.offset(0) + HostSectionLayout.SEQUENCE] ^= 1;
            disk.badPages.add(2);

            codec.read();

            assertEquals(SectionStatus.CORRUPT, codec.section(0).status());
            assertEquals(SectionStatus.UNREADABLE, codec.section(1).status());
            assertThrows(IllegalStateException.class, codec.section(0)::liveset);
            assertThrows(IllegalStateException.class, codec.section(1)::sequence);
            assertEquals(1, codec.section(2).sequence());
        }
    }

    @Test
    void shouldFormatOnlyABlankDiskThatIsLargeEnough() {
        assertNotFormatted(ImageVdi.ofSize(disk.sizeBytes() - 4096), "at least " + disk.sizeBytes());
        assertNotFormatted(ImageVdi.formatted(TestPool.strict(), 10), "a statefile");
        for (int at : new int[] {100_000, 280_000, disk.bytes.length - 1}) {
            disk.bytes[at] = 1;
            assertNotFormatted(disk, "other data");
            disk.bytes[at] = 0;
        }
        System.arraycopy("XFSB".getBytes(StandardCharsets.US_ASCII), 0, disk.bytes, 0, 4);
        assertNotFormatted(disk, "XFS");
    }

    @Test
    void shouldSayWhyADiskCannotBeOpened() throws IOException {
        assertRefused("records no pool", () -> StatefileCodec.open(disk, keys));
        assertRefused("too short", () -> StatefileCodec.open(ImageVdi.ofSize(4096), TestPool.strict(), keys));
        try (StatefileCodec own = StatefileCodec.create(disk, HOSTS, keys)) {
            assertRefused("keys", () -> StatefileCodec.open(disk, PoolKeys.random()));
            assertRefused("key", () -> StatefileCodec.open(disk, own.pool(), PoolKeys.random()));
            assertRefused("another pool", () -> StatefileCodec.open(disk, TestPool.strict(), keys));
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldOpenAStatefileThatDoesNotRecordItsConfiguration(PoolConfig.Mode mode) throws IOException {
        PoolConfig pool = TestPool.ofSize(3, mode);
        try (StatefileCodec codec = StatefileCodec.open(ImageVdi.formatted(pool, 1), pool, PoolKeys.none())) {
            codec.read();
            assertEquals(SectionStatus.NEVER_WRITTEN, codec.section(2).status());
        }
    }

    @Test
    void shouldRefuseBadArgumentsAndUseAfterClose() throws IOException {
        assertThrows(IllegalArgumentException.class, () -> StatefileCodec.create(disk, List.of(), keys));
        for (String name : List.of("a", " ", "(vacant)", "b\nc", "x".repeat(256))) {
            assertRefused("name", () -> StatefileCodec.create(disk, List.of("a", name), keys));
        }
        StatefileCodec codec = StatefileCodec.create(disk, HOSTS, keys);
        SectionWriter writer = codec.writer(0);
        writer.write();
        codec.read();

        assertThrows(IllegalArgumentException.class, () -> writer.liveset(0b1000));
        assertThrows(IllegalArgumentException.class, () -> writer.sinceStatefileMillis(0, -2));
        assertThrows(IndexOutOfBoundsException.class, () -> writer.sinceHeartbeatMillis(3, 0));
        assertThrows(IndexOutOfBoundsException.class, () -> codec.section(0).sinceHeartbeatMillis(3));
        codec.close();
        codec.close();
        assertThrows(IllegalStateException.class, codec::read);
        assertThrows(IllegalStateException.class, writer::write);
    }

    private void assertNotFormatted(ImageVdi used, String why) {
        used.writes = 0;
        assertRefused(why, () -> StatefileCodec.create(used, HOSTS, keys));
        assertEquals(0, used.writes);
    }

    private static void assertRefused(String why, Executable call) {
        String message = assertThrows(LivesetException.class, call).getMessage();
        assertTrue(message.contains(why), message);
    }
}
