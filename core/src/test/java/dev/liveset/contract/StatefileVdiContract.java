package dev.liveset.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What Liveset expects of a {@link StatefileVdi}, as tests to inherit. <b>They overwrite the disk</b>, so never give them
 * the statefile of a pool. They cannot see whether a write survives a power cut, or a cache that all handles share.
 */
@NullMarked
@Timeout(300)
public abstract class StatefileVdiContract {
    /** The size that the disk must have at least. */
    protected static final int MIN_BYTES = 2 << 20;

    private static final int BLOCK = StatefileVdi.ALIGNMENT_BYTES;
    private static final int ROUNDS = 50;
    /** The most calls that a host makes at once. */
    static final int CALLERS = 36;

    /**
     * Opens a new handle, which the test closes. All handles of one test lead to the same disk. If you can, give each host
     * its own mount or connection, so that the two share no cache.
     *
     * @param host 0 or 1
     */
    protected abstract StatefileVdi open(int host) throws Exception;

    @Test
    void shouldShowEveryWriteToTheOtherHostAtOnce() throws Exception {
        try (StatefileVdi one = open(0);
                StatefileVdi other = open(1)) {
            for (int round = 0; round < 4; round++) {
                StatefileVdi writer = round % 2 == 0 ? one : other;
                writer.write(BLOCK, content(1, round));
                assertHolds(
                        content(1, round), one, BLOCK, "host 0 missed a write; neither reads nor writes may be cached");
                assertHolds(
                        content(1, round),
                        other,
                        BLOCK,
                        "host 1 missed a write; neither reads nor writes may be cached");
            }
        }
    }

    @Test
    void shouldKeepALargeWriteForTheNextHandle() throws Exception {
        int blocks = MIN_BYTES / BLOCK;
        try (StatefileVdi writer = open(0)) {
            assertTrue(writer.sizeBytes() >= MIN_BYTES, "give these tests a disk of at least 2 MiB");
            writer.write(0, content(blocks, 1));
        }
        try (StatefileVdi reader = open(1)) {
            assertHolds(content(blocks, 1), reader, 0, "a large write or read was incomplete");
        }
    }

    @Test
    void shouldWriteZerosAndLeaveTheBlocksBesideThemAlone() throws Exception {
        try (StatefileVdi one = open(0);
                StatefileVdi other = open(1)) {
            one.write(0, content(3, 2));
            other.write(BLOCK, zeros(1));
            assertHolds(content(3, 2).put(BLOCK, new byte[BLOCK]), one, 0, "exactly one block should be zeros");
        }
    }

    /** A disk that reads, changes and writes a larger unit would undo another host's heartbeat. */
    @Test
    void shouldKeepConcurrentWritesToNeighbouringBlocks() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        CyclicBarrier together = new CyclicBarrier(2);
        try (StatefileVdi one = open(0);
                StatefileVdi other = open(1)) {
            for (int round = 0; round < ROUNDS; round++) {
                ByteBuffer both = content(2, round);
                for (Future<?> write : threads.invokeAll(
                        List.of(writing(one, 0, both, together), writing(other, BLOCK, both, together)))) {
                    write.get();
                }
                assertHolds(both, one, 0, "a write undid the other host's write to the next block");
            }
        } finally {
            threads.shutdown();
        }
    }

    private static Callable<Integer> writing(StatefileVdi disk, int offset, ByteBuffer image, CyclicBarrier together) {
        return () -> {
            together.await();
            disk.write(offset, image.slice(offset, BLOCK));
            return offset;
        };
    }

    /** A handle that shares a buffer or a file position between its calls would mix up the hosts' records. */
    @Test
    void shouldKeepConcurrentCallsApartIfItAllowsThem() throws Exception {
        try (StatefileVdi disk = open(0)) {
            int callers = disk.allowsConcurrentCalls() ? CALLERS : 1;
            ExecutorService threads = Executors.newFixedThreadPool(callers);
            CyclicBarrier together = new CyclicBarrier(callers);
            try {
                for (int round = 0; round < 10; round++) {
                    List<Callable<Boolean>> calls = new ArrayList<>();
                    ByteBuffer image = content(2 * callers, round);
                    for (int at = 0; at < image.limit(); at += 2 * BLOCK) {
                        calls.add(readsBack(disk, at, image.slice(at, 2 * BLOCK), together));
                    }
                    for (Future<Boolean> call : threads.invokeAll(calls)) {
                        assertTrue(call.get(), "calls on one handle were mixed up");
                    }
                    assertHolds(image, disk, 0, "writes on one handle were mixed up");
                }
            } finally {
                threads.shutdown();
            }
        }
    }

    private static Callable<Boolean> readsBack(
            StatefileVdi disk, int offset, ByteBuffer bytes, CyclicBarrier together) {
        ByteBuffer found = zeros(bytes.remaining() / BLOCK);
        return () -> {
            together.await();
            disk.write(offset, bytes.duplicate());
            disk.read(offset, found);
            return bytes.equals(found.clear());
        };
    }

    @Test
    void shouldUseABufferOnlyFromItsPositionToItsLimit() throws Exception {
        try (StatefileVdi disk = open(0)) {
            disk.write(0, zeros(3));
            ByteBuffer from = content(3, 3);
            disk.write(0, from.position(BLOCK).limit(2 * BLOCK));
            assertEquals(content(3, 3), from.clear(), "a write changed the bytes of its buffer");
            assertHolds(zeros(3).put(0, from, BLOCK, BLOCK), disk, 0, "a write ignored the position or the limit");

            ByteBuffer into = content(3, 4);
            disk.read(0, into.position(BLOCK).limit(2 * BLOCK));
            assertEquals(
                    content(3, 4).put(BLOCK, from, BLOCK, BLOCK),
                    into.clear(),
                    "a read ignored the position or the limit");
        }
    }

    @Test
    void shouldFailBeyondTheEndAndStillWorkAfterwards() throws Exception {
        try (StatefileVdi disk = open(0)) {
            long size = disk.sizeBytes();
            long last = size / BLOCK * BLOCK - BLOCK;
            for (long offset : List.of(last, last + BLOCK)) {
                assertThrows(IOException.class, () -> disk.read(offset, zeros(2)), "a read beyond the end");
                assertThrows(IOException.class, () -> disk.write(offset, content(2, 5)), "a write beyond the end");
            }
            assertEquals(size, disk.sizeBytes(), "the size has changed");
            disk.write(last, content(1, 6));
            assertHolds(content(1, 6), disk, last, "the last block was not stored");
        }
    }

    private static void assertHolds(ByteBuffer expected, StatefileVdi disk, long offset, String otherwise)
            throws IOException {
        ByteBuffer found =
                content(expected.remaining() / BLOCK, -1); // Liveset reuses its buffers without clearing them.
        disk.read(offset, found);
        int at = expected.mismatch(found.clear());
        assertTrue(at < 0, () -> otherwise + " (byte " + (offset + at) + ")");
    }

    private static ByteBuffer zeros(int blocks) {
        return ByteBuffer.allocateDirect((blocks + 1) * BLOCK)
                .alignedSlice(BLOCK)
                .slice(0, blocks * BLOCK);
    }

    private static ByteBuffer content(int blocks, long seed) {
        byte[] bytes = new byte[blocks * BLOCK];
        new Random(seed).nextBytes(bytes);
        return zeros(blocks).put(0, bytes);
    }
}
