package dev.liveset.runtime.disk;

import dev.liveset.statefile.StatefileVdi;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** A disk in memory that holds the calls beyond an offset until a test lets them go. */
final class HeldDisk implements StatefileVdi {
    /** Gets a permit for each call that is held. */
    final Semaphore held = new Semaphore(0);
    /** Lets the calls go on, or makes them throw. */
    final CompletableFuture<Void> outcome = new CompletableFuture<>();

    final CompletableFuture<Void> closed = new CompletableFuture<>();
    final byte[] bytes;
    volatile long holdsFrom = Long.MAX_VALUE;
    volatile boolean isConcurrent = true;

    HeldDisk(long sizeBytes) {
        bytes = new byte[(int) sizeBytes];
    }

    @Override
    public long sizeBytes() {
        return bytes.length;
    }

    @Override
    public void read(long offset, ByteBuffer into) {
        pass(offset);
        into.put(bytes, (int) offset, into.remaining());
    }

    @Override
    public void write(long offset, ByteBuffer from) {
        pass(offset);
        from.get(bytes, (int) offset, from.remaining());
    }

    private void pass(long offset) {
        if (offset >= holdsFrom) {
            held.release();
            outcome.join();
        }
    }

    @Override
    public boolean allowsConcurrentCalls() {
        return isConcurrent;
    }

    @Override
    public void close() {
        closed.complete(null);
    }
}
