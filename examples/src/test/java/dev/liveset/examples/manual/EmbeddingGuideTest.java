package dev.liveset.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.support.OwnProcess;
import dev.liveset.member.Member;
import dev.liveset.recovery.Hypervisor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles and runs every code block of the embedding guide. A block that begins with imports is a source file, and is
 * compiled as it stands. The other blocks are the statements of one program, in the order in which a reader
 * meets them.
 */
class EmbeddingGuideTest {
    private static final Path GUIDE = Path.of("..", "core", "docs", "embed");
    static final List<String> PAGES = List.of("EMBEDDING", "CLIENT", "MEMBER", "EXTENDING");

    private static final Pattern TYPE = Pattern.compile("(?m)^(?:[a-z]+ )*(?:class|interface|record) (\\w+)");
    private static final Pattern DEPENDENCY = Pattern.compile("(?s)<dependency>.*?</dependency>");
    private static final Pattern OUR_TYPE = Pattern.compile("\\b[A-Z]\\w+\\b");

    /** The second host never starts, so admitting it takes the whole join timeout. */
    private static final String SHORTER = "Timings.builder().channels(Duration.ofMillis(100), Duration.ofSeconds(4))"
            + ".watchdog(Duration.ofSeconds(8), Duration.ofSeconds(8)).pauseBudget(Duration.ofMillis(1500))"
            + ".join(Duration.ofSeconds(20), Duration.ofSeconds(20)).build()";

    @TempDir
    static Path directory;

    private static final List<String> FILES = new ArrayList<>();
    private static URLClassLoader loader;

    private static String read(String page) throws IOException {
        return Files.readString(GUIDE.resolve(page + ".md"));
    }

    /** The calls that both ways share need a pool, so they come between the start of the member and its end. */
    private static String guide() throws IOException {
        String[] member = read("MEMBER").split("## Go into production", 2);
        return member[0] + "```java\nPool pool = member;\n```\n" + read("EMBEDDING") + read("CLIENT") + member[1]
                + read("EXTENDING");
    }

