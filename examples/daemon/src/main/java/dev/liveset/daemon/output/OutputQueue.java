package dev.liveset.daemon.output;

import dev.liveset.runtime.threads.DaemonThreads;
import java.io.PrintStream;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A bounded queue for a host's standard output, so that a slow reader never blocks the host. */
public final class OutputQueue {
    private static final int CAPACITY = 500;

    private record Line(String text, CountDownLatch written) {}

    private final ArrayBlockingQueue<Line> lines = new ArrayBlockingQueue<>(CAPACITY);
    private final PrintStream out;

    /** Writes to this stream from a thread of its own. */
    public OutputQueue(PrintStream out) {
        this.out = out;
        DaemonThreads.start("outbox", this::write);
    }

    /** Queues the line, or drops it when too many wait. */
    public void send(String text) {
        lines.offer(new Line(text, new CountDownLatch(1)));
    }

    /** Queues the line and waits until it is written, but no longer than this. */
    public void send(String text, long waitMillis) {
        Line line = new Line(text, new CountDownLatch(1));
        if (lines.offer(line)) {
            try {
                line.written.await(waitMillis, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void write() {
        try {
            while (true) {
                Line line = lines.take();
                out.println(line.text);
                out.flush();
                line.written.countDown();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
