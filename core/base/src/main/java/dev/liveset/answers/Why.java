package dev.liveset.answers;

import dev.liveset.LivesetException;
import dev.liveset.Reason;

/**
 * Why a call is not carried out: the code for programs, and the sentence for people.
 *
 * @param refusal tells refusals with the same reason apart, or is null
 */
public record Why(Reason reason, String sentence, Refusal refusal) {
    public Why(Reason reason, String sentence) {
        this(reason, sentence, null);
    }

    /** Returns a refusal that a program cannot do anything about. */
    public static Why other(String sentence) {
        return new Why(Reason.OTHER, sentence);
    }

    /** Returns the same reason with a longer explanation. */
    public Why between(String before, String after) {
        return new Why(reason, before + sentence + after, refusal);
    }

    public LivesetException failure(LivesetException.Code code) {
        return new LivesetException(code, reason, sentence, null);
    }
}
