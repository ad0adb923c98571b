package dev.liveset.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A planted bug, or a part of one: replaces a text in a copy of a source file. The text must occur exactly once.
 *
 * @param file the simple name of a class in the main code of {@code core}
 * @param text the correct code
 * @param replacement the code with the bug
 */
record SourceEdit(String file, String text, String replacement) {
    private static final List<Path> SOURCES = sources();

    static SourceEdit edit(String file, String text, String replacement) {
        return new SourceEdit(file, text, replacement);
    }

    /** Tests run in their module's folder, which lies beside the other modules. */
    private static List<Path> sources() {
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            return modules.map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .flatMap(folder -> BrokenClasses.below(folder).stream())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The source as it is built. */
    String original() {
        List<Path> found =
                SOURCES.stream().filter(path -> path.endsWith(file + ".java")).toList();
        if (found.size() != 1) {
            throw new IllegalStateException("exactly one source must be named " + file + ", but these are: " + found);
        }
        try {
            return Files.readString(found.get(0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
