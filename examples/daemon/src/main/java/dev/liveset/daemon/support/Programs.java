package dev.liveset.daemon.support;

import dev.liveset.runtime.files.ProgramRun;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Starts programs with their arguments intact in any locale, and runs them with a deadline. */
public final class Programs {
    private static final Pattern NOT_ASCII = Pattern.compile("[^\\x00-\\x7f]+");

    private Programs() {}

    /**
     * Returns a builder for the command. Java passes a character that the locale lacks as a question mark, so a shell
     * then produces the UTF-8 bytes and replaces itself with the program.
     */
    public static ProcessBuilder builder(List<String> command) {
        return new ProcessBuilder(command(command, Charset.forName(System.getProperty("native.encoding", "UTF-8"))));
    }

    /**
     * Runs a program without input. Returns its exit code, or nothing if the time limit has killed it and its children.
     *
     * @param output receives, piece by piece, whatever the builder does not redirect
     */
    public static OptionalInt run(ProcessBuilder builder, Duration limit, Consumer<byte[]> output)
            throws IOException, InterruptedException {
        return ProgramRun.run(builder, new byte[0], limit, output);
    }

    static List<String> command(List<String> words, Charset locale) {
        if (words.stream().allMatch(locale.newEncoder()::canEncode)) {
            return words;
        }
        return List.of(
                "/bin/sh", "-c", words.stream().map(Programs::inAscii).collect(Collectors.joining(" ", "exec ", "")));
    }

    private static String inAscii(String word) {
        return NOT_ASCII.matcher("'" + word.replace("'", "'\\''") + "'").replaceAll(run -> {
            StringBuilder octal = new StringBuilder();
            for (byte next : run.group().getBytes(StandardCharsets.UTF_8)) {
                octal.append(String.format(Locale.ROOT, "\\%03o", next & 0xFF));
            }
            return Matcher.quoteReplacement("'\"$(printf '" + octal + "')\"'");
        });
    }
}
