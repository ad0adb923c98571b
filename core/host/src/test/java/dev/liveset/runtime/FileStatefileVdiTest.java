package dev.liveset.runtime;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.LivesetException;
import dev.liveset.runtime.disk.DirectFile;
import dev.liveset.runtime.disk.DirectFile.Blocks;
import dev.liveset.runtime.disk.PathIdentityCheck;
import dev.liveset.runtime.files.MountTable;
import dev.liveset.runtime.host.Mount;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FileStatefileVdiTest {
    @TempDir
    Path directory;

    @Test
    void shouldRefuseWhatIsNoPlainFile() {
        LivesetException device =
                assertThrows(LivesetException.class, () -> FileStatefileVdi.open(Path.of("/dev/null")));
        assertTrue(device.getMessage().contains("not a plain file"), device::getMessage);
        LivesetException missing =
                assertThrows(LivesetException.class, () -> FileStatefileVdi.open(directory.resolve("none")));
        assertEquals(LivesetException.Code.CANNOT_ACCESS_STATEFILE, missing.code());
    }

    /** A file system with small blocks, and NFS, whose blocks are as large as its largest write. */
    @ParameterizedTest
    @EnumSource(names = {"PAGES", "LARGER"})
    void shouldSeePastThePageCacheWhatAnotherMachineWrote(Blocks blocks) throws Exception {
        try (TwoMounts mounts = TwoMounts.create(directory, 73 * 4096, (byte) 99);
                FileStatefileVdi one = FileStatefileVdi.open(mounts.one(), "nfs4", blocks, System::nanoTime);
                FileStatefileVdi other = FileStatefileVdi.open(mounts.other(), "nfs4", blocks, System::nanoTime);
                FileStatefileVdi cached =
                        FileStatefileVdi.open(mounts.other(), "ext2", Blocks.PAGES, System::nanoTime)) {
            ByteBuffer whole = ByteBuffer.allocate((int) one.sizeBytes());
            cached.read(0, whole.duplicate());
            for (int page : new int[] {1, 16, 72}) {
                byte[] written = new byte[4096];
                Arrays.fill(written, (byte) page);
                one.write(page * 4096L, ByteBuffer.wrap(written));
                whole.put(page * 4096, written);
            }
            ByteBuffer seen = ByteBuffer.allocateDirect(whole.capacity());
            other.read(0, seen);
            assertEquals(whole, seen.flip());
            ByteBuffer single = ByteBuffer.allocate(4096);
            other.read(72 * 4096, single);
            assertEquals(whole.slice(72 * 4096, 4096), single.flip());
            EOFException end = assertThrows(EOFException.class, () -> other.read(72 * 4096, ByteBuffer.allocate(8192)));
            assertTrue(end.getMessage().contains("has no byte " + 73 * 4096), end::getMessage);

            ByteBuffer old = ByteBuffer.allocate(4096);
            cached.read(4096, old);
            assertEquals(
                    99, old.get(0), "the page cache of the second mount is up to date, so this test proves nothing");
        }
    }

    @Test
    void shouldRefuseByItsNameASharedFileSystemThatKnowsNoWayPastTheCache() {
        Path file = Path.of("/proc/self/comm"); // A plain file to the system, but one without direct I/O.
        assumeTrue(Files.isRegularFile(file), "no Linux");
        LivesetException refused = assertThrows(
                LivesetException.class, () -> FileStatefileVdi.open(file, "vboxsf", Blocks.PAGES, System::nanoTime));
        assertTrue(
                refused.getMessage().contains("(vboxsf) that cannot be read past the page cache"), refused::getMessage);
        LivesetException large = assertThrows(
                LivesetException.class,
                () -> FileStatefileVdi.open(image(4096), "ceph", Blocks.LARGER, System::nanoTime));
        assertTrue(large.getMessage().contains("(ceph) that writes more than 4096 bytes at once"), large::getMessage);
        assertEquals("proc", assertDoesNotThrow(() -> Mount.typeOf(file)));
    }

    @Test
    void shouldFailWhileItsPathLeadsToAnotherFile() throws Exception {
        Path path = image(4096);
        Path aside = directory.resolve("aside");
        AtomicLong clock = new AtomicLong();
        try (FileStatefileVdi vdi = FileStatefileVdi.open(path, "tmpfs", Blocks.PAGES, clock::get)) {
            vdi.write(0, ByteBuffer.allocate(4096));
            Files.move(path, aside);
            clock.addAndGet(PathIdentityCheck.PERIOD_NANOS);
            lost(vdi, "was deleted, moved or unmounted");
            image(4096);
            lost(vdi, "was replaced by another file");
            Files.move(aside, path, StandardCopyOption.REPLACE_EXISTING);
            vdi.write(0, ByteBuffer.allocate(4096)); // The pool's own file is back.
        }
    }

    private void lost(FileStatefileVdi vdi, String what) {
        for (Executable io : List.<Executable>of(
                () -> vdi.read(0, ByteBuffer.allocate(4096)), () -> vdi.write(0, ByteBuffer.allocate(4096)))) {
            IOException lost = assertThrows(IOException.class, io);
            assertTrue(lost.getMessage().contains(directory.resolve("statefile") + " " + what), lost::getMessage);
        }
    }

    /** As a file that was only lengthened: it has its size, but no place. */
    @Test
    void shouldNotBeFormattedWhereItsFileSystemIsFull() throws Exception {
        try (TwoMounts mounts = TwoMounts.create(directory, 4096, (byte) 1)) {
            Path path = mounts.one().resolveSibling("sparse");
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                file.setLength(TwoMounts.BYTES);
            }
            try (FileStatefileVdi vdi = FileStatefileVdi.open(path)) {
                vdi.requireFormattable(1 << 20);
                LivesetException full =
                        assertThrows(LivesetException.class, () -> vdi.requireFormattable(TwoMounts.BYTES));
                assertTrue(full.getMessage().contains("(No space left on device); make sure that"), full::getMessage);
            }
        }
    }

    @Test
    void shouldReadTheKernelsListOfMounts() throws Exception {
        String table = "36 35 98:0 /mnt1 /mnt/my\\040share rw,noatime master:1 - nfs4 server:/x rw,vers=4.2\nno mount";
        assertEquals(
                List.of(new MountTable.Entry(
                        "98:0", Path.of("/mnt/my share"), "nfs4", "server:/x", List.of("rw", "vers=4.2"))),
                MountTable.read(Files.writeString(directory.resolve("mountinfo"), table)));
        assertEquals("259:1048575", Mount.deviceNumber(0xfff1_03ffL));
    }

    @Test
    void shouldReadAMountTableWithAnyBytesInItsPaths() throws Exception {
        String table = """
                1 0 0:1 / /caf\u00e9 rw - vfat a rw
                2 0 0:2 / /caf\u00c3\u00a9 rw - nfs4 b rw
                3 0 0:3 / /a\rb%41#?\\134040\\9 rw - xfs c rw
                4 0 0:4 / /\\000 rw - xfs d rw
                """;
        List<MountTable.Entry> mounts =
                MountTable.read(Files.writeString(directory.resolve("mountinfo"), table, StandardCharsets.ISO_8859_1));
        assertEquals(
                List.of("vfat", "nfs4", "xfs"),
                mounts.stream().map(MountTable.Entry::type).toList());
        assertEquals("/caf%E9", mounts.get(0).point().toUri().getRawPath());
        assertEquals(Path.of("/a\rb%41#?\\040\\9"), mounts.get(2).point());
    }

    @Test
    void shouldTakeTheInnermostMountAndNoneInAChroot() {
        MountTable.Entry share = new MountTable.Entry("0:2", Path.of("/srv"), "nfs4", "", List.of());
        List<MountTable.Entry> mounts =
                List.of(share, new MountTable.Entry("0:1", Path.of("/"), "ext4", "", List.of()));
        assertEquals("nfs4", Mount.typeOf("0:9", Path.of("/srv/statefile"), mounts));
        assertEquals(Mount.UNKNOWN, Mount.typeOf("0:9", Path.of("/pool/statefile"), List.of(share)));
    }

    @Test
    void shouldOpenAFileOnAnUnknownFileSystemWithOrWithoutDirectIo() throws Exception {
        Path path = image(8192);
        for (Blocks blocks : List.of(Blocks.NO_DIRECT_IO, DirectFile.blocksOf(path))) {
            assumeTrue(blocks != Blocks.LARGER, "the temporary directory has larger blocks");
            try (FileStatefileVdi vdi = FileStatefileVdi.open(path, Mount.UNKNOWN, blocks, System::nanoTime)) {
                vdi.write(
                        4096, ByteBuffer.allocate(4096).putLong(0, blocks.name().length()));
                ByteBuffer found = ByteBuffer.allocate(4096);
                vdi.read(4096, found);
                assertEquals(blocks.name().length(), found.getLong(0));
            }
        }
    }

    /** Each view opens the statefile, and so does each second of a search for a lost one. */
    @Test
    void shouldTakeLittleDirectMemoryForAnOpen() throws Exception {
        Path path = image(8192);
        assumeTrue(DirectFile.blocksOf(path) != Blocks.NO_DIRECT_IO, "the temporary directory has no direct I/O");
        BufferPoolMXBean direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .findFirst()
                .orElseThrow();
        long before = direct.getTotalCapacity();

        FileStatefileVdi.open(path, "nfs4", Blocks.LARGER, System::nanoTime).close();

        assertTrue(direct.getTotalCapacity() - before < 1 << 20);
    }

    @Test
    void shouldLeaveOtherFilesReadableAfterFindingTheBlockSize() throws Exception {
        Path path = image(1 << 20);
        FutureTask<Integer> length = new FutureTask<>(() -> {
            DirectFile.blocksOf(path);
            return Files.readAllBytes(path).length;
        });
        new Thread(length).start(); // Its buffer cache is empty.
        assertEquals(1 << 20, length.get());
    }

    private Path image(int sizeBytes) throws Exception {
        return Files.write(directory.resolve("statefile"), new byte[sizeBytes]);
    }
}
