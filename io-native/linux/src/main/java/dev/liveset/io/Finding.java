package dev.liveset.io;

import dev.liveset.io.storage.StorageFinding;
import org.jspecify.annotations.NullMarked;

/**
 * The result of one check of this machine.
 *
 * @param fix what the operator should do; empty if nothing
 */
@NullMarked
public record Finding(Level level, String what, String fix) {
    /** What a finding means for a failover. */
    public enum Level {
        OK,
        WARNING,
        /** The check did not finish, which says nothing about its subject. */
        UNKNOWN,
        PROBLEM
    }

    public static Finding ok(String what) {
        return new Finding(Level.OK, what, "");
    }

    public static Finding warning(String what, String fix) {
        return new Finding(Level.WARNING, what, fix);
    }

    /** Something that would make a failover fail. */
    public static Finding problem(String what, String fix) {
        return new Finding(Level.PROBLEM, what, fix);
    }

    public static Finding of(StorageFinding found) {
        return new Finding(found.isProblem() ? Level.PROBLEM : Level.WARNING, found.what(), found.fix());
    }

    public String text() {
        return fix.isEmpty() ? what : what + " " + fix;
    }
}
