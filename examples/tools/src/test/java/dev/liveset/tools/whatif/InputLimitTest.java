package dev.liveset.tools.whatif;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InputLimitTest {
    @TempDir
    Path directory;

    private static void assertRefused(Path file, String limit) {
        String refusal = assertThrows(
                        LivesetException.class, () -> InventoryFile.read(List.of(file), null, new Warnings()))
                .getMessage();
        assertTrue(refusal.startsWith(file.toString()) && refusal.contains(limit), refusal);
    }

    private Path file(String text) throws IOException {
        return Files.writeString(directory.resolve("inventory"), text);
    }

    @Test
    @Tag("slow")
    void namesTheLimitThatATextExceeds() throws IOException {
        assertRefused(file("<vm>" + "<a b='c'>".repeat(100_000)), "64 levels");
        assertRefused(file("<a>".repeat(100_000)), "64 levels");
        assertRefused(file("<vm>" + "<a>1</a>".repeat(20_001)), "20,000 fields");
        assertRefused(file("[{\"" + "n".repeat(1_001) + "\":1}]"), "1,000 characters");
        assertRefused(file("[" + "0,".repeat((int) InputLimit.JSON_VALUES.most()) + "0]"), "JSON values");
        assertRefused(
                file(IntStream.rangeClosed(0, 10_000)
                        .mapToObj(n -> "host,h" + n + ",4096\n")
                        .collect(Collectors.joining())),
                "10,000 hosts");
    }

    @Test
    void refusesASmallWorkbookThatUnpacksToTooMuch() throws IOException {
        Path workbook = directory.resolve("export.xlsx");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(workbook))) {
            zip.setLevel(Deflater.BEST_SPEED);
            zip.putNextEntry(new ZipEntry("xl/sharedStrings.xml"));
            byte[] mib = new byte[1 << 20];
            for (long written = 0; written <= InputLimit.UNPACKED_MIB.most(); written++) {
                zip.write(mib);
            }
        }
        assertRefused(workbook, "MiB in one unpacked part");
    }
}
