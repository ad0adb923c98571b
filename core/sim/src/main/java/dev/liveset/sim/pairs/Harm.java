package dev.liveset.sim.pairs;

import java.util.Locale;

/** What a pair must not do. */
public enum Harm {
    /** One of the simulator's checkers failed, or the application threw. No limit excuses that. */
    UNSAFE,
    /** A host without a fault was reset. */
    RESET,
    /** A VM was stopped on a host without a fault, or was started again and again. */
    VM_STOPPED,
    /** A protected VM did not return in time. */
    VM_DOWN,
    /** A host did not return, an operation got no answer, or the pool takes no commands. */
    STUCK,
    /** A member's view, journal or metrics say something false about a settled pool, or an answer does. */
    MISREPORTED;

    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
