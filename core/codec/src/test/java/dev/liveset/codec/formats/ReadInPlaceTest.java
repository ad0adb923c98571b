package dev.liveset.codec.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.codec.Fields;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.Randoms;
import dev.liveset.codec.TestPool;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.PoolIds;
import dev.liveset.codec.bytes.Trailer;
import dev.liveset.codec.bytes.TrailerLayout;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a host reads in place is what was validated, whatever happens to the disk and to the memory of later reads. */
class ReadInPlaceTest {
    private static final PoolConfig POOL = TestPool.strict();
    private static final int SEALED = HostSectionLayout.TRAILER + TrailerLayout.BYTES;

    private final ImageVdi disk = ImageVdi.formatted(POOL, 1);
    private final StatefileSnapshot snapshot = new StatefileSnapshot(3);
    private Runnable whileItArrives = () -> {};

    /** Fills the whole buffer with rubbish before the bytes of the disk come. */
    private final StatefileVdi dirty = new StatefileVdi() {
        @Override
        public long sizeBytes() {
            return disk.sizeBytes();
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            byte[] rubbish = new byte[into.remaining()];
            Arrays.fill(rubbish, (byte) 0x5a);
            into.put(into.position(), rubbish);
            whileItArrives.run();
            disk.read(offset, into);
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            disk.write(offset, from);
        }

        @Override
        public void close() {}
    };

    private final StatefileStore reader = new StatefileStore(new PoolCodec(POOL, 0), 1, dirty);

    private StatefileStore writer(int host) {
        return new StatefileStore(new PoolCodec(POOL, host), 5, disk);
    }

