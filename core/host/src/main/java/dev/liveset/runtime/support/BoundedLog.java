package dev.liveset.runtime.support;

import dev.liveset.runtime.metrics.FlightEvents;
import dev.liveset.runtime.threads.DaemonThreads;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.event.Level;

/**
 * Passes a host's log lines to SLF4J through a bounded queue and a dedicated thread, so that a blocked console or full
 * disk never delays the caller. Lines that do not fit are dropped, and their number is logged when output resumes. Each
 * line has {@code pool} and {@code host} in its diagnostic context.
 */
public final class BoundedLog implements AutoCloseable {
    private static final int CAPACITY = 1024;
    private static final long IDLE_MILLIS = 2_000;
    /** How long a closing log waits for late lines. */
    private static final long LAST_MILLIS = 100;

    private static final long CLOSE_MILLIS = 500;

    private record Line(Level level, String text, Throwable trouble) {}

    private final ArrayBlockingQueue<Line> lines = new ArrayBlockingQueue<>(CAPACITY);
    private final AtomicLong dropped = new AtomicLong();
    private final String pool;
    private final String host;
    private final FlightEvents.LogLine flight = FlightEvents.ARE_KEPT ? new FlightEvents.LogLine() : null;
    private final Thread thread;
    /** Null unless the log has no thread. */
    private final BiConsumer<String, Throwable> problems;

    private volatile BiConsumer<String, Throwable> errors = (text, trouble) -> {};
    private volatile CountDownLatch written;
    private volatile boolean closing;

    public BoundedLog(String pool, String host) {
        this.pool = pool;
        this.host = host;
        problems = null;
        if (flight != null) {
            flight.host = host;
        }
        thread = DaemonThreads.start("liveset-log-" + host, this::drain);
    }

    public String host() {
        return host;
    }

    private BoundedLog(BiConsumer<String, Throwable> problems) {
        this.problems = problems;
        pool = "";
        host = "";
        thread = null;
    }

    /** A log that writes nothing, but passes each warning, and each error with its exception, to the caller. */
    public static BoundedLog unread(BiConsumer<String, Throwable> problems) {
        return new BoundedLog(problems);
    }

    /** False when lines are discarded, so that a caller need not build a long one. */
    public boolean isRead() {
        return thread != null;
    }

    public void debug(String text) {
        offer(new Line(Level.DEBUG, text, null));
    }

    public void info(String text) {
        offer(new Line(Level.INFO, text, null));
    }

    public void warn(String text) {
        offer(new Line(Level.WARN, text, null));
    }

    /** @param trouble null to log no stack trace */
    public void warn(String text, Throwable trouble) {
        offer(new Line(Level.WARN, text, trouble));
    }

    /** Also passes each error that has an exception to this observer, on the caller's thread. */
    public void observeErrors(BiConsumer<String, Throwable> observer) {
        errors = observer;
    }

    public void error(String text, Throwable trouble) {
        if (trouble != null) {
            errors.accept(text, trouble);
        }
        offer(new Line(Level.ERROR, text, trouble));
    }

    /** Returns a latch that opens when all lines so far are written. Only one caller may wait at a time. */
    public CountDownLatch written() {
        CountDownLatch latch = new CountDownLatch(1);
        written = latch;
        offer(new Line(Level.TRACE, "", null)); // Wakes the thread, and is not written itself.
        return latch;
    }

    /** Returns the number of dropped lines that have not been reported in the log yet. */
    long dropped() {
        return dropped.get();
    }

    /** Waits up to half a second for the thread to write the queued lines. */
    @Override
    public void close() {
        closing = true;
        if (thread != null) {
            boolean unused = lines.offer(new Line(Level.TRACE, "", null)); // Wakes the thread if it is idle.
            DaemonThreads.awaitEnd(thread, CLOSE_MILLIS);
        }
    }

    private void offer(Line line) {
        if (thread != null && !lines.offer(line)) {
            dropped.incrementAndGet();
        } else if (thread == null && (line.level == Level.WARN || line.level == Level.ERROR)) {
            problems.accept(line.text, line.level == Level.ERROR ? line.trouble : null);
        }
    }

    private void drain() {
        MDC.put("pool", pool);
        MDC.put("host", host);
        Logger logger = LoggerFactory.getLogger("dev.liveset");
        while (true) {
            Line line;
            try {
                line = lines.poll(closing ? LAST_MILLIS : IDLE_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                continue; // Liveset never interrupts this thread; keep logging.
            }
            if (line != null && line.level != Level.TRACE) {
                write(logger, line);
            }
            CountDownLatch awaited = written;
            if (awaited != null && lines.isEmpty()) {
                awaited.countDown();
            }
            long lost = dropped.getAndSet(0);
            if (lost > 0) {
                write(logger, new Line(Level.WARN, lost + " log lines were dropped: the log was blocked.", null));
            }
            if (line == null && closing) {
                return;
            }
        }
    }

    private void write(Logger logger, Line line) {
        if (flight != null) {
            flight.level = line.level.name();
            flight.text = line.text;
            flight.commit();
        }
        try {
            // Only methods that SLF4J 1.7 has too, because the application chooses the version.
            switch (line.level) {
                case ERROR -> logger.error(line.text, line.trouble);
                case WARN -> logger.warn(line.text, line.trouble);
                case INFO -> logger.info(line.text);
                default -> logger.debug(line.text);
            }
        } catch (RuntimeException e) {
            dropped.incrementAndGet(); // A binding that throws must not end the log.
        }
    }
}
