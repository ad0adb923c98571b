package dev.liveset.daemon.setup;

import dev.liveset.io.storage.StorageFinding;

/**
 * The result of one check.
 *
 * @param fix what the operator should do; empty if nothing
 */
record Finding(Level level, String what, String fix) {
    enum Level {
        OK,
        WARNING,
        /** The check did not finish, which says nothing about its subject. */
        UNKNOWN,
        PROBLEM
    }

    static Finding ok(String what) {
        return new Finding(Level.OK, what, "");
    }

    static Finding warning(String what, String fix) {
        return new Finding(Level.WARNING, what, fix);
    }

    /** Something that would make a failover fail. */
    static Finding problem(String what, String fix) {
        return new Finding(Level.PROBLEM, what, fix);
    }

    static Finding of(StorageFinding found) {
        return new Finding(found.isProblem() ? Level.PROBLEM : Level.WARNING, found.what(), found.fix());
    }

    String text() {
        return fix.isEmpty() ? what : what + " " + fix;
    }
}
