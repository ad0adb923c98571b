package dev.liveset.runtime.support;

import dev.liveset.LivesetException;

/** Describes exceptions for operators. */
public final class Failures {
    private Failures() {}

    /** Returns the message of a {@link LivesetException}, or the class and message of any other. Never empty. */
    public static String reason(Throwable failure) {
        String message = failure.getMessage();
        return failure instanceof LivesetException && message != null && !message.isEmpty()
                ? message
                : failure.toString();
    }
}
