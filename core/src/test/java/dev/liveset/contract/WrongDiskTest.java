package dev.liveset.contract;

import static dev.liveset.contract.Rejection.assertRejected;

import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract rejects a correct disk to which one flaw is added. */
class WrongDiskTest {
    private static final int BLOCK = StatefileVdi.ALIGNMENT_BYTES;

    private enum Flaw {
        CACHES_READS,
        SHORT_WRITES,
        SKIPS_ZEROS,
        LARGE_BLOCKS,
        REWINDS,
        SHARES_BUFFER,
        SHORT_READS
    }

    @TempDir
    Path directory;

    @Test
    void shouldRejectADiskThatCachesItsReads() throws Exception {
        assertRejected("missed a write", with(Flaw.CACHES_READS)::shouldShowEveryWriteToTheOtherHostAtOnce);
    }

    @Test
    void shouldRejectADiskThatCutsALargeWriteShort() throws Exception {
        assertRejected("incomplete", with(Flaw.SHORT_WRITES)::shouldKeepALargeWriteForTheNextHandle);
    }

    @Test
    void shouldRejectADiskThatSkipsZeros() throws Exception {
        assertRejected("should be zeros", with(Flaw.SKIPS_ZEROS)::shouldWriteZerosAndLeaveTheBlocksBesideThemAlone);
    }

    @Test
    void shouldRejectADiskThatRewritesTheNextBlock() throws Exception {
        assertRejected("undid", with(Flaw.LARGE_BLOCKS)::shouldKeepConcurrentWritesToNeighbouringBlocks);
    }

    @Test
    void shouldRejectADiskThatRewindsTheBuffer() throws Exception {
        assertRejected("ignored the position", with(Flaw.REWINDS)::shouldUseABufferOnlyFromItsPositionToItsLimit);
    }

    @Test
    void shouldRejectADiskThatHidesAShortRead() throws Exception {
        assertRejected("a read beyond the end", with(Flaw.SHORT_READS)::shouldFailBeyondTheEndAndStillWorkAfterwards);
    }

    @Test
    void shouldRejectADiskWhoseConcurrentCallsShareABuffer() throws Exception {
        assertRejected("mixed up", with(Flaw.SHARES_BUFFER)::shouldKeepConcurrentCallsApartIfItAllowsThem);
    }

    private StatefileVdiContract with(Flaw flaw) throws IOException {
        Phaser writers = new Phaser(flaw == Flaw.SHARES_BUFFER ? StatefileVdiContract.CALLERS : 2);
        FileVdiContractTest contract = new FileVdiContractTest() {
            @Override
            protected StatefileVdi open(int host) {
                return new Flawed(super.open(host), flaw, writers, new ConcurrentHashMap<>());
            }
        };
        contract.createFile(directory);
        return contract;
    }

    private record Flawed(StatefileVdi disk, Flaw flaw, Phaser writers, Map<Long, ByteBuffer> cache)
            implements StatefileVdi {
        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            if (flaw == Flaw.CACHES_READS && cache.containsKey(offset)) {
                into.put(cache.get(offset).rewind());
            } else if (flaw != Flaw.SHORT_READS || offset + into.remaining() <= sizeBytes()) {
                disk.read(offset, into.duplicate());
                cache.put(offset, ByteBuffer.allocate(into.remaining()).put(into));
            }
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            cache.clear();
            switch (flaw) {
                case SHORT_WRITES -> disk.write(offset, from.limit(16 * BLOCK));
                case REWINDS -> disk.write(offset, from.rewind());
                case SKIPS_ZEROS -> disk.write(offset, from.equals(ByteBuffer.allocate(BLOCK)) ? from.limit(0) : from);
                case LARGE_BLOCKS -> {
                    ByteBuffer large = ByteBuffer.allocate(2 * BLOCK);
                    disk.read(0, large);
                    writers.arriveAndAwaitAdvance();
                    disk.write(0, large.position((int) offset).put(from).clear());
                }
                case SHARES_BUFFER -> {
                    cache.put(-1L, from);
                    writers.arriveAndAwaitAdvance();
                    disk.write(offset, cache.get(-1L).duplicate());
                }
                default -> disk.write(offset, from);
            }
        }

        @Override
        public boolean allowsConcurrentCalls() {
            return flaw == Flaw.SHARES_BUFFER;
        }

        @Override
        public long sizeBytes() throws IOException {
            return disk.sizeBytes();
        }

        @Override
        public void close() throws IOException {
            disk.close();
        }
    }
}
