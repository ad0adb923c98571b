package org.example.qemu;

import java.io.Closeable;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Ends I/O that hangs by closing its connection, because Java has no timeout for a write or a Unix socket. */
final class Deadline {
    static final int SECONDS = 20;

    private static final ScheduledExecutorService TIMER = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "qemu-deadline");
        thread.setDaemon(true);
        return thread;
    });

    private Deadline() {}

    static <T> T on(Closeable connection, Callable<T> io) throws Exception {
        Callable<Boolean> close = () -> {
            connection.close();
            return true;
        };
        Future<?> timer = TIMER.schedule(close, SECONDS, TimeUnit.SECONDS);
        try {
            return io.call();
        } finally {
            timer.cancel(false);
        }
    }
}
