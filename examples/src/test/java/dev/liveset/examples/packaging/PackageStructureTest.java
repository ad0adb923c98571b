package dev.liveset.examples.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.support.OwnProcess;
import dev.liveset.examples.Liveset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the dependencies between the packages of the daemon and the tools. */
class PackageStructureTest {
    private static final Pattern PACKAGE_OF_A_TYPE = Pattern.compile("dev\\.liveset(\\.[a-z]+)*(?=\\.[A-Z])");

    /** Maps each package of the module to the other packages of Liveset that its sources name. */
    private static Map<String, Set<String>> dependencies(String module) throws IOException {
        Path root = Path.of(module, "src", "main", "java");
        Map<String, Set<String>> dependencies = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(file -> Files.isRegularFile(file) && !file.endsWith("module-info.java"))
                    .toList()) {
                assertTrue(Files.exists(file.resolveSibling("package-info.java")), file + " has no package-info");
                String name = root.relativize(file.getParent()).toString().replace('/', '.');
                PACKAGE_OF_A_TYPE
                        .matcher(Files.readString(file))
                        .results()
                        .map(MatchResult::group)
                        .filter(used -> !used.equals(name))
                        .forEach(dependencies.computeIfAbsent(name, any -> new TreeSet<>())::add);
            }
        }
        assertFalse(dependencies.isEmpty(), module + " has no sources");
        return dependencies;
    }

    @ParameterizedTest
    @ValueSource(strings = {"daemon", "tools"})
    void shouldHaveNoCycle(String module) throws IOException {
        Map<String, Set<String>> left = dependencies(module);
        boolean removed = true;
        while (removed) {
            removed = left.values().removeIf(used -> used.stream().noneMatch(left::containsKey));
        }
        assertEquals(Map.of(), left, "packages that are in a cycle or depend on one");
    }

    @Test
    void shouldKeepTheNameByWhichOtherVersionsStartTheJar() {
        assertEquals(OwnProcess.MAIN_CLASS, Liveset.class.getName());
    }
}
