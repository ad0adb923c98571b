package org.example.qemu;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** This sample, as Liveset's last release had it, compiles with today's libraries. Your own project needs no such test. */
@Tag("slow")
@EnabledIfSystemProperty(
        named = "liveset.released.jar",
        matches = ".+",
        disabledReason = "needs the last release: -Dliveset.released.jar=$(.ci/released-jar)")
class ReleasedProgramsIT {
    @Test
    void shouldCompileUnchanged(@TempDir Path build) throws IOException {
        String release = System.getProperty("liveset.released.jar").replaceFirst("\\.jar$", "");
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", build.toString()));
        try (Stream<Path> files = Files.walk(Path.of(release, "examples/qemu/src/main/java"))) {
            files.filter(Files::isRegularFile).map(Path::toString).forEach(arguments::add);
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertEquals(0, status, () -> errors.toString(StandardCharsets.UTF_8));
    }
}
