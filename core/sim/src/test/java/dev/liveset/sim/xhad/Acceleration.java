package dev.liveset.sim.xhad;

/**
 * Decides how often the statefile is accessed: about every t2, or at every poll while any host requests acceleration.
 */
final class Acceleration {
    private static final long HASTE_MILLIS = 400;

    private final long intervalMillis;
    private final XhadMachine machine;
    private boolean on;

    Acceleration(XhadTimings timings, XhadMachine machine) {
        intervalMillis = timings.cycleMillis();
        this.machine = machine;
    }

    /** Starts acceleration, but only if this host has statefile access. */
    void begin(boolean access) {
        on |= access;
    }

    void end() {
        on = false;
    }

    /** Returns the time that must pass between cycles. The value is drawn at random on each call. */
    long targetMillis() {
        if (on) {
            return HASTE_MILLIS;
        }
        long target = intervalMillis + machine.jitterMillis();
        return target > 0 ? target : intervalMillis;
    }
}
