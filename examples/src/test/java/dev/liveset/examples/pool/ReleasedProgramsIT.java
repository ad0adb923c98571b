package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.DatagramSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * A program that follows the user docs of the last release keeps working. This compiles that release's guides and samples
 * against today's libraries, and lets that release's own tests run them. The samples for Spring, QEMU and Kubernetes need
 * other libraries, so their projects each have a test of this name too.
 */
@Tag("slow")
@EnabledIfSystemProperty(
        named = UpgradeIT.RELEASED_JAR,
        matches = ".+",
        disabledReason = "needs the last release: -Dliveset.released.jar=$(.ci/released-jar)")
class ReleasedProgramsIT {
    private static final String MANUAL = "src/test/java/dev/liveset/examples/manual/";
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String MODULE_PATH = Arrays.stream(CLASS_PATH.split(File.pathSeparator))
            .filter(place -> place.matches(".*(/core/|/io-native/|slf4j-api|/jna-|jspecify|chronicle-).*"))
            .filter(place -> !place.matches(".*(test-classes|-tests\\.jar|-contract\\.jar)"))
            .collect(Collectors.joining(File.pathSeparator));

    private final Path examples =
            Path.of(System.getProperty(UpgradeIT.RELEASED_JAR).replaceFirst("\\.jar$", ""), "examples");

    @TempDir
    Path classes;

    @Test
    void shouldRunTheProgramsOfTheReadmeAndTheGuides() throws Exception {
        runGuides(List.of());
    }

    /** A module hides its copy on the class path, which the guides' tests need to compile their programs. */
    @Test
    @Tag("release")
    void shouldRunTheProgramsOfTheGuidesOnTheModulePath() throws Exception {
        runGuides(List.of("-p", MODULE_PATH, "--add-modules", "ALL-MODULE-PATH"));
    }

    @Test
    void shouldRunTheDemoAndTheReplacedModules() throws Exception {
        Path consumer = examples.resolve("consumer");
        compile(consumer, "src/main/java/org", "src/test/java");
        runTests(List.of(), consumer, "org.example.stack.demo.DemoTest", "org.example.stack.modules.ModulesTest");
    }

    @Test
    @Tag("release")
    void shouldRunTheServiceOfTheFiveModules() throws Exception {
        Path consumer = examples.resolve("consumer");
        compile(consumer, "src/main/java/org", "src/test/java");
        runTests(List.of(), consumer, "org.example.stack.modules.SingletonServiceTest");
    }

    @Test
    @Tag("release")
    void shouldRunTheManagementServers() throws Exception {
        Path stack = examples.resolve("stack");
        compile(stack, "src/main/java", "src/test/java");
        allowRestarts(stack.resolve("src/main/java/org/example/cloud/mirror/Updates.java"));
        runTests(
                List.of(),
                stack,
                "org.example.cloud.StackTest#shouldMoveAVmOnlyWhenItsHostIsFenced",
                "org.example.cloud.MirrorServerTest");
    }

    @Test
    void shouldRunOnTheModulePath() throws Exception {
        compile(List.of("-p", MODULE_PATH), examples.resolve("consumer"), "src/main/java");
        String port;
        try (DatagramSocket free = new DatagramSocket()) {
            port = String.valueOf(free.getLocalPort());
        }

        String output = java(
                classes,
                "-Djava.io.tmpdir=" + classes,
                "-p",
                classes + File.pathSeparator + MODULE_PATH,
                "-m",
                "org.example.stack/org.example.stack.OneHost",
                port);

        assertTrue(output.endsWith("joined\nleft\n"), output);
    }

    /** Takes the changelog's upgrade step for a rolling update in a pool without live migration. */
    private void allowRestarts(Path source) throws IOException {
        String upgraded = Files.readString(source).replace(".onProgress(", ".allowRestarts().onProgress(");
        Files.writeString(classes.resolve("Updates.java"), upgraded);
        compile(List.of("-cp", classes + File.pathSeparator + CLASS_PATH), classes, "Updates.java");
    }

    /** Also runs each test that a page shows, such as EXTENDING's {@code SchedulerTest}. */
    private void runGuides(List<String> options) throws Exception {
        compile(examples, MANUAL + "DocumentedCodeTest.java", MANUAL + "EmbeddingGuideTest.java");
        runTests(
                options,
                examples,
                "dev.liveset.examples.manual.DocumentedCodeTest",
                "dev.liveset.examples.manual.EmbeddingGuideTest");
    }

    private void compile(Path project, String... sources) throws IOException {
        compile(List.of("-cp", CLASS_PATH), project, sources);
    }

    private void compile(List<String> options, Path project, String... sources) throws IOException {
        List<String> arguments = new ArrayList<>(options);
        arguments.addAll(List.of("-proc:none", "-d", classes.toString()));
        for (String source : sources) {
            try (Stream<Path> files = Files.walk(project.resolve(source))) {
                files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
            }
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertEquals(0, status, () -> errors.toString(StandardCharsets.UTF_8));
    }

    /** The tests find their pages through the working directory, so they need a process of their own. */
    private void runTests(List<String> options, Path project, String... tests) throws Exception {
        String classPath = classes + File.pathSeparator + CLASS_PATH;
        List<String> arguments = new ArrayList<>(options);
        arguments.addAll(List.of("-ea", "-cp", classPath, Launcher.class.getName()));
        arguments.addAll(List.of(tests));
        java(project, arguments.toArray(String[]::new));
    }

    private String java(Path directory, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC"));
        command.addAll(List.of(arguments));
        Path log = classes.resolve("output");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean ended = process.waitFor(10, TimeUnit.MINUTES);
            String output = Files.readString(log);
            assertTrue(ended && process.exitValue() == 0, output);
            return output;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /** Runs the test classes and methods that its arguments name. */
    static final class Launcher {
        private Launcher() {}

        public static void main(String[] tests) {
            LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
            for (String test : tests) {
                request.selectors(
                        test.contains("#")
                                ? DiscoverySelectors.selectMethod(test)
                                : DiscoverySelectors.selectClass(test));
            }
            SummaryGeneratingListener results = new SummaryGeneratingListener();
            LauncherFactory.create().execute(request.build(), results);
            TestExecutionSummary summary = results.getSummary();
            summary.printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
            System.exit(summary.getTotalFailureCount() == 0 && summary.getTestsSucceededCount() > 0 ? 0 : 1);
        }
    }
}
