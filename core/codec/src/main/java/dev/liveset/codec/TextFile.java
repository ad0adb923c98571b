package dev.liveset.codec;

import dev.liveset.Internal;
import dev.liveset.LivesetException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A text file in any encoding that editors and spreadsheets commonly use: UTF-8 or UTF-16, with or without a byte order
 * mark, or Windows-1252.
 *
 * @param text the file's content, without a byte order mark
 * @param caution a warning for the user if the encoding had to be guessed
 * @hidden
 */
@Internal
public record TextFile(String text, Optional<String> caution) {
    private static final Charset WINDOWS = Charset.forName("windows-1252");
    private static final char REPLACED = '\uFFFD';

    /** Large enough for any file that is written by hand. */
    private static final int SMALL = 1 << 20;

    /** A short line takes far more memory than its bytes. */
    private static final int MOST_LINES = 2_000_000;

    /** Reads a file of at most 1 MiB; see {@link #read(Path, long, int)}. */
    public static TextFile read(Path file) throws IOException {
        return read(file, SMALL, SMALL);
    }

    /**
     * Reads a file, stopping as soon as it exceeds a limit.
     *
     * @param mostBytes the maximum size of the file
     * @param mostLineBytes the maximum length of a line, in bytes
     * @throws LivesetException if the file is not text or exceeds a limit
     */
    public static TextFile read(Path file, long mostBytes, int mostLineBytes) throws IOException {
        if (Files.isRegularFile(file) && Files.size(file) > mostBytes) {
            throw Bounded.tooMuch(file, mostBytes);
        }
        try (InputStream in = new Bounded(file, Files.newInputStream(file), mostBytes, mostLineBytes)) {
            return decode(file.toString(), bytes(in, Files.isRegularFile(file) ? Files.size(file) : 0));
        }
    }

    /**
     * Reads the whole stream. The array for a large file is allocated up front only if the first bytes contain a line
     * break.
     */
    private static byte[] bytes(InputStream in, long expected) throws IOException {
        byte[] first = in.readNBytes(2 * SMALL);
        boolean hasLines = false;
        for (int at = 0; at < first.length && !hasLines; at++) {
            hasLines = first[at] == '\n';
        }
        if (!hasLines || expected > Integer.MAX_VALUE - 8) {
            return joined(first, first.length, in.readAllBytes());
        }
        byte[] all = Arrays.copyOf(first, (int) Math.max(expected, first.length));
        int count = first.length + in.readNBytes(all, first.length, all.length - first.length);
        return joined(all, count, in.readAllBytes());
    }

    private static byte[] joined(byte[] begin, int count, byte[] rest) {
        if (count == begin.length && rest.length == 0) {
            return begin;
        }
        byte[] all = Arrays.copyOf(begin, count + rest.length);
        System.arraycopy(rest, 0, all, count, rest.length);
        return all;
    }

    /** Splits the text into lines. LF, CR and CRLF all end a line. */
    public List<String> lines() {
        List<String> lines = text.lines().limit(MOST_LINES + 1L).toList();
        if (lines.size() > MOST_LINES) {
            throw invalid("A file may have " + MOST_LINES
                    + " lines, but this one has more; check that it is the right file.");
        }
        return lines;
    }

