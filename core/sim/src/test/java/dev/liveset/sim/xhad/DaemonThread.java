package dev.liveset.sim.xhad;

import java.util.function.BooleanSupplier;

/** One thread of the daemon. It sleeps, sends bursts and waits for signals, and then resumes where it left off. */
final class DaemonThread {
    private static final long POLL_MILLIS = 100;

    private final XhadMachine machine;
    private Runnable onSignal;
    private boolean signalled;

    DaemonThread(XhadMachine machine) {
        this.machine = machine;
    }

    void sleep(long millis, Runnable then) {
        machine.after(millis, then);
    }

    /** Signals a change that this thread may be waiting for. If the thread is not waiting, the signal is kept. */
    void signal() {
        if (onSignal == null) {
            signalled = true;
            return;
        }
        Runnable next = onSignal;
        onSignal = null;
        next.run();
    }

    /** Resumes at the next signal, or immediately if one was kept. */
    void await(Runnable then) {
        if (signalled) {
            signalled = false;
            then.run();
        } else {
            onSignal = then;
        }
    }

    /** Checks the condition every 100 ms until it holds or the time limit expires. */
    void poll(BooleanSupplier holds, long untilMillis, Runnable then, Runnable late) {
        if (holds.getAsBoolean()) {
            then.run();
        } else if (machine.millis() >= untilMillis) {
            late.run();
        } else {
            sleep(POLL_MILLIS, () -> poll(holds, untilMillis, then, late));
        }
    }
}
