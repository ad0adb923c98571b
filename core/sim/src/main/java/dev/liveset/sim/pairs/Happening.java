package dev.liveset.sim.pairs;

import java.util.Locale;

/** One half of a pair, without the host that it happens to. */
sealed interface Happening permits Operation, State, Fault {
    /** The hosts that the matrix tries. A pair's name may give any other. */
    enum Target {
        POOL,
        /** One host, where it hardly matters which. */
        ONE_HOST,
        /** The master, and each other host that plays a different part. */
        EACH_HOST
    }

    String name();

    Target target();

    /** Whether it exists only where Liveset manages the VMs. */
    boolean needsPoolVms();

    /** Returns the state that the pool must be in beforehand. */
    State needs();

    default String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
