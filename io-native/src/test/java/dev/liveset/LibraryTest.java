package dev.liveset;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The BOM, the build, the Javadoc and the checks know the same modules. */
class LibraryTest {
    private static final Set<String> FOLDERS =
            Library.ALL.stream().map(Library::folder).collect(toSet());

    @Test
    void shouldCoverTheBom() throws IOException {
        assertEquals(
                found("core/bom/pom.xml", "<artifactId>(liveset-(?!bom)[^<]+)"),
                Library.ALL.stream().map(Library::artifact).collect(toSet()));
    }

    @Test
    void shouldCoverTheBuild() throws IOException {
        assertEquals(found("pom.xml", "<module>((core(?!/bom)|io-native)[^<]*)"), FOLDERS);
    }

    @Test
    void shouldAllBeInTheJavadoc() throws IOException {
        assertEquals(FOLDERS, found("core/src/javadoc/BuildJavadoc.java", "Map\\.entry\\(\\S+ \"([^\"]+)"));
    }

    private static Set<String> found(String file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Path.of("..", file)))
                .results()
                .map(match -> match.group(1))
                .collect(toSet());
    }
}
