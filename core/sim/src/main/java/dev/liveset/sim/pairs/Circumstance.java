package dev.liveset.sim.pairs;

import java.util.Locale;

/** What a pair's name cannot say, and a {@link Limit} may require to have been true when the harm was done. */
public enum Circumstance {
    /** Exactly two hosts were members. */
    TWO_MEMBERS,
    /** The host with the fault was a member. */
    FAULTY_MEMBER,
    /** A host was suspended. */
    SUSPENDED,
    /** Each VM that is down had migrated to a host less than a second before that host died. */
    DIED_AT_ARRIVAL,
    /** A host was added, joined, left or started its agent during the fault, or less than half a timeout before it. */
    COMING_OR_GOING;

    static Circumstance named(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
    }
}
