package dev.liveset.sim;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The two lists that planting a bug depends on are written by hand. */
class BrokenClassesTest {
    private static final Pattern SHIPPED = Pattern.compile("<include>dev/liveset/(.+)\\.java</include>");

    @Test
    void shouldShipExactlyTheSourcesThatAreEdited() throws IOException {
        Set<String> edited = Stream.concat(
                        Stream.of(PlantedBug.values()).flatMap(bug -> bug.edits().stream()),
                        Stream.of(BrokenClasses.NO_INVARIANTS))
                .map(SourceEdit::file)
                .collect(toSet());
        Set<String> shipped = SHIPPED.matcher(
                        Files.readString(Path.of("pom.xml")).split("<testResources>", 2)[0])
                .results()
                .map(found -> found.group(1))
                .collect(toSet());
        assertEquals(edited, shipped, "correct the resources in core/sim/pom.xml");
    }

    /** Most bugs are planted only in the release check, which would be late to learn that a line has changed. */
    @Test
    void shouldFindTheLineOfEveryEdit() {
        for (PlantedBug bug : PlantedBug.values()) {
            for (SourceEdit edit : bug.edits()) {
                assertNotEquals(edit.original(), edit.applyTo(edit.original()), bug::name);
            }
        }
    }

    @Test
    void shouldCompileAgainstEveryModuleBelowTheSimulator() {
        Set<String> known = Stream.concat(BrokenClasses.ONE_OF_EACH_JAR.stream(), Stream.of(Simulation.class))
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().toString())
                .collect(toSet());
        Set<String> present = getClass()
                .getClassLoader()
                .resources("dev/liveset")
                .map(URL::toString)
                .map(url -> url.replaceAll("^jar:|(!/)?dev/liveset/?$", ""))
                .filter(place -> !place.endsWith("-tests.jar") && !place.endsWith("/test-classes/"))
                .collect(toSet());
        assertEquals(present, known);
    }
}
