package dev.liveset.answers;

/** The master's answer to a command that has changed nothing. Applications never see it. */
public final class Unchanged {
    private static final String PREFIX = "It is already so in table ";

    private Unchanged() {}

    /** @param sequence that of a durable table which is as the command wants it */
    public static String sentence(long sequence) {
        return PREFIX + sequence;
    }

    /** Returns the sequence number in such a sentence, or 0 for any other. */
    public static long sequenceIn(String sentence) {
        return sentence.startsWith(PREFIX)
                        && sentence.substring(PREFIX.length()).matches("[0-9]{1,18}")
                ? Long.parseLong(sentence.substring(PREFIX.length()))
                : 0;
    }
}
