package dev.liveset.daemon.config;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.text.Utf8File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** A file in {@link Properties} format. Remembers the line number of each setting for error messages. */
public final class SettingsFile {
    /** Unusual blanks, as in text that was copied from a web page. {@link Properties} takes them for letters. */
    private static final Pattern BLANK = Pattern.compile("[\\p{Zs}\\x{FEFF}\\x{200B}]");

    /** A backslash that {@link Properties} drops silently, as in a disk's path with {@code \x20}. */
    private static final Pattern LOST = Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*\\\\[^\\\\tnrfu:=#!\\s\"']");

    private static final Pattern COMMENT = Pattern.compile("[\\s=]#|\\s(?:;|//\\s)");

    /** One command may read its file several times. */
    private static final Set<String> CAUTIONS_GIVEN = ConcurrentHashMap.newKeySet();

    private final Path file;
    private final Map<String, Entry> entries = new LinkedHashMap<>();

    private record Entry(String value, int line, boolean hasComment) {}

    private SettingsFile(Path file) {
        this.file = file;
    }

    /** Reads the file. Throws {@link LivesetException} if a key appears twice. */
    public static SettingsFile read(Path file) throws IOException {
        return read(file, mistake -> {
            throw mistake;
        });
    }

    /** Reads the file, and reports and skips each invalid entry. */
    public static SettingsFile read(Path file, Consumer<LivesetException> mistakes) throws IOException {
        SettingsFile settings = new SettingsFile(file);
        settings.take(Utf8File.lines(file), mistakes);
        return settings;
    }

    private void take(List<String> lines, Consumer<LivesetException> mistakes) {
        StringBuilder entry = new StringBuilder();
        int first = 0;
        for (int i = 0; i < lines.size(); i++) {
            String line = BLANK.matcher(lines.get(i)).replaceAll(" ");
            if (entry.length() == 0 && line.strip().matches("[#!].*")) {
                continue;
            }
            first = entry.length() == 0 ? i + 1 : first;
            entry.append(line).append('\n');
            if (!isContinued(line) || i == lines.size() - 1) {
                try {
                    take(entry.toString(), first);
                } catch (LivesetException e) {
                    mistakes.accept(e);
                }
                entry.setLength(0);
            }
        }
    }

    /** Whether the next line continues this one, which then ends with an odd number of backslashes. */
    private static boolean isContinued(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        return (line.length() - end) % 2 == 1;
    }

    /** Parses one entry at a time, because {@link Properties} reports neither line numbers nor duplicate keys. */
    private void take(String text, int line) {
        if (LOST.matcher(text).find()) {
            throw mistake(line, "'" + text.strip() + "' has a single backslash in it; write a backslash twice");
        }
        Properties one = new Properties();
        try {
            one.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            throw mistake(line, "'" + text.strip() + "' cannot be understood; write a backslash twice");
        }
        for (String written : one.stringPropertyNames()) {
            // What follows a dot is a name that the user chose.
            String key =
                    written.contains(".") ? written.strip() : written.strip().toLowerCase(Locale.ROOT);
            String given = one.getProperty(written).strip();
            String value = unquoted(given);
            boolean hasComment = value.equals(given) && COMMENT.matcher(text).find();
            if (hasComment) {
                // Cutting the comment off could rename an existing pool, or move a host's state directory.
                caution(
                        place(line) + "the whole of '" + value + "' is the value of '" + key
                                + "', because a comment needs a line of its own. Move the comment, or put the value in quotes if the pool already uses it.");
            }
            Entry former = entries.putIfAbsent(key, new Entry(value, line, hasComment));
            if (former != null) {
                throw mistake(line, "'" + key + "' is also in line " + former.line + "; remove one of them");
            }
        }
    }

    /**
     * Throws {@link LivesetException} if a comment follows a value. Only a host that has already run may keep such a
     * value, comment included.
     */
    public void requireNoCommentAfterValue() {
        entries.forEach((key, entry) -> {
            if (entry.hasComment) {
                throw mistake(
                        key,
                        "a comment follows the value of '" + key
                                + "'; give it a line of its own, or put the value in quotes if it is part of it");
            }
        });
    }

    private static void caution(String sentence) {
        if (CAUTIONS_GIVEN.add(sentence)) {
            System.err.println(PlainText.of("Caution: " + sentence));
        }
    }

    private static String unquoted(String text) {
        return text.length() > 1 && text.matches("\"[^\"]*\"|'[^']*'") ? text.substring(1, text.length() - 1) : text;
    }

    /** The keys in the order of the file. */
    List<String> keys() {
        return List.copyOf(entries.keySet());
    }

    boolean has(String key) {
        return entries.containsKey(key);
    }

    /** The values by key, also the empty ones. */
    public Map<String, String> values() {
        Map<String, String> values = new LinkedHashMap<>();
        entries.forEach((key, entry) -> values.put(key, entry.value));
        return values;
    }

    /** The value, or {@code otherwise} when the file has none. */
    String value(String key, String otherwise) {
        return has(key) ? value(key) : otherwise;
    }

    /** The value; a missing or empty one is a mistake. */
    String value(String key) {
        Entry entry = entries.get(key);
        if (entry == null) {
            throw new LivesetException(Code.INVALID_CONFIG, file + " has no entry '" + key + "'; add it.");
        }
        if (entry.value.isEmpty()) {
            throw mistake(key, "the entry '" + key + "' is empty; give its value");
        }
        return entry.value;
    }

    /** The line number of the key. */
    int line(String key) {
        return entries.get(key).line;
    }

    /** Changes the spelling of a key. */
    void rename(String key, String proper) {
        Entry former = entries.get(proper);
        if (former != null) {
            throw mistake(key, "'" + key + "' is also in line " + former.line + "; remove one of them");
        }
        entries.put(proper, entries.remove(key));
    }

    /** The file and line of the key, as the prefix of an error message. */
    public String place(String key) {
        return place(line(key));
    }

    private String place(int line) {
        return file + ", line " + line + ": ";
    }

    /** Returns an error that names the line of this key. */
    LivesetException mistake(String key, String what) {
        return mistake(line(key), what);
    }

    private LivesetException mistake(int line, String what) {
        return new LivesetException(Code.INVALID_CONFIG, PlainText.of(place(line) + what + "."));
    }
}
