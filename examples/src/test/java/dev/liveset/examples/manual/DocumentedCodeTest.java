package dev.liveset.examples.manual;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringWriter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Compiles and runs every Java example of the manual. {@link EmbeddingGuideTest} covers its own pages, and
 * {@code ReadmeExampleE2E} runs the README's program.
 */
class DocumentedCodeTest {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```java\\n(.*?)^```$");
    private static final Pattern TYPE = Pattern.compile("(?m)^(?:[a-z]+ )*(?:class|interface|record|enum) (\\w+)");

    private static final List<String> PACKAGES = List.of(
            "dev.liveset",
            "dev.liveset.agent",
            "dev.liveset.codec",
            "dev.liveset.contract",
            "dev.liveset.failover",
            "dev.liveset.fencing",
            "dev.liveset.io",
            "dev.liveset.io.libvirt",
            "dev.liveset.observer",
            "dev.liveset.observer.udp",
            "dev.liveset.member",
            "dev.liveset.recovery",
            "dev.liveset.runtime",
            "dev.liveset.sim",
            "dev.liveset.statefile",
            "java.util",
            "java.util.stream",
            "org.junit.jupiter.api");

    /** What the examples leave out. */
    static final String IMPORTS =
            PACKAGES.stream().map(name -> "import " + name + ".*;\n").collect(Collectors.joining())
                    + "import java.net.InetSocketAddress; import java.nio.file.Path; import java.time.Duration;\n";

    /** What the pages take as given. */
    private static final String GIVEN = """
            abstract class Given {
                PoolConfig pool = SimPools.fast(3);
                HostId thisHost = pool.idOf(0);
                Hypervisor hypervisor = new Hypervisor() {
                    public Set<VmId> running() { return Set.of(); }
                    public void start(VmRecord vm, Permit permit) {}
                    public void stop(VmId vm, Permit permit) {}
                };
                org.slf4j.Logger log = org.slf4j.helpers.NOPLogger.NOP_LOGGER;

                Path diskOf(VmId vm) { return Path.of(vm.toString()); }
            }
            """;

    @TempDir
    Path directory;

    static List<Path> pages() throws IOException {
        try (Stream<Path> manual = Files.walk(Path.of("..", "core", "docs"))) {
            return manual.sorted()
                    .filter(page -> page.toString().endsWith(".md"))
                    .filter(page -> !EmbeddingGuideTest.PAGES.contains(
                            page.getFileName().toString().replace(".md", "")))
                    .filter(page -> BLOCK.matcher(read(page)).find())
                    .toList();
        }
    }

    private static String read(Path page) {
        try {
            return Files.readString(page);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldCompile(Path page) throws IOException {
        compile(read(page));
    }

    /** The examples get fewer schedules, and the observer asks a silent port of this test. */
    @Tag("slow")
    @ParameterizedTest
    @MethodSource("pages")
    void shouldRun(Path page) throws Exception {
        Path key = Files.writeString(directory.resolve("key"), "00".repeat(16));
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                URLClassLoader loader = new URLClassLoader(
                        new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            String text = read(page)
                    .replaceAll(
                            "InetSocketAddress\\([^)]*",
                            "InetSocketAddress(java.net.InetAddress.getLoopbackAddress(), " + silent.getLocalPort())
                    .replace("/etc/mystack/office.key", key.toString())
                    .replace("randomSchedules(3, 20", "randomSchedules(3, 2");
            List<String> classes = compile(text);
            assertFalse(classes.isEmpty());
            for (String test : classes) {
                assertPasses(loader.loadClass(test));
            }
        }
    }

    static void assertPasses(Class<?> test) {
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(test))
                                .build(),
                        results);
        results.getSummary().getFailures().forEach(failure -> {
            throw new AssertionError(test + " fails", failure.getException());
        });
        assertTrue(results.getSummary().getTestsSucceededCount() > 0, test + " ran no test");
    }

    /** Returns the class of each block. A block of statements becomes a test. */
    private List<String> compile(String text) {
        List<String> classes = new ArrayList<>();
        StringBuilder program = new StringBuilder(IMPORTS + GIVEN);
        Matcher blocks = BLOCK.matcher(text);
        for (int block = 1; blocks.find(); block++) {
            String code = blocks.group(1);
            Matcher type = TYPE.matcher(code);
            boolean isType = type.find();
            classes.add(isType ? type.group(1) : "Block" + block);
            program.append(
                    isType
                            ? code
                            : "class Block" + block + " extends Given { @Test void run() throws Exception {\n" + code
                                    + "}}\n");
        }
        JavaFileObject source =
                new SimpleJavaFileObject(URI.create("string:///Given.java"), JavaFileObject.Kind.SOURCE) {
                    @Override
                    public CharSequence getCharContent(boolean ignoreErrors) {
                        return program;
                    }

                    /** Any block may be a public class. */
                    @Override
                    public boolean isNameCompatible(String name, Kind kind) {
                        return !name.endsWith("-info");
                    }
                };
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter complaints = new StringWriter();
        List<String> options =
                List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", directory.toString());
        assertTrue(
                compiler.getTask(complaints, null, null, options, null, List.of(source))
                        .call(),
                complaints::toString);
        return classes;
    }

    @Test
    void shouldShowAWholeProgramInTheReadme() {
        String example = BLOCK.matcher(read(Path.of("..", "README.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        String program = read(Path.of("consumer/src/main/java/org/example/stack/HaHost.java"));
        assertTrue(example.lines().count() <= 45, example);
        assertTrue(
                program.replaceAll("\\s", "").contains(example.replaceAll("\\s", "")),
                "HaHost differs from the README");
    }
}