    private static TextFile decode(String file, byte[] bytes) {
        if (begins(bytes, 'P', 'K', 3, 4) || begins(bytes, 0xD0, 0xCF, 0x11, 0xE0)) {
            throw invalid(file + " is a spreadsheet, a document or an archive; save a table as CSV, the rest as text.");
        }
        if (begins(bytes, 0xEF, 0xBB, 0xBF)) {
            return certain(file, bytes, 3, StandardCharsets.UTF_8);
        } else if (begins(bytes, 0xFF, 0xFE)) {
            return certain(file, bytes, 2, StandardCharsets.UTF_16LE);
        } else if (begins(bytes, 0xFE, 0xFF)) {
            return certain(file, bytes, 2, StandardCharsets.UTF_16BE);
        } else if (bytes.length >= 4 && bytes[0] != 0 && bytes[1] == 0 && bytes[2] != 0 && bytes[3] == 0) {
            return certain(file, bytes, 0, StandardCharsets.UTF_16LE);
        } else if (bytes.length >= 4 && bytes[0] == 0 && bytes[1] != 0 && bytes[2] == 0 && bytes[3] != 0) {
            return certain(file, bytes, 0, StandardCharsets.UTF_16BE);
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (isWhole(text, bytes, 0, StandardCharsets.UTF_8)) {
            return new TextFile(text, Optional.empty());
        }
        String guessed = new String(bytes, WINDOWS);
        // A file that has valid UTF-8 elsewhere is damaged. Reading it as Windows-1252 would garble that text.
        if (text.chars().anyMatch(c -> c > 127 && c != REPLACED) || guessed.indexOf(REPLACED) >= 0) {
            throw damaged(file, text);
        }
        return new TextFile(
                guessed,
                Optional.of(file + " is not UTF-8 and was read as Windows-1252;"
                        + " if a name looks wrong, save the file as UTF-8."));
    }

    private static TextFile certain(String file, byte[] bytes, int from, Charset charset) {
        String text = new String(bytes, from, bytes.length - from, charset);
        if (!isWhole(text, bytes, from, charset)) {
            throw damaged(file, text);
        }
        return new TextFile(text, Optional.empty());
    }

    /** Returns whether the bytes decoded without errors. The file itself may contain the replacement character. */
    private static boolean isWhole(String text, byte[] bytes, int from, Charset charset) {
        if (text.indexOf(REPLACED) < 0) {
            return true;
        }
        try {
            charset.newDecoder().decode(ByteBuffer.wrap(bytes, from, bytes.length - from));
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    private static LivesetException damaged(String file, String text) {
        long line = text.substring(0, Math.max(0, text.indexOf(REPLACED)) + 1)
                .lines()
                .count();
        return invalid(file + ", line " + line + ": this is not text in UTF-8, UTF-16 or Windows-1252;"
                + " save the file as UTF-8.");
    }

    private static boolean begins(byte[] bytes, int... mark) {
        for (int i = 0; i < mark.length; i++) {
            if (i >= bytes.length || (bytes[i] & 0xff) != mark[i]) {
                return false;
            }
        }
        return true;
    }

    private static LivesetException invalid(String sentence) {
        return new LivesetException(LivesetException.Code.INVALID_CONFIG, sentence);
    }

    /** Stops at the first byte over a limit, so that reading the wrong file wastes neither time nor memory. */
    private static final class Bounded extends FilterInputStream {
        private final Path file;
        private final long most;
        private final int mostLine;
        private long read;
        private long lineStart;
        private long line = 1;

        Bounded(Path file, InputStream in, long most, int mostLine) {
            super(in);
            this.file = file;
            this.most = most;
            this.mostLine = mostLine;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = super.read(bytes, offset, length);
            for (int i = offset; i < offset + count; i++) {
                read++;
                if (bytes[i] == '\n' || bytes[i] == '\r') {
                    line += bytes[i] == '\n' ? 1 : 0;
                    lineStart = read;
                } else if (read - lineStart > mostLine) {
                    throw invalid(file + ", line " + line + ": a line may have " + size(mostLine)
                            + ", but this one is longer; check that this is the right file.");
                }
            }
            if (read > most) {
                throw tooMuch(file, most);
            }
            return count;
        }

        static LivesetException tooMuch(Path file, long most) {
            return invalid(
                    file + " has more than " + size(most) + ", which is the limit; check that this is the right file.");
        }

        private static String size(long bytes) {
            return bytes >= SMALL ? bytes / SMALL + " MiB" : bytes + " bytes";
        }
    }
}
