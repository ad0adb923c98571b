package org.example.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** This sample, as Liveset's last release had it, works with today's libraries. Your own project needs no such test. */
@Tag("slow")
@EnabledIfSystemProperty(
        named = "liveset.released.jar",
        matches = ".+",
        disabledReason = "needs the last release: -Dliveset.released.jar=$(.ci/released-jar)")
class ReleasedProgramsIT {
    /** The class path without today's sample. */
    private static final String LIBRARIES = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(place -> !Path.of(place).startsWith(Path.of("target").toAbsolutePath()))
            .collect(Collectors.joining(File.pathSeparator));

    private final Path released =
            Path.of(System.getProperty("liveset.released.jar").replaceFirst("\\.jar$", ""), "examples/spring/src/main");

    @TempDir
    Path build;

    @Test
    void shouldCompileUnchanged() throws IOException {
        compile();
    }

    @Nested
    @Tag("release")
    class Running extends VmServiceIT {
        @BeforeEach
        void takeTheReleasedSample() throws IOException {
            compile();
            String classPath = String.join(File.pathSeparator, build.toString(), released + "/resources", LIBRARIES);
            program = List.of("-cp", classPath, "org.example.service.VmService");
        }
    }

    private void compile() throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-parameters", "-cp", LIBRARIES, "-d", build.toString()));
        try (Stream<Path> files = Files.walk(released.resolve("java"))) {
            files.filter(Files::isRegularFile).map(Path::toString).forEach(arguments::add);
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertEquals(0, status, () -> errors.toString(StandardCharsets.UTF_8));
    }
}
