package dev.liveset.daemon.cli;

import java.util.BitSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Wraps long lines at word boundaries for a terminal. A command is never broken, however long it is: a terminal folds
 * such a line only for display, so it is still copied as one.
 */
public final class LineWrapper {
    static final int COLUMNS = 80;

    private static final String INDENT = "  ";
    private static final Pattern COLOR = Pattern.compile("\u001b\\[[0-9;]*m");

    /** The indentation of a line of help, and the first column if it is a row of a table or an option. */
    private static final Pattern MARGIN = Pattern.compile(" *((?<= )--\\S+ +|\\S.{0,50}?  +)?");

    private LineWrapper() {}

    /** Wraps a message, and indents its continuation lines. Table rows are not broken. */
    static String of(String text) {
        return of(text, COLUMNS);
    }

    static String of(String text, int columns) {
        return eachLine(
                text.lines(),
                line -> line.strip().contains("  ") ? line : wrap(new StringBuilder(), line, INDENT, columns));
    }

    /** Wraps a help text. An indented line continues at its indentation, and a table's row within its second column. */
    public static String ofHelp(String text, int columns) {
        return eachLine(Stream.of(text.split("\n", -1)), line -> lineOfHelp(line, columns));
    }

    private static String eachLine(Stream<String> lines, UnaryOperator<String> wrapper) {
        return lines.map(wrapper).collect(Collectors.joining("\n"));
    }

    private static String lineOfHelp(String line, int columns) {
        String plain = COLOR.matcher(line).replaceAll("");
        Matcher margin = MARGIN.matcher(plain);
        if (plain.length() <= columns || !margin.lookingAt()) {
            return line;
        }
        // Only the margin keeps its colors, which take no room on the screen.
        String text = plain.substring(margin.end());
        String head = line.endsWith(text) ? line.substring(0, line.length() - text.length()) : margin.group();
        String indent = " ".repeat(margin.end()) + (margin.group(1) == null ? "" : INDENT);
        return wrap(new StringBuilder(head), text, indent, columns);
    }

    /** Appends the text to the beginning of a line. */
    private static String wrap(StringBuilder wrapped, String text, String indent, int columns) {
        int column = COLOR.matcher(wrapped).replaceAll("").length();
        if (column + text.length() <= columns) {
            return wrapped.append(text).toString();
        }
        BitSet commands = CommandFinder.in(text);
        commands.set(0, text.length() - text.stripLeading().length());
        int start = 0;
        while (start < text.length()) {
            int end = nextGap(text, commands, start);
            if (start > 0 && column + 1 + end - start > columns) {
                wrapped.append('\n').append(indent);
                column = indent.length();
            } else if (start > 0) {
                wrapped.append(' ');
                column++;
            }
            wrapped.append(text, start, end);
            column += end - start;
            start = end + 1;
        }
        return wrapped.toString();
    }

    private static int nextGap(String text, BitSet commands, int from) {
        int gap = text.indexOf(' ', from);
        while (gap >= 0 && commands.get(gap)) {
            gap = text.indexOf(' ', gap + 1);
        }
        return gap < 0 ? text.length() : gap;
    }
}
