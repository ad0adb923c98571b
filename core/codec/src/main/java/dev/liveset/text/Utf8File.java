package dev.liveset.text;

import static dev.liveset.LivesetException.invalid;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.liveset.LivesetException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * Reads a file that people edit. It must be UTF-8, apart from its comment lines, unless a byte order mark says that it
 * is UTF-16. A file that is too large, or has another encoding, causes a {@link LivesetException} that says so.
 */
public final class Utf8File {
    /** Enough for any file that is written by hand. */
    private static final int SMALL = 1 << 20;

    /** A short line takes far more memory than its bytes. */
    private static final int MOST_LINES = 2_000_000;

    private static final List<Character> UTF_16_MARKS = List.of('\uFEFF', '\uFFFE');

    private Utf8File() {}

    /** Reads a file of at most 1 MiB. */
    public static String text(Path file) throws IOException {
        return text(file, SMALL);
    }

    public static String text(Path file, int mostBytes) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(mostBytes + 1);
        }
        if (bytes.length > mostBytes) {
            throw invalid(
                    file + " has more than " + (mostBytes < SMALL ? mostBytes + " bytes" : mostBytes / SMALL + " MiB")
                            + ", which is the limit; check that this is the right file.");
        }
        if (bytes.length >= 2 && UTF_16_MARKS.contains(ByteBuffer.wrap(bytes).getChar())) {
            bytes = UTF_16.newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString()
                    .getBytes(UTF_8);
        }
        String decoded = new String(bytes, UTF_8);
        String text = decoded.startsWith("\uFEFF") ? decoded.substring(1) : decoded;
        // The replacement character may stand in the file itself.
        boolean isMalformed = text.contains("\uFFFD") && !Arrays.equals(bytes, decoded.getBytes(UTF_8));
        // UTF-16 without a mark has zeros from its start. Further on, they are what a power cut leaves in a log.
        Iterator<String> lines =
                text.lines().limit(isMalformed ? Long.MAX_VALUE : 2).iterator();
        for (int number = 1; lines.hasNext(); number++) {
            String line = lines.next();
            if ((isMalformed && line.contains("\uFFFD") || line.contains("\0"))
                    && !line.strip().startsWith("#")) {
                throw invalid(
                        file + ", line " + number + ": this is not UTF-8 text. Save the file as UTF-8, or convert it"
                                + " with iconv, for example from UTF-16 or WINDOWS-1252.");
            }
        }
        return text;
    }

    /** Reads the lines of a file of at most 1 MiB. */
    public static List<String> lines(Path file) throws IOException {
        return lines(file, SMALL);
    }

    /** LF, CR and CRLF all end a line. */
    public static List<String> lines(Path file, int mostBytes) throws IOException {
        List<String> lines =
                text(file, mostBytes).lines().limit(MOST_LINES + 1L).toList();
        if (lines.size() > MOST_LINES) {
            throw invalid(file + " has more than " + MOST_LINES + " lines; check that this is the right file.");
        }
        return lines;
    }
}
