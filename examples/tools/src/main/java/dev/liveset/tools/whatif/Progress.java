package dev.liveset.tools.whatif;

import dev.liveset.daemon.support.Terminal;
import java.io.PrintWriter;
import java.util.Timer;
import java.util.TimerTask;
import java.util.function.LongSupplier;

/** Shows a progress indicator on a terminal once the calculation has taken more than two seconds. */
final class Progress implements AutoCloseable {
    private static final long PATIENCE_NANOS = 2_000_000_000L;
    private static final int SECOND_MILLIS = 1_000;

    private final PrintWriter terminal;
    private final LongSupplier clock;
    private Timer timer;
    private String work;
    private long begun;
    private int shown;

    /** {@code terminal} is null if there is no terminal. */
    Progress(PrintWriter terminal, LongSupplier clock) {
        this.terminal = terminal;
        this.clock = clock;
    }

    static Progress onTerminal(PrintWriter err) {
        Progress progress = new Progress(Terminal.shows(Terminal.ERRORS) ? err : null, System::nanoTime);
        if (progress.terminal != null) {
            progress.timer = new Timer("progress", true);
            progress.timer.schedule(
                    new TimerTask() {
                        @Override
                        public void run() {
                            progress.look();
                        }
                    },
                    SECOND_MILLIS,
                    SECOND_MILLIS);
        }
        return progress;
    }

    /** Sets the description of the current work. */
    synchronized void begin(String words) {
        end();
        work = words;
        begun = clock.getAsLong();
    }

    /** Erases the progress line, so that the result starts on a clean line. */
    synchronized void end() {
        if (shown > 0) {
            terminal.print("\r" + " ".repeat(shown) + "\r");
            terminal.flush();
        }
        shown = 0;
        work = null;
    }

    /** Writes or renews the line when it is time for one. */
    synchronized void look() {
        long nanos = clock.getAsLong() - begun;
        if (terminal != null && work != null && nanos >= PATIENCE_NANOS) {
            String line = work + ", " + nanos / 1_000_000_000 + " s ...";
            terminal.print("\r" + line);
            terminal.flush();
            shown = Math.max(shown, line.length());
        }
    }

    @Override
    public void close() {
        end();
        if (timer != null) {
            timer.cancel();
        }
    }
}
