package dev.liveset.examples.control;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** Breaks sentences between their words, which a terminal does not. */
final class Folding {
    static final int COLUMNS = 80;

    private static final String INDENT = "  ";

    private Folding() {}

    /** Whether a person reads the standard output. {@code System.console()} does not tell that on every JDK. */
    static boolean isForTerminal() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString().matches("/dev/(pts/|tty|console).*");
        } catch (IOException e) {
            return false;
        }
    }

    /** Further lines of a sentence are indented. Rows of tables, and words that are too long, stay as they are. */
    static String of(String text) {
        return text.lines().map(Folding::line).collect(Collectors.joining("\n"));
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
            if (gap < 0) {
                break;
            }
            folded.append(rest, 0, gap).append('\n');
            rest = INDENT + rest.substring(gap + 1);
        }
        return folded.append(rest).toString();
    }
}
