package dev.liveset.words;

import java.util.regex.Pattern;

/** Builds the commands that messages suggest, so that they can be pasted into a shell whatever the names contain. */
public final class ShellWords {
    private static final Pattern SAFE = Pattern.compile("[\\p{L}\\p{N}_@%+:,./-][\\p{L}\\p{N}_@%+=:,./-]*");

    private ShellWords() {}

    /** Returns the word as a POSIX shell must be given it: unchanged if that is safe, otherwise in quotes. */
    public static String quote(String word) {
        return SAFE.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /**
     * Returns the {@code liveset} command with these words. They are subcommands and names, not options: a name that
     * looks like an option gets {@code --} before it.
     */
    public static String command(String... words) {
        StringBuilder line = new StringBuilder("liveset");
        boolean optionsEnded = false;
        for (String word : words) {
            if (word.startsWith("-") && !optionsEnded) {
                line.append(" --");
                optionsEnded = true;
            }
            line.append(' ').append(quote(word));
        }
        return line.toString();
    }
}
