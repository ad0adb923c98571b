package dev.liveset.daemon.support;

import dev.liveset.words.Words;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Formats a table for a terminal. Each column is as wide as its widest cell. */
public final class TextTable {

    private final List<String[]> rows = new ArrayList<>();

    public TextTable(String... heads) {
        rows.add(heads);
    }

    /** Joins the first few names, and says how many more there are. */
    public static String few(List<String> names) {
        return Words.few(names);
    }

    public void add(String... cells) {
        rows.add(cells);
    }

    /** The table, with a line break after each row. */
    @Override
    public String toString() {
        int[] width = new int[rows.get(0).length];
        for (String[] row : rows) {
            Arrays.setAll(width, column -> Math.max(width[column], row[column].length()));
        }
        StringBuilder text = new StringBuilder();
        for (String[] row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < row.length; column++) {
                line.append(row[column]).append(" ".repeat(width[column] - row[column].length() + 2));
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }

    /** A number with its noun, such as "1 VM" or "12 VMs". */
    public static String count(long number, String noun) {
        return Words.count(number, noun);
    }
}
