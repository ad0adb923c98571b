package dev.liveset.runtime.disk;

import dev.liveset.LivesetException;
import dev.liveset.codec.InPlaceReads;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Wraps a disk so that calls fail at a deadline instead of hanging. A dead storage array would otherwise block the
 * statefile thread, which could then not switch to another disk. The calls use a private thread and buffer, so one that
 * returns late cannot touch the caller's memory. Until it returns, all further calls fail immediately.
 */
public final class DeadlineVdi implements StatefileVdi, InPlaceReads {

    private enum Call {
        SIZE,
        READ,
        WRITE
    }

    private final Supplier<StatefileVdi> opener;
    private final long deadlineNanos;
    private final DiskThread thread;
    private final Runnable serve = this::serve;
    private final BooleanSupplier hasReturned = () -> !isHanging();
    private volatile StatefileVdi disk;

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
    public DeadlineVdi(DiskThread thread, StatefileVdi open, long deadlineNanos) {
        this(thread, open, null, deadlineNanos);
    }

    /** Opens the disk during the first call, within that call's deadline. */
    public DeadlineVdi(DiskThread thread, Supplier<StatefileVdi> opener, long deadlineNanos) {
        this(thread, null, opener, deadlineNanos);
    }

    private DeadlineVdi(DiskThread thread, StatefileVdi open, Supplier<StatefileVdi> opener, long deadlineNanos) {
        this.disk = open;
        this.opener = opener;
        this.deadlineNanos = deadlineNanos;
        this.thread = thread;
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

    /** Whether a call has yet to return. */
    boolean isHanging() {
        return call != null;
    }

    boolean isWriting() {
        return call == Call.WRITE;
    }

    boolean hasOpened() {
        return disk != null;
    }

    private void prepare(long at, int length) throws IOException {
        if (closed) {
            throw new IOException("the disk is closed");
        }
        if (isHanging()) {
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
        call = next;
        thread.run(serve, hasReturned, deadlineNanos);
        if (isHanging()) {
            throw hangs();
        } else if (failure instanceof IOException e) {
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
        try {
            carryOut(call);
        } catch (IOException | RuntimeException | Error e) {
            failure = e;
        }
        call = null;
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

    /** A hung disk is closed when its call returns. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            thread.end(() -> {
                if (disk != null) {
                    closeQuietly(disk);
                }
            });
        }
    }

    static void closeQuietly(StatefileVdi disk) {
        try {
            disk.close();
        } catch (IOException e) {
            // Every write was durable when it returned, so nothing is lost.
        }
    }
}
