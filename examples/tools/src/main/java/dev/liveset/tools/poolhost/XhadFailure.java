package dev.liveset.tools.poolhost;

import dev.liveset.LivesetException;
import java.io.IOException;

/** A failed call of the cluster stack, with the exit code that xhad has for it. xapi acts on these codes. */
final class XhadFailure extends RuntimeException {
    static final int SYSTEM_ERROR = 2;
    static final int TRANSIENT_ERROR = 3;
    static final int WATCHDOG_ERROR = 4;
    static final int UNREADABLE_CONFIG = 6;
    static final int INVALID_CONFIG = 7;
    static final int NO_STATEFILE = 8;
    static final int INVALID_HOST_STATE = 17;
    static final int BUG = 127;

    private static final long serialVersionUID = 1;

    final int exitCode;

    XhadFailure(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    static XhadFailure of(Throwable failure) {
        if (failure instanceof XhadFailure known) {
            return known;
        }
        if (failure instanceof LivesetException refusal) {
            return new XhadFailure(exitCode(refusal.code()), refusal.getMessage());
        }
        if (failure instanceof IOException) {
            return new XhadFailure(SYSTEM_ERROR, failure.toString());
        }
        failure.printStackTrace(System.err);
        return new XhadFailure(BUG, failure.toString());
    }

    private static int exitCode(LivesetException.Code code) {
        return switch (code) {
            // The file has been read by now, so this is about the machine, such as a port that is in use.
            case INVALID_CONFIG -> SYSTEM_ERROR;
            case WATCHDOG_ERROR -> WATCHDOG_ERROR;
            case POOL_POLICY_MISMATCH -> INVALID_CONFIG;
            case CANNOT_ACCESS_STATEFILE -> NO_STATEFILE;
            case INVALID_STATEFILE -> 9;
            case GENERATION_UUID_MISMATCH -> 10;
            case INVALID_POOL_STATE -> 11;
            case BOOTJOIN_TIMEOUT -> 12;
            case CANNOT_JOIN_EXISTING_LIVESET, RELEASE_TOO_OLD -> 13;
            case INVALID_LOCALHOST_STATE -> INVALID_HOST_STATE;
            case BOOT_BLOCKED_BY_EXCLUDED -> 18;
            case EXCLUDED_SET_WHILE_RUNNING -> 19;
        };
    }

    /** Returns the exit code and the message, in the form in which they pass between processes. */
    String text() {
        return exitCode + " " + getMessage();
    }

    static XhadFailure parse(String text) {
        String[] parts = text.split(" ", 2);
        return new XhadFailure(Integer.parseInt(parts[0]), parts[1]);
    }
}
