package dev.liveset.runtime.support;

import dev.liveset.LivesetException;

/** Describes exceptions for operators. */
public final class Failures {
    private static final int MAX_CAUSES = 8;

    private Failures() {}

    /** Returns the {@link #reason}, followed by each cause that it does not already quote. */
    public static String withCauses(Throwable failure) {
        String text = reason(failure);
        Throwable cause = failure.getCause();
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            text += text.contains(reason(cause)) ? "" : ", caused by " + reason(cause);
        }
        return text;
    }

    /** Returns the message of a {@link LivesetException}, or the class and message of any other. Never empty. */
    public static String reason(Throwable failure) {
        String message = failure.getMessage();
        return failure instanceof LivesetException && message != null && !message.isEmpty()
                ? message
                : failure.toString();
    }
}
