package dev.liveset.tools.whatif;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.dhatim.fastexcel.reader.Cell;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.dhatim.fastexcel.reader.Row;
import org.dhatim.fastexcel.reader.Sheet;

/** Reads the hosts and VMs from an {@code .xlsx} file exported by RVTools. */
final class RvtoolsWorkbook {
    /** Other sheets list the same VMs again, once for each disk or network. Older versions add the prefix "tab". */
    private static final Pattern SHEETS = Pattern.compile("(?i).*v(?:Info|Host)\\s*");

    private static final int MOST_DIGITS = 30;

    private RvtoolsWorkbook() {}

    static void read(Path file, Consumer<ForeignRecord> each, Warnings cautions) {
        try (ReadableWorkbook workbook = open(file)) {
            for (Sheet sheet : workbook.getSheets().toList()) {
                if (SHEETS.matcher(sheet.getName()).matches()) {
                    read(sheet, new RvtoolsTable(file + ", sheet " + sheet.getName(), each, cautions));
                }
            }
        } catch (LivesetException | InputLimit.ExceededException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // The library reports a damaged workbook with many different unchecked exceptions.
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    file + " is damaged or is not an .xlsx workbook; export it from RVTools again.",
                    e);
        }
    }

    /** Measures the parts by unpacking them, because the sizes that a damaged archive states can be wrong. */
    private static ReadableWorkbook open(Path file) throws IOException {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            byte[] buffer = new byte[1 << 16];
            long total = 0;
            for (ZipEntry entry : zip.stream().toList()) {
                InputLimit.UNPACKED_MIB.checkBytes(entry.getSize());
                long before = total;
                try (InputStream part = zip.getInputStream(entry)) {
                    for (int count = part.read(buffer); count >= 0; count = part.read(buffer)) {
                        total += count;
                        InputLimit.UNPACKED_MIB.checkBytes(total - before);
                        InputLimit.WORKBOOK_MIB.checkBytes(total);
                    }
                }
            }
        }
        return new ReadableWorkbook(file.toFile());
    }

    private static void read(Sheet sheet, RvtoolsTable table) throws IOException {
        try (Stream<Row> rows = sheet.openStream()) {
            rows.forEach(row -> table.row(
                    row.getRowNum(), row.stream().map(RvtoolsWorkbook::text).toList()));
        }
    }

    private static String text(Cell cell) {
        if (cell == null || cell.getValue() == null) {
            return "";
        }
        return cell.getValue() instanceof BigDecimal number ? plain(number.stripTrailingZeros()) : cell.getText();
    }

    /** Pads a fraction such as 512.125, which would look like a number with a thousands separator. */
    private static String plain(BigDecimal number) {
        if (Math.abs((long) number.scale()) > MOST_DIGITS) {
            return number.toString(); // 1e999999999 would fill the heap with zeros.
        }
        return number.toPlainString() + (number.scale() == 3 ? "0" : "");
    }
}
