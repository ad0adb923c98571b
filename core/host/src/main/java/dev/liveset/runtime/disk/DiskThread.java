package dev.liveset.runtime.disk;

import java.io.InterruptedIOException;
import java.util.function.BooleanSupplier;

/** The thread on which a {@link DeadlineVdi} calls its disk. The simulator supplies one in virtual time. */
public interface DiskThread {
    /** Begins the call, and waits until it has returned or the deadline has passed. The previous call has returned. */
    void run(Runnable call, BooleanSupplier hasReturned, long deadlineNanos) throws InterruptedIOException;

    /** Runs the task after any call in progress, and then ends. Waits only briefly for that. */
    void end(Runnable last);
}
