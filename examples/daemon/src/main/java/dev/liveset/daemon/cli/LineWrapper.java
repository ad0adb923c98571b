package dev.liveset.daemon.cli;

import java.util.stream.Collectors;

/** Wraps long lines at word boundaries for a terminal. */
final class LineWrapper {
    static final int COLUMNS = 80;

    private static final String INDENT = "  ";
    private static final String BEFORE_COMMAND = ": liveset ";

    private LineWrapper() {}

    /** Indents continuation lines. Table rows, commands and overlong words are not broken. */
    static String of(String text) {
        return text.lines().map(LineWrapper::line).collect(Collectors.joining("\n"));
    }

    private static String line(String line) {
        if (line.strip().contains("  ")) {
            return line;
        }
        StringBuilder folded = new StringBuilder();
        String rest = line;
        while (rest.length() > COLUMNS) {
            int gap = rest.lastIndexOf(' ', COLUMNS);
            gap = gap > INDENT.length() ? gap : rest.indexOf(' ', COLUMNS);
            int command = rest.lastIndexOf(BEFORE_COMMAND, gap);
            gap = command >= 0 && isLast(rest, command) ? command + 1 : gap;
            if (gap < 0) {
                break;
            }
            folded.append(rest, 0, gap).append('\n');
            rest = INDENT + rest.substring(gap + 1);
            if (gap == command + 1) {
                break;
            }
        }
        return folded.append(rest).toString();
    }

    /** Whether the command that follows this colon ends the line, so that an operator can copy it as one line. */
    private static boolean isLast(String line, int colon) {
        return !line.substring(colon).contains(". ");
    }
}