    /** All fields, the ages as a reader in place gets them. */
    private static Map<String, String> content(HostSection section) {
        Map<String, String> fields = Fields.of(section);
        StringBuilder heartbeat = new StringBuilder();
        StringBuilder statefile = new StringBuilder();
        for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
            heartbeat.append(section.sinceHeartbeatMillis(host)).append(' ');
            statefile.append(section.sinceStatefileMillis(host)).append(' ');
        }
        fields.put("sinceHeartbeatMillis", heartbeat.toString());
        fields.put("sinceStatefileMillis", statefile.toString());
        return fields;
    }

    @Test
    @Tag("slow")
    void shouldShowWhatWasLastValidWhateverComesLaterAndWhileItArrives() throws IOException {
        Randoms random = new Randoms(11, 3);
        StatefileSnapshot other = new StatefileSnapshot(3);
        for (int host = 1; host < 3; host++) {
            writer(host).writeSection(random.section());
        }
        HostSection own = random.section();
        own.currentLiveset = 0b111; // From now on a read is one I/O.
        reader.writeSection(own);
        reader.readInPlace(snapshot, 0);
        for (int round = 0; round < 2_000; round++) {
            Map<String, String> first = content(snapshot.section[1]);
            Map<String, String> second = content(snapshot.section[2]);
            disk.badPages.clear();
            int host = 1 + random.below(2);
            switch (random.below(6)) {
                case 0, 1, 2 -> writer(host).writeSection(random.section());
                case 3 -> disk.bytes[HostSectionLayout.offset(host) + random.below(SEALED)] ^= 1;
                case 4 -> disk.badPages.add(host + 1);
                default -> {}
            }
            whileItArrives = () -> {
                assertEquals(first, content(snapshot.section[1]));
                assertEquals(second, content(snapshot.section[2]));
            };
            if (random.below(10) == 0) {
                reader.read(other, round); // The same store copies for another snapshot in between.
            }
            reader.readInPlace(snapshot, round);
            StatefileSnapshot fresh = new StatefileSnapshot(3);
            new StatefileStore(new PoolCodec(POOL, 0), 1, disk).read(fresh, round);
            for (int each = 1; each < 3; each++) {
                boolean known = fresh.status[each] == SectionStatus.VALID;
                Map<String, String> before = each == 1 ? first : second;
                Map<String, String> expected = known ? Fields.of(fresh.section[each]) : before;
                assertEquals(expected, content(snapshot.section[each]), "round " + round + " host " + each);
            }
        }
    }

    /** The write lands while the disk is read, so that the read brings the begin of one section and the end of another. */
    @Test
    void shouldNeverTakeAMixtureOfTwoWritesForAValidSection() throws IOException {
        for (PoolKeys keys :
                new PoolKeys[] {PoolKeys.none(), PoolKeys.of("a secret of 16 b".getBytes(StandardCharsets.US_ASCII))}) {
            StatefileStore writes = new StatefileStore(new PoolCodec(POOL, 1, keys), 5, disk);
            StatefileStore reads = new StatefileStore(new PoolCodec(POOL, 0, keys), 1, dirty);
            int at = HostSectionLayout.offset(1);
            Randoms random = new Randoms(12, 3);
            HostSection old = random.section();
            HostSection next = random.section();
            writes.writeSection(next);
            byte[] after = Arrays.copyOfRange(disk.bytes, at, at + SEALED);
            writes.writeSection(old);
            byte[] before = Arrays.copyOfRange(disk.bytes, at, at + SEALED);
            reads.readInPlace(snapshot, 0);
            Map<String, String> shown = content(snapshot.section[1]);
            int refused = 0;
            for (int cut = Integer.BYTES; cut < SEALED; cut += Integer.BYTES) {
                System.arraycopy(after, 0, disk.bytes, at, cut);
                System.arraycopy(before, cut, disk.bytes, at + cut, SEALED - cut);
                boolean mixed = !Arrays.equals(before, 0, cut, after, 0, cut)
                        && !Arrays.equals(before, cut, SEALED, after, cut, SEALED);
                reads.readInPlace(snapshot, 0);
                if (mixed) {
                    refused++;
                    assertNotEquals(SectionStatus.VALID, snapshot.status[1], "cut at " + cut);
                    assertEquals(shown, content(snapshot.section[1]), "cut at " + cut);
                }
                System.arraycopy(before, 0, disk.bytes, at, SEALED);
                reads.readInPlace(snapshot, 0);
            }
            assertTrue(refused > 200, refused + " mixtures");
        }
    }

    @Test
    void shouldKeepTheAgesWhenTheWholeReadFails() throws IOException {
        writer(1).writeSection(new Randoms(13, 3).section());
        reader.readInPlace(snapshot, 0);
        Map<String, String> shown = content(snapshot.section[1]);
        disk.badPages.addAll(Arrays.asList(0, 1, 2, 3));
        for (int read = 0; read < 3; read++) {
            assertThrows(IOException.class, () -> reader.readInPlace(snapshot, 0));
            assertEquals(SectionStatus.UNREADABLE, snapshot.status[1]);
            assertEquals(shown, content(snapshot.section[1]));
        }
    }

    @Test
    void shouldCopyAndEncodeASectionWhoseAgesLieInPlace() throws IOException {
        HostSection written = new Randoms(14, 3).section();
        writer(1).writeSection(written);
        reader.readInPlace(snapshot, 0);
        HostSection copy = new HostSection();
        copy.copyFrom(snapshot.section[1]);
        assertEquals(content(snapshot.section[1]), Fields.of(copy));
        byte[] before = disk.bytes.clone();
        writer(1).writeSection(snapshot.section[1]);
        assertTrue(Arrays.equals(before, disk.bytes));
    }

    @Test
    void shouldNotLookAtTheAdditiveChecksumOfASealedSection() throws IOException {
        writer(1).writeSection(new Randoms(15, 3).section());
        int at = HostSectionLayout.offset(1);
        disk.putInt(at + HostSectionLayout.CHECKSUM, ~disk.getInt(at + HostSectionLayout.CHECKSUM));
        reader.readInPlace(snapshot, 0);
        assertEquals(SectionStatus.CORRUPT, snapshot.status[1], "it is sealed too");
        CheckedMemory page = CheckedMemory.allocate(CheckedMemory.PAGE_BYTES);
        page.putBytes(0, disk.bytes, at, CheckedMemory.PAGE_BYTES);
        new Trailer(new PoolIds(POOL), PoolKeys.none().seal()).seal(page, 0, HostSectionLayout.TRAILER);
        page.getBytes(0, disk.bytes, at, CheckedMemory.PAGE_BYTES);
        reader.readInPlace(snapshot, 0);
        assertEquals(SectionStatus.VALID, snapshot.status[1]);
    }
}