    private static List<String> blocks(String language) throws IOException {
        return Pattern.compile("(?ms)^```" + language + "\\n(.*?)^```$")
                .matcher(guide())
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private static String typeName(String file) {
        Matcher type = TYPE.matcher(file);
        assertTrue(type.find(), file);
        return type.group(1);
    }

    @BeforeAll
    static void compile() throws IOException {
        StringBuilder statements = new StringBuilder();
        for (String block : blocks("java")) {
            if (block.startsWith("import ")) {
                FILES.add(block);
            } else {
                statements.append(block);
            }
        }
        String program = DocumentedCodeTest.IMPORTS + "import java.util.concurrent.*;\n"
                + "public class Program implements Callable<Void> { public Void call() throws Exception {\n"
                + confine(statements.toString()) + "return null; }}";
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", directory.toString()));
        for (String file : Stream.concat(FILES.stream(), Stream.of(program)).toList()) {
            arguments.add(Files.writeString(directory.resolve(typeName(file) + ".java"), file)
                    .toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertEquals(0, status, () -> errors.toString(StandardCharsets.UTF_8));
        loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, EmbeddingGuideTest.class.getClassLoader());
        loader.setDefaultAssertionStatus(true);
    }

    /** Moves every path into the test's directory, and every address to a free port of the loopback network. */
    private static String confine(String code) throws IOException {
        Files.createDirectories(directory.resolve("mnt/shared"));
        try (DatagramSocket free = new DatagramSocket()) {
            return code.replace("\"/", "\"" + directory + "/")
                    .replace("List.of(\"10.0.0.1\")", SHORTER)
                    .replaceAll("\"\\d+\\.\\d+\\.\\d+\\.(\\d+)\"", "\"127.0.0.$1:" + free.getLocalPort() + "\"")
                    .replace("TimingPresets.balanced()", SHORTER);
        }
    }

    @AfterAll
    static void closeLoader() throws IOException {
        if (loader != null) {
            loader.close();
        }
    }

    @Test
    @Tag("slow")
    void shouldPassTheTestsThatItShows() throws ClassNotFoundException {
        List<String> tests = FILES.stream()
                .map(EmbeddingGuideTest::typeName)
                .filter(name -> name.endsWith("Test"))
                .toList();
        assertTrue(tests.contains("FailoverTest"), tests::toString);
        for (String name : tests) {
            DocumentedCodeTest.assertPasses(loader.loadClass(name));
        }
    }

    @Test
    @Tag("slow")
    @Timeout(300)
    void shouldRunItsStatements() throws Exception {
        ((Callable<?>) loader.loadClass("Program").getConstructor().newInstance()).call();
        assertTrue(Files.exists(directory.resolve("mnt/shared/statefile")));
    }

    @Test
    @Tag("slow")
    @Timeout(120)
    void shouldRunTheFirstProgramOfTheMember() throws Exception {
        assertTrue(read("MEMBER").split("```", 3)[1].contains("class FirstHost"));

        Process host = launch("FirstHost", freeAddress());

        String output = new String(host.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, host.waitFor(), output);
        assertTrue(output.contains("[db1 RUNNING on 127.0.0.1"), output);
    }

    @Test
    @Tag("slow")
    @Timeout(120)
    void shouldProtectAndListAVmWithTheFirstProgramsOfTheClient() throws Exception {
        assertTrue(read("CLIENT").split("```", 3)[1].contains("class ListVms"));
        Path state = directory.resolve("daemon");
        String address = freeAddress();
        UUID vm = UUID.randomUUID();
        try (Member member = Member.builder()
                .statefile(directory.resolve("daemon-statefile").toString())
                .createIfMissing("office", List.of(address))
                .self(address)
                .directory(state)
                .shadow()
                .controlSocket()
                .vms((Hypervisor) loader.loadClass("FirstHost").getConstructor().newInstance(), 4096)
                .join()
                .get()) {
            Process client = launch("Protect", state.toString(), vm.toString(), "db1");
            try {
                assertTrue(client.inputReader().lines().anyMatch(line -> line.startsWith("VM_STARTED ")));
                Process list = launch("ListVms", state.toString());
                assertTrue(list.inputReader().lines().anyMatch(line -> line.startsWith("db1 RUNNING on ")));
                client.getOutputStream().close();
                assertEquals(List.of(0, 0), List.of(client.waitFor(), list.waitFor()));
            } finally {
                client.destroyForcibly();
                member.operations().stop(vm).done().get();
            }
        }
    }

    private static String freeAddress() throws IOException {
        try (DatagramSocket free = new DatagramSocket()) {
            return "127.0.0.1:" + free.getLocalPort();
        }
    }

    /** Runs a program from its source file, as the pages do. */
    private static Process launch(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                OwnProcess.java(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                directory.resolve(program + ".java").toString()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    @Test
    void shouldReachATestedFailoverInFortyLinesAndTenTypes() throws IOException {
        String code = FILES.get(1) + FILES.get(2);
        assertEquals("FailoverTest", typeName(FILES.get(2)));
        assertTrue(code.lines().count() <= 40, code);
        Set<String> types = OUR_TYPE.matcher(code)
                .results()
                .map(word -> word.group())
                .filter(word -> Stream.of("", "member/", "recovery/", "runtime/", "sim/")
                        .anyMatch(folder -> getClass().getResource("/dev/liveset/" + folder + word + ".class") != null))
                .collect(Collectors.toSet());
        assertTrue(types.contains("TestPool") && types.size() <= 10, types::toString);
    }

    /** The build resolves the dependencies of these two projects, and the consumer inherits nothing from Liveset. */
    @Test
    void shouldNameOnlyDependenciesThatTheBuildUses() throws IOException {
        String poms = (Files.readString(Path.of("consumer/pom.xml")) + Files.readString(Path.of("pom.xml")))
                .replace("${project.version}", "0.9.0")
                .replaceAll("\\s", "");
        List<String> named = DEPENDENCY
                .matcher(String.join("", blocks("xml")))
                .results()
                .map(dependency -> dependency.group().replaceAll("\\s", ""))
                .toList();
        assertFalse(named.isEmpty());
        assertEquals(
                List.of(),
                named.stream().filter(dependency -> !poms.contains(dependency)).toList());
    }
}
