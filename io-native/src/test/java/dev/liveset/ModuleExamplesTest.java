package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;

/**
 * Runs the example in each named module's package documentation, with only one module and those that it requires. For a
 * port, that is a module whose logic uses the port.
 */
class ModuleExamplesTest {
    private static final Pattern EXAMPLE = Pattern.compile("(?s)<pre>\\{@code\n(.*?)}</pre>.*?<pre>\n(.*?)</pre>");
    private static final Pattern FIRST_TEST = Pattern.compile("First test to read:</b> \\{@code (\\w+)");
    private static final List<String> JAVA =
            List.of("java.io", "java.nio", "java.time", "java.util", "java.util.function", "java.util.stream");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "heartbeat, base heartbeat, sim",
        "statefile, base statefile, codec",
        "codec, base codec heartbeat planner recovery statefile, codec",
        "fencing, base fencing, fencing",
        "quorum, base fencing heartbeat observer quorum statefile, quorum",
        "planner, planner, planner"
    })
    void shouldPrintWhatTheDocumentationSays(String module, String needed, String runsWith) throws Exception {
        Library library = Library.in("core/" + module);
        List<Library> libraries = library.withDependencies();
        assertEquals(
                needed,
                libraries.stream()
                        .map(one -> one.folder().replace("core/", ""))
                        .sorted()
                        .collect(Collectors.joining(" ")));
        String folder = library.exports().get(0).replace('.', '/');
        String text = Files.readString(library.sources().resolve(folder + "/package-info.java"))
                .replaceAll("(?m)^ \\* ?", "");
        Matcher example = EXAMPLE.matcher(text);
        assertTrue(example.find() && example.group(1).lines().count() <= 15, "it needs a short example and its output");

        assertEquals(
                example.group(2),
                run(example.group(1), Library.in("core/" + runsWith).withDependencies()));

        String test =
                FIRST_TEST.matcher(text).results().findFirst().orElseThrow().group(1);
        try (Stream<Path> files = Files.walk(Path.of("..", library.folder(), "src/test/java"))) {
            assertTrue(files.anyMatch(file -> file.endsWith(test + ".java")), test);
        }
    }

    private String run(String statements, List<Library> libraries) throws Exception {
        List<String> packages = new ArrayList<>(JAVA);
        List<URL> urls = new ArrayList<>(List.of(directory.toUri().toURL()));
        urls.add(Logger.class.getProtectionDomain().getCodeSource().getLocation());
        for (Library library : libraries) {
            packages.addAll(library.exports());
            urls.add(library.classes().toUri().toURL());
        }
        Path source = Files.writeString(
                directory.resolve("Example.java"),
                packages.stream().map(name -> "import " + name + ".*;\n").collect(Collectors.joining())
                        + "public class Example { public static void run(PrintStream out) throws Exception {\n"
                        + statements.replace("System.out", "out") + "}}");
        String classPath =
                libraries.stream().map(one -> one.classes().toString()).collect(Collectors.joining(File.pathSeparator));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, output, output, "-proc:none", "-cp", classPath, source.toString());
        assertEquals(0, status, () -> output.toString(StandardCharsets.UTF_8));
        try (URLClassLoader alone = new URLClassLoader(urls.toArray(URL[]::new), null)) {
            alone.loadClass("Example")
                    .getMethod("run", PrintStream.class)
                    .invoke(null, new PrintStream(output, true, StandardCharsets.UTF_8));
        }
        return output.toString(StandardCharsets.UTF_8);
    }
}
