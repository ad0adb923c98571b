package dev.liveset.tools.whatif;

import de.siegmar.fastcsv.reader.CloseableIterator;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import dev.liveset.LivesetException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits CSV text into rows and cells, and detects the separator. */
final class CsvText {
    private static final String SEPARATORS = ",;\t|";

    /** This many lines are looked at to find out how the cells are separated. */
    private static final int TOLD = 1_000;

    /** The column names must be within this many lines. */
    private static final int HEADED = 20;

    private static final Pattern SAID = Pattern.compile("^\"?sep=([^\"])\"?\\s*$", Pattern.CASE_INSENSITIVE);
    private static final Pattern ENTRY =
            Pattern.compile("^\\s*\"?\\s*(?:host|vm|group)\\s*\"?\\s*([,;\t|])", Pattern.CASE_INSENSITIVE);

    private final String file;
    private final String text;
    private final char separator;

    CsvText(String file, String text) {
        this.file = file;
        this.text = text;
        this.separator = separator(text);
    }

    private static char separator(String text) {
        int[] seen = new int[SEPARATORS.length()];
        Matcher said = SAID.matcher(text.lines().findFirst().orElse(""));
        if (said.matches()) {
            return said.group(1).charAt(0);
        }
        text.lines().limit(TOLD).forEach(line -> {
            Matcher entry = ENTRY.matcher(line);
            if (entry.find()) {
                seen[SEPARATORS.indexOf(entry.group(1))]++;
            }
        });
        if (Arrays.stream(seen).sum() == 0) {
            // No entry of ours: then what the names of the columns stand between.
            text.lines().limit(HEADED).forEach(line -> {
                for (int i = 0; i < seen.length; i++) {
                    char one = SEPARATORS.charAt(i);
                    seen[i] = Math.max(
                            seen[i], (int) line.chars().filter(c -> c == one).count());
                }
            });
        }
        int most = 0;
        for (int i = 1; i < seen.length; i++) {
            most = seen[i] > seen[most] ? i : most;
        }
        return SEPARATORS.charAt(most);
    }

    /** Whether a line begins like an entry, whatever separates its cells. */
    static boolean isEntry(String line) {
        return ENTRY.matcher(line).find();
    }

    boolean isEmpty() {
        return text.isBlank();
    }

    /** Passes on every row that is neither empty nor a comment. */
    void rows(Consumer<CsvRow> each) {
        records(masked(), row -> {
            if (!row.isComment()) {
                row.refuseLineBreaks();
                each.accept(row);
            }
        });
    }

    /** Passes on every row that is not empty. */
    void records(Consumer<CsvRow> each) {
        records(text, each);
    }

    private void records(String source, Consumer<CsvRow> each) {
        int line = 1;
        try (CsvReader<CsvRecord> reader = CsvReader.builder()
                        .fieldSeparator(separator)
                        .trimWhitespacesAroundQuotes(true)
                        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .ofCsvRecord(source);
                CloseableIterator<CsvRecord> records = reader.iterator()) {
            while (records.hasNext()) {
                CsvRecord csv = records.next();
                line = (int) csv.getStartingLineNumber();
                CsvRow row = new CsvRow(this, line, csv.getFields());
                if (!row.isBlank()) {
                    each.accept(row);
                }
            }
        } catch (CsvParseException e) {
            throw InputError.at(
                    file, line + 1, 1, "cells that are separated by '" + separator + "': " + e.getMessage());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A quotation mark in a comment opens no cell. */
    private String masked() {
        return text.indexOf('#') < 0
                ? text
                : Pattern.compile("^[ \t]*#.*$", Pattern.MULTILINE)
                        .matcher(text)
                        .replaceAll("#");
    }

    /** Returns an error for a cell, counted from 0. */
    LivesetException mistake(int line, int cell, String expected) {
        return InputError.at(file, line, column(line, cell), expected);
    }

    /** Where the cell begins in its line; quotation marks and what they hold count. */
    private int column(int line, int cell) {
        String raw = text.lines().skip(line - 1L).findFirst().orElse("");
        int seen = 0;
        boolean quoted = false;
        for (int i = 0; i < raw.length(); i++) {
            if (seen == cell) {
                return i + 1;
            }
            quoted ^= raw.charAt(i) == '"';
            seen += !quoted && raw.charAt(i) == separator ? 1 : 0;
        }
        return raw.length() + (seen < cell ? 2 : 1);
    }
}
