package dev.liveset.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.io.machine.Libc;
import dev.liveset.io.machine.PageMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class BlockDeviceVdiTest {
    private static final int SECTOR = 4096;
    private static final int SIZE = 600 * SECTOR;

    @TempDir
    Path directory;

    private static ByteBuffer random(int size, long seed) {
        byte[] bytes = new byte[size];
        new Random(seed).nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    @Test
    void shouldTakeBuffersThatAreNotAligned() throws Exception {
        try (LoopDevice loop = LoopDevice.create(directory.resolve("disk"), SIZE);
                BlockDeviceVdi writer = BlockDeviceVdi.open(loop.path());
                BlockDeviceVdi reader = BlockDeviceVdi.open(loop.path())) {
            assertEquals(SIZE, writer.sizeBytes());
            ByteBuffer whole = random(SIZE, 1);
            writer.write(0, whole);
            assertFalse(whole.hasRemaining());

            ByteBuffer back =
                    ByteBuffer.allocateDirect(SIZE + 7).position(7).slice(); // An address that is no multiple.
            reader.read(0, back);
            assertFalse(back.hasRemaining());
            assertEquals(whole.flip(), back.flip());
        }
    }

    @Test
    void shouldNeedItsAlignmentOnThisVeryDevice() throws Exception {
        try (LoopDevice loop = LoopDevice.create(directory.resolve("disk"), SIZE);
                PageMemory memory = new PageMemory(2 * SECTOR);
                BlockDeviceVdi vdi = BlockDeviceVdi.open(loop.path())) {
            int fd = Libc.open(loop.path().toString(), Libc.O_RDWR | 0x4000, 0);
            try {
                // What a 512-byte disk would let pass, so that the tests above prove something.
                assertEquals(-Libc.EINVAL, Transfer.of(fd, false).move(memory.address(0, 512), 512, 512));
                assertEquals(SECTOR, Transfer.of(fd, false).move(memory.address(0, SECTOR), SECTOR, SECTOR));
            } finally {
                Libc.close(fd);
            }
            assertThrows(IllegalArgumentException.class, () -> vdi.read(512, ByteBuffer.allocate(SECTOR)));
            assertThrows(IllegalArgumentException.class, () -> vdi.read(0, ByteBuffer.allocate(512)));
            assertThrows(IllegalArgumentException.class, () -> vdi.write(-SECTOR, ByteBuffer.allocate(SECTOR)));
        }
    }

    @Test
    void shouldRefuseWhatLiesBeyondTheEnd() throws Exception {
        try (LoopDevice loop = LoopDevice.create(directory.resolve("disk"), SIZE);
                BlockDeviceVdi vdi = BlockDeviceVdi.open(loop.path())) {
            IOException e = assertThrows(IOException.class, () -> vdi.read(SIZE, ByteBuffer.allocate(SECTOR)));
            assertTrue(e.getMessage().contains("too short"), e::getMessage);
            assertThrows(IOException.class, () -> vdi.read(Long.MAX_VALUE & -SECTOR, ByteBuffer.allocate(2 * SECTOR)));
        }
    }

    @Test
    void shouldRefuseWhatIsNoBlockDeviceInOneSentence() throws IOException {
        Path file = Files.write(directory.resolve("plain"), new byte[SIZE]);
        LivesetException plain = assertThrows(LivesetException.class, () -> BlockDeviceVdi.open(file));
        assertEquals(Code.CANNOT_ACCESS_STATEFILE, plain.code());
        assertTrue(plain.getMessage().contains(file.toString()), plain::getMessage);
        LivesetException missing =
                assertThrows(LivesetException.class, () -> BlockDeviceVdi.open(directory.resolve("missing")));
        assertTrue(missing.getMessage().contains("does not exist"), missing::getMessage);
        LivesetException character =
                assertThrows(LivesetException.class, () -> BlockDeviceVdi.open(Path.of("/dev/null")));
        assertEquals(Code.CANNOT_ACCESS_STATEFILE, character.code());
    }

    @Test
    void shouldRefuseToFormatADiskThatIsMountedOrPartOfAnother() throws Exception {
        PoolConfig pool = pool();
        try (LoopDevice loop = LoopDevice.create(directory.resolve("disk"), 4 << 20)) {
            LoopDevice.run(
                    "mke2fs", "-q", "-t", "ext2", "-b", "4096", loop.path().toString());
            Path point = Files.createDirectories(directory.resolve("point"));
            assumeTrue(
                    LoopDevice.run("mount", "-t", "ext2", loop.path().toString(), point.toString())
                            .isEmpty(),
                    "nothing can be mounted here");
            try (BlockDeviceVdi vdi = BlockDeviceVdi.open(loop.path())) {
                LivesetException mounted = assertThrows(
                        LivesetException.class, () -> StatefileFormat.format(vdi, pool, 1, PoolKeys.none(), true));
                assertEquals(
                        "The disk " + loop.path() + " is mounted at " + point
                                + "; unmount it, or give the disk that is meant for the statefile.",
                        mounted.getMessage());
            } finally {
                LoopDevice.run("umount", point.toString());
            }
            try (BlockDeviceVdi vdi = BlockDeviceVdi.open(loop.path())) {
                LivesetException foreign = assertThrows(
                        LivesetException.class, () -> StatefileFormat.format(vdi, pool, 1, PoolKeys.none()));
                assertTrue(foreign.getMessage().contains("a file system (ext2"), foreign::getMessage);
                StatefileFormat.format(vdi, pool, 1, PoolKeys.none(), true);
                StatefileFormat.inspect(vdi, pool, PoolKeys.none());
            }
        }
    }

    private static PoolConfig pool() {
        HostId host = HostId.parse("10000000-1111-4222-8333-444444444400");
        Generation generation = Generation.parse("c0ffee00-1234-4567-89ab-cdef01234567");
        return new PoolConfig(
                "test",
                generation,
                List.of(new HostConfig(host, "one", List.of())),
                Timings.builder().build(),
                PoolConfig.Mode.STRICT);
    }

    @Test
    void shouldSayThatADiskIsReadOnly() throws Exception {
        try (LoopDevice loop = LoopDevice.create(directory.resolve("disk"), SIZE)) {
            LoopDevice.run("blockdev", "--setro", loop.path().toString());
            try (BlockDeviceVdi vdi = BlockDeviceVdi.open(loop.path())) {
                LivesetException refused = assertThrows(
                        LivesetException.class, () -> StatefileFormat.format(vdi, pool(), 1, PoolKeys.none()));
                assertTrue(refused.getMessage().contains("is read-only"), refused::getMessage);
            } finally {
                LoopDevice.run("blockdev", "--setrw", loop.path().toString()); // Or the next file would have it too.
            }
        }
    }

    @Test
    void shouldUseTheRoomOfADiskThatWasEnlarged() throws Exception {
        Path backing = directory.resolve("disk");
        try (LoopDevice loop = LoopDevice.create(backing, SIZE);
                BlockDeviceVdi vdi = BlockDeviceVdi.open(loop.path())) {
            Files.write(backing, new byte[SECTOR], StandardOpenOption.APPEND);
            assertEquals(
                    "", LoopDevice.run("losetup", "--set-capacity", loop.path().toString()));
            vdi.write(SIZE, ByteBuffer.allocate(SECTOR));
            assertEquals(SIZE + SECTOR, vdi.sizeBytes());
        }
    }

    @Test
    void shouldFailWhenItsPathLeadsToAnotherDisk() throws Exception {
        try (LoopDevice loop = LoopDevice.create(directory.resolve("disk"), SIZE);
                LoopDevice other = LoopDevice.create(directory.resolve("other"), SIZE)) {
            Path link = Files.createSymbolicLink(directory.resolve("link"), loop.path());
            AtomicLong clock = new AtomicLong();
            try (BlockDeviceVdi vdi = BlockDeviceVdi.open(link, clock::get)) {
                Files.delete(link);
                vdi.read(0, ByteBuffer.allocate(SECTOR)); // Its link is being renewed.
                Files.createSymbolicLink(link, other.path());
                clock.addAndGet(SameDevice.PERIOD_NANOS);
                IOException lost = assertThrows(IOException.class, () -> vdi.write(0, ByteBuffer.allocate(SECTOR)));
                assertTrue(lost.getMessage().contains(link + " leads to another disk"), lost::getMessage);
                Files.delete(link);
                Files.createSymbolicLink(link, loop.path());
                vdi.write(0, ByteBuffer.allocate(SECTOR));
            }
            // One disk with two cables: the kernel tells the same identity for both devices.
            Path known = Files.createDirectories(directory.resolve("known"));
            for (Path device : List.of(loop.path(), other.path())) {
                Path folder = Files.createDirectories(known.resolve(SameDevice.number(device)));
                Files.writeString(folder.resolve("wwid"), "naa.600140512345\n");
            }
            SameDevice cables = new SameDevice(link, known, clock::get);
            Files.delete(link);
            Files.createSymbolicLink(link, other.path());
            cables.require();
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldKeepMemoryAndFileUntilAHangingReadReturns() throws Exception {
        PageMemory memory = new PageMemory(64 * SECTOR);
        CountDownLatch hanging = new CountDownLatch(1);
        CountDownLatch cableBack = new CountDownLatch(1);
        AtomicInteger releases = new AtomicInteger();
        Transfer hangs = (address, length, offset) -> {
            if (offset > 0) {
                return length;
            }
            hanging.countDown();
            try {
                cableBack.await();
            } catch (InterruptedException e) {
                return -Libc.EINTR;
            }
            return length;
        };
        SameDevice same = new SameDevice(Path.of("disk"), directory, System::nanoTime);
        BlockDeviceVdi vdi = new BlockDeviceVdi(Path.of("disk"), same, SIZE, memory, hangs, hangs, () -> {
            releases.incrementAndGet();
            memory.close();
        });
        FutureTask<Void> reading = new FutureTask<>(() -> {
            vdi.read(0, ByteBuffer.allocate(SECTOR));
            return null;
        });
        new Thread(reading).start();
        hanging.await();

        ByteBuffer aligned = ByteBuffer.allocateDirect(2 * SECTOR).alignedSlice(SECTOR);
        vdi.read(SECTOR, aligned);
        vdi.write(SECTOR, aligned.flip());
        assertEquals(aligned.capacity(), aligned.position(), "other calls pass the one that hangs");
        vdi.close();
        assertEquals(0, releases.get());
        assertThrows(ClosedChannelException.class, () -> vdi.read(0, ByteBuffer.allocate(SECTOR)));

        cableBack.countDown();
        reading.get();
        assertEquals(1, releases.get());
        vdi.close();
        assertEquals(1, releases.get());
        assertThrows(ClosedChannelException.class, () -> vdi.write(0, ByteBuffer.allocate(SECTOR)));
    }
}
