package dev.liveset.codec.formats;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.TestPool;
import dev.liveset.runtime.disk.DeadlineVdi;
import dev.liveset.runtime.disk.ParkingThread;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class InPlaceReadsTest {
    private final BlockingQueue<ByteBuffer> filled = new LinkedBlockingQueue<>();

    private StatefileVdi disk(CompletableFuture<?> returns) {
        return new StatefileVdi() {
            @Override
            public long sizeBytes() {
                return 1 << 20;
            }

            @Override
            public void read(long offset, ByteBuffer into) {
                if (offset == 0) {
                    filled.add(into);
                }
                returns.join();
                into.position(into.limit());
            }

            @Override
            public void write(long offset, ByteBuffer from) {}

            @Override
            public void close() {}
        };
    }

    @Test
    void shouldLendItsOwnBufferAndLeaveItToAReadThatHangs() throws Exception {
        CompletableFuture<Void> returns = new CompletableFuture<>();
        StatefileVdi working = disk(CompletableFuture.completedFuture(null));
        StatefileSnapshot snapshot = new StatefileSnapshot();
        try (DeadlineVdi hanging = new DeadlineVdi(() -> new ParkingThread("disk"), disk(returns), 1_000_000);
                StatefileStore store =
                        new StatefileStore(new PoolCodec(TestPool.strict(), 0, PoolKeys.none()), 1, working)) {
            store.readInPlace(snapshot, 0);
            ByteBuffer own = filled.take();
            store.readInPlace(snapshot, 0);
            filled.clear();

            store.use(hanging);
            assertThrows(IOException.class, () -> store.readInPlace(snapshot, 0));
            assertSame(own, filled.take());

            store.use(working);
            store.readInPlace(snapshot, 0);
            store.readInPlace(snapshot, 0);
            assertTrue(filled.size() >= 2);
            filled.forEach(buffer -> assertNotSame(own, buffer));
        } finally {
            returns.complete(null);
        }
    }
}
