package dev.liveset.tools.whatif;

import de.siegmar.fastcsv.reader.CloseableIterator;
import de.siegmar.fastcsv.reader.CommentStrategy;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import dev.liveset.LivesetException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Splits CSV text into rows and cells. */
final class CsvText {
    private static final Pattern ENTRY = Pattern.compile("(?im)^ *\"? *(?:host|vm|group) *\"? *([,;\t|])");

    /** Where the separator stands: in a spreadsheet's hint, in the first entry, or else between the first two cells. */
    private static final List<Pattern> SEPARATOR =
            List.of(Pattern.compile("(?i)^\"?sep=([^\"\r\n])"), ENTRY, Pattern.compile("([,;\t|])"));

    private final String file;
    private final String text;
    private final char separator;

    CsvText(String file, String text) {
        this.file = file;
        this.text = text;
        this.separator = SEPARATOR.stream()
                .flatMap(place -> place.matcher(text).results())
                .map(found -> found.group(1).charAt(0))
                .findFirst()
                .orElse(',');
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
        records(CommentStrategy.SKIP, row -> {
            row.refuseLineBreaks();
            if (!row.isComment()) {
                each.accept(row);
            }
        });
    }

    /** Passes on every row that is not empty. */
    void records(Consumer<CsvRow> each) {
        records(CommentStrategy.NONE, each);
    }

    private void records(CommentStrategy comments, Consumer<CsvRow> each) {
        int line = 1;
        try (CsvReader<CsvRecord> reader = CsvReader.builder()
                        .fieldSeparator(separator)
                        .commentStrategy(comments)
                        .trimWhitespacesAroundQuotes(true)
                        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .ofCsvRecord(text);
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

    /** Returns an error for a cell, counted from 0. */
    LivesetException mistake(int line, int cell, String expected) {
        return InputError.at(file, line, cell + 1, expected);
    }
}
