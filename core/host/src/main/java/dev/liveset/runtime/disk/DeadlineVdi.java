package dev.liveset.runtime.disk;

import dev.liveset.LivesetException;
import dev.liveset.codec.InPlaceReads;
import dev.liveset.runtime.support.DaemonThreads;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Wraps a disk so that calls fail at a deadline instead of hanging. A dead storage array would otherwise block the
 * statefile thread, which could then not switch to another disk. The calls use a private thread and buffer, so one that
 * returns late cannot touch the caller's memory. Until it returns, all further calls fail immediately.
 *
 * <p>The lock only makes callers take turns. The two threads park, because a notified thread would wake just to wait for
 * the lock.
 */
public final class DeadlineVdi implements StatefileVdi, InPlaceReads {
    private static final long CLOSE_MILLIS = 100;

    private enum Call {
        SIZE,
        READ,
        WRITE
    }

    private final Supplier<StatefileVdi> opener;
    private final long deadlineNanos;
    private final Thread thread;
    private volatile StatefileVdi disk;
    private volatile Thread caller;
    private volatile boolean closed;

    /** The call in progress, or null. During a call, only the private thread may use the fields below. */
    private volatile Call call;

    private ByteBuffer buffer = ByteBuffer.allocate(0);
    /** The private buffer, or the one that the caller of {@link #readInPlace} has lent. */
    private ByteBuffer target;

    private long offset;
    private long size;
    private Throwable failure;

    /** Takes ownership of an open disk. */
    public DeadlineVdi(String threadName, StatefileVdi open, long deadlineNanos) {
        this(threadName, open, null, deadlineNanos);
    }

    /** Opens the disk during the first call, within that call's deadline. */
    public DeadlineVdi(String threadName, Supplier<StatefileVdi> opener, long deadlineNanos) {
        this(threadName, null, opener, deadlineNanos);
    }

    private DeadlineVdi(String threadName, StatefileVdi open, Supplier<StatefileVdi> opener, long deadlineNanos) {
        this.disk = open;
        this.opener = opener;
        this.deadlineNanos = deadlineNanos;
        thread = DaemonThreads.start(threadName, this::serve);
    }

    @Override
    public synchronized long sizeBytes() throws IOException {
        prepare(0, 0);
        await(Call.SIZE);
        return size;
    }

    @Override
    public synchronized void read(long at, ByteBuffer into) throws IOException {
        int length = into.remaining();
        prepare(at, length);
        await(Call.READ);
        into.put(buffer.limit(length).position(0));
    }

    @Override
    public synchronized void readInPlace(long at, ByteBuffer into) throws IOException {
        prepare(at, 0);
        target = into;
        await(Call.READ);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public synchronized boolean keeps(ByteBuffer lent) {
        return call != null && target == lent;
    }

    @Override
    public synchronized void write(long at, ByteBuffer from) throws IOException {
        prepare(at, from.remaining());
        buffer.put(from).flip();
        await(Call.WRITE);
    }

    @Override
    public String warning() {
        StatefileVdi open = disk;
        return open == null ? "" : open.warning();
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the disk is closed");
        }
    }

    private void prepare(long at, int length) throws IOException {
        requireOpen();
        if (call != null) {
            throw hangs();
        }
        if (buffer.capacity() < length) {
            buffer = ByteBuffer.allocateDirect(length + 2 * ALIGNMENT_BYTES).alignedSlice(ALIGNMENT_BYTES);
        }
        buffer.clear().limit(length);
        target = buffer;
        offset = at;
        failure = null;
    }

    private void await(Call next) throws IOException {
        caller = Thread.currentThread();
        call = next;
        LockSupport.unpark(thread);
        requireOpen(); // The private thread may have ended just before it could see this call.
        long untilNanos = System.nanoTime() + deadlineNanos;
        while (call != null) {
            long leftNanos = untilNanos - System.nanoTime();
            if (leftNanos <= 0) {
                throw hangs();
            }
            LockSupport.parkNanos(leftNanos);
            if (Thread.interrupted()) {
                throw new InterruptedIOException("interrupted while waiting for the disk");
            }
        }
        if (failure instanceof IOException e) {
            throw e;
        } else if (failure instanceof RuntimeException e) {
            throw e;
        } else if (failure instanceof Error e) {
            throw e;
        }
    }

    private IOException hangs() {
        return new IOException(
                "it has not answered for more than " + TimeUnit.NANOSECONDS.toSeconds(deadlineNanos) + " s");
    }

    private void serve() {
        for (Call next = take(); next != null; next = take()) {
            try {
                carryOut(next);
                done(null);
            } catch (IOException | RuntimeException | Error e) {
                done(e);
            }
        }
        if (disk != null) {
            closeQuietly(disk);
        }
    }

    private void carryOut(Call next) throws IOException {
        if (disk == null) {
            try {
                disk = opener.get();
            } catch (LivesetException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        switch (next) {
            case SIZE -> size = disk.sizeBytes();
            case READ -> disk.read(offset, target);
            case WRITE -> disk.write(offset, buffer);
        }
    }

    /** Returns the next call, or null once this disk is closed. */
    private Call take() {
        while (call == null && !closed) {
            LockSupport.park();
            // Liveset never interrupts this thread, since that would close the file during an I/O. Keep waiting.
            Thread.interrupted();
        }
        return call;
    }

    private void done(Throwable trouble) {
        failure = trouble;
        call = null;
        LockSupport.unpark(caller);
    }

    /** A hung disk is closed when its call returns. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
        DaemonThreads.awaitEnd(thread, CLOSE_MILLIS);
    }

    static void closeQuietly(StatefileVdi disk) {
        try {
            disk.close();
        } catch (IOException e) {
            // Every write was durable when it returned, so nothing is lost.
        }
    }
}
