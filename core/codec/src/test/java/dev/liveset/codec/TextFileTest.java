package dev.liveset.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextFileTest {
    private static final String TEXT = "host Büro €\r\nhost Zürich\rend\n";

    @TempDir
    Path directory;

    private Path file(byte[]... parts) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            bytes.write(part);
        }
        return Files.write(directory.resolve("text"), bytes.toByteArray());
    }

    private static byte[] bytes(int... values) {
        byte[] bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            bytes[i] = (byte) values[i];
        }
        return bytes;
    }

    private void reads(byte[]... parts) throws IOException {
        TextFile read = TextFile.read(file(parts));
        assertEquals(TEXT, read.text());
        assertEquals(List.of("host Büro €", "host Zürich", "end"), read.lines());
        assertTrue(read.caution().isEmpty(), () -> read.caution().toString());
    }

    @Test
    void shouldReadUnicodeWithAndWithoutAByteOrderMark() throws IOException {
        reads(TEXT.getBytes(StandardCharsets.UTF_8));
        reads(bytes(0xEF, 0xBB, 0xBF), TEXT.getBytes(StandardCharsets.UTF_8));
        reads(bytes(0xFF, 0xFE), TEXT.getBytes(StandardCharsets.UTF_16LE));
        reads(bytes(0xFE, 0xFF), TEXT.getBytes(StandardCharsets.UTF_16BE));
        reads(TEXT.getBytes(StandardCharsets.UTF_16LE));
        reads(TEXT.getBytes(StandardCharsets.UTF_16BE));
    }

    @Test
    void shouldReadWindows1252AndSaySo() throws IOException {
        TextFile read = TextFile.read(file(TEXT.getBytes(Charset.forName("windows-1252"))));
        assertEquals(TEXT, read.text());
        assertTrue(read.caution().orElseThrow().contains("was read as Windows-1252"), read.caution()::toString);
    }

    @Test
    void shouldKeepAReplacementCharacterThatStandsInTheFile() throws IOException {
        assertEquals(
                "a\uFFFD",
                TextFile.read(file("a\uFFFD".getBytes(StandardCharsets.UTF_8))).text());
    }

    @Test
    void shouldRefuseADamagedTextByItsLine() throws IOException {
        byte[] good = "one\nBüro\n".getBytes(StandardCharsets.UTF_8);
        refuses(file(good, bytes('B', 0xFC, 'r', 'o')), "text, line 3: ");
        refuses(file(bytes('a', '\n', 0x81, 0x8D)), "text, line 2: ");
        refuses(file(bytes('P', 'K', 3, 4, 20, 0)), "save a table as CSV");
    }

    private static void refuses(Path file, String part) {
        String sentence = assertThrows(LivesetException.class, () -> TextFile.read(file, 100, 10))
                .getMessage();
        assertTrue(sentence.contains(part), sentence);
    }

    @Test
    void shouldRefuseWhatIsTooLong() throws IOException {
        refuses(file("short\n12345678901\n".getBytes(StandardCharsets.UTF_8)), "line 2: a line may have 10 bytes");
        refuses(file("12345\n".repeat(20).getBytes(StandardCharsets.UTF_8)), "more than 100 bytes");
        assertEquals(
                16,
                TextFile.read(file("12345\n".repeat(16).getBytes(StandardCharsets.UTF_8)), 100, 10)
                        .lines()
                        .size());
    }
}
