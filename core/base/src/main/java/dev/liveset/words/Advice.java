package dev.liveset.words;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * Advice for which a program can offer a command. Only its words reach the other hosts, and other releases search for
 * them, so they never change.
 */
public enum Advice {
    START_ANYWAY(", or start the VM anyway"),
    PROTECT_ANYWAY(", or protect the VM anyway"),
    ALLOW_RESTART("set maintenance=restart"),
    SEE_START_CHECK("The start check has the fix"),
    BEGIN_ANYWAY("begin the maintenance anyway"),
    REBALANCE("Rebalance the pool"),
    USE_MAJORITY("use the majority policy"),
    FORCE("force the command, which cuts its power"),
    USE_RESPONSIVE("use the timings responsive"),
    USE_BALANCED("use the timings balanced"),
    USE_PATIENT("use the timings patient");

    private final String words;

    Advice(String words) {
        this.words = words;
    }

    /** Returns the words to put into a sentence. */
    public String words() {
        return words;
    }

    public boolean isIn(String text) {
        return text.contains(words);
    }

    /** Returns the advice in a text. Of several, the one that is declared first counts. */
    public static Optional<Advice> in(String text) {
        return Stream.of(values()).filter(advice -> advice.isIn(text)).findFirst();
    }
}
