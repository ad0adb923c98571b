package dev.liveset.runtime.disk;

import dev.liveset.runtime.threads.DaemonThreads;
import java.io.InterruptedIOException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A real {@link DiskThread}. It and its caller park, because a notified thread would wake just to wait for a lock. */
public final class ParkingThread implements DiskThread {
    private static final long END_MILLIS = 100;

    private final Thread thread;
    private volatile Thread caller;
    private volatile Runnable next;
    private volatile Runnable last;
    private volatile BooleanSupplier isIdle = () -> true;

    public ParkingThread(String name) {
        thread = DaemonThreads.start(name, this::serve);
    }

    @Override
    public void run(Runnable call, BooleanSupplier hasReturned, long deadlineNanos) throws InterruptedIOException {
        caller = Thread.currentThread();
        isIdle = hasReturned;
        next = call;
        LockSupport.unpark(thread);
        if (last != null) { // The thread may have ended just before it could see this call.
            throw new InterruptedIOException("the disk is closed");
        }
        long untilNanos = System.nanoTime() + deadlineNanos;
        for (long left = deadlineNanos;
                left > 0 && !hasReturned.getAsBoolean();
                left = untilNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
            if (Thread.interrupted()) {
                throw new InterruptedIOException("interrupted while waiting for the disk");
            }
        }
    }

    private void serve() {
        while (last == null || next != null) {
            Runnable call = next;
            if (call == null) {
                LockSupport.park();
                // Liveset never interrupts this thread, since that would close the file during an I/O. Keep waiting.
                Thread.interrupted();
            } else {
                next = null;
                call.run();
                LockSupport.unpark(caller);
            }
        }
        last.run();
    }

    @Override
    public void end(Runnable task) {
        last = task;
        LockSupport.unpark(thread);
        // A dead disk may hold many of these threads, and the next cycle must not wait for each.
        if (isIdle.getAsBoolean()) {
            DaemonThreads.awaitEnd(thread, END_MILLIS);
        }
    }
}
