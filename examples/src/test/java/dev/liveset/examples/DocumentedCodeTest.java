package dev.liveset.examples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every Java example of the README and of the manual compiles. {@link EmbeddingGuideTest} covers its own page. */
class DocumentedCodeTest {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```java\\n(.*?)^```$");
    private static final Pattern TYPE = Pattern.compile("(?m)^(?:[a-z]+ )*(?:class|interface|record|enum) \\w+");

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
                Generation generation;
                List<HostConfig> hosts;
                HostId thisHost;
                PoolConfig pool;
                Timings timings;
                LivesetHost host;
                Watchdog watchdog;
                Hypervisor hypervisor;
                long memoryMib;
                VmId vm;
                org.slf4j.Logger log;

                abstract Path diskOf(VmId vm);
            }
            """;

    @TempDir
    Path directory;

    static List<Path> pages() throws IOException {
        try (Stream<Path> manual = Files.list(Path.of("..", "core", "docs"))) {
            return Stream.concat(Stream.of(Path.of("..", "README.md")), manual.sorted())
                    .filter(page -> page.toString().endsWith(".md") && !page.endsWith("EMBEDDING.md"))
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
        StringBuilder program = new StringBuilder(IMPORTS + GIVEN);
        Matcher blocks = BLOCK.matcher(read(page));
        for (int block = 1; blocks.find(); block++) {
            String code = blocks.group(1);
            if (code.startsWith("import ") && page.equals(Path.of("..", "README.md"))) {
                continue; // The consumer project compiles this program.
            }
            program.append(
                    TYPE.matcher(code).find()
                            ? code
                            : "abstract class Block" + block + " extends Given { void run() throws Exception {\n" + code
                                    + "}}\n");
        }
        JavaFileObject source =
                new SimpleJavaFileObject(URI.create("string:///Given.java"), JavaFileObject.Kind.SOURCE) {
                    @Override
                    public CharSequence getCharContent(boolean ignoreErrors) {
                        return program;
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
