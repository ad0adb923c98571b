package dev.liveset.sim;

import dev.liveset.LivesetException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * A planted bug, or a part of one: replaces a text in a copy of a source file. The text must occur exactly once.
 *
 * @param file the source file below {@code dev/liveset}, without {@code .java}
 * @param text the correct code
 * @param replacement the code with the bug
 */
record SourceEdit(String file, String text, String replacement) {
    /** Where the jar has the sources of the rules; {@code core/sim/pom.xml} puts them there. */
    private static final String SOURCES = "/META-INF/sources/dev/liveset/";

    static SourceEdit edit(String file, String text, String replacement) {
        return new SourceEdit(file, text, replacement);
    }

    /** The source as it is built. */
    String original() {
        try (InputStream source = SourceEdit.class.getResourceAsStream(SOURCES + file + ".java")) {
            if (source == null) {
                throw new LivesetException(
                        LivesetException.Code.INVALID_CONFIG,
                        "A bug is planted in the source " + file
                                + ".java, which is not in this jar; list it in core/sim/pom.xml, and build with Maven.");
            }
            return new String(source.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new IllegalStateException(file + ".java cannot be read", e);
        }
    }

    /** The source with this edit. */
    String applyTo(String source) {
        int at = source.indexOf(text);
        if (at < 0 || source.indexOf(text, at + 1) >= 0) {
            throw new IllegalStateException(
                    file + ".java must have this exactly once, so that a bug can be planted there: " + text);
        }
        return source.substring(0, at) + replacement + source.substring(at + text.length());
    }
}
