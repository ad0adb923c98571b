package dev.liveset.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Utf8FileTest {
    @TempDir
    Path directory;

    private Path file(String text, String charset) throws IOException {
        return Files.write(directory.resolve("text"), text.getBytes(Charset.forName(charset)));
    }

    @Test
    void shouldIgnoreAByteOrderMarkAndTheKindOfLineEnd() throws IOException {
        assertEquals(
                List.of("Büro €", "a\uFFFD", "end"), Utf8File.lines(file("\uFEFFBüro €\r\na\uFFFD\rend\n", "UTF-8")));
    }

    @ParameterizedTest
    @CsvSource({"windows-1251,Офис,2", "windows-1252,Büro,2", "UTF-16LE,Office,2", "UTF-16BE,Office,1"})
    void shouldRefuseAnotherEncodingByItsLine(String charset, String name, int line) throws IOException {
        Path file = file("# The pool\npool = " + name + "\n", charset);
        String message =
                assertThrows(LivesetException.class, () -> Utf8File.text(file)).getMessage();
        assertTrue(message.contains("line " + line + ": this is not UTF-8 text"), message);
    }

    @ParameterizedTest
    @CsvSource({"UTF-16LE", "UTF-16BE"})
    void shouldFollowTheMarkOfUtf16(String charset) throws IOException {
        assertEquals(List.of("Büro €", "Офис"), Utf8File.lines(file("\uFEFFBüro €\r\nОфис\r\n", charset)));
    }

    @Test
    void shouldNotMindTheEncodingOfAComment() throws IOException {
        assertEquals(
                "pool = Office",
                Utf8File.lines(file("# Büro\npool = Office\n", "windows-1252")).get(1));
    }

    @Test
    void shouldStopAtTheLimit() throws IOException {
        assertEquals("12345", Utf8File.text(file("12345", "UTF-8"), 5));
        String message = assertThrows(LivesetException.class, () -> Utf8File.text(Path.of("/dev/zero")))
                .getMessage();
        assertTrue(message.contains("more than 1 MiB"), message);
    }
}
