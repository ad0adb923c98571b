package org.example.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An embedder needs no JVM flags, sees no warnings, and gets no duplicate classes. */
class EmbeddingTest {
    private static final List<String> OF_TESTS = List.of(
            "test-classes", "junit", "opentest4j", "apiguardian", "surefire", "jspecify", "liveset-sim", "core/sim");

    @TempDir
    Path directory;

    /** What an embedder's program runs with. */
    private static List<String> places() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(place -> OF_TESTS.stream().noneMatch(place::contains))
                .toList();
    }

    private static String withoutChronicle() {
        return places().stream()
                .filter(place -> !place.contains("chronicle-"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private String runsQuietly(String... arguments) throws IOException, InterruptedException {
        return runsQuietly(Path.of(System.getProperty("java.home")), arguments);
    }

    private String runsQuietly(Path javaHome, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(javaHome.resolve("bin/java").toString());
        command.add("-XX:TieredStopAtLevel=1");
        command.add("-Djava.io.tmpdir=" + directory);
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        List<String> remarkable = output.lines()
                .filter(line -> !line.matches("([0-9:.]+ )?\\[[^]]+] (INFO|DEBUG|TRACE) .*"))
                .toList();
        assertEquals(List.of("joined", "left"), remarkable, output);
        return output;
    }

    private static String port() throws IOException {
        try (DatagramSocket free = new DatagramSocket()) {
            return String.valueOf(free.getLocalPort());
        }
    }

    @Test
    void shouldRunOnTheClassPath() throws Exception {
        runsQuietly("-cp", String.join(File.pathSeparator, places()), OneHost.class.getName(), port());
    }

    @Test
    @Tag("slow")
    void shouldWarnOfNothingWhenAHealthyHostLeavesAtItsExit() throws Exception {
        Path program = Files.writeString(directory.resolve("Exit.java"), """
                import dev.liveset.member.Member;

                class Exit {
                    public static void main(String[] args) throws Exception {
                        Member member = Member.builder().statefile("statefile").self(args[0])
                                .createIfMissing("exit", java.util.List.of(args[0]))
                                .directory(java.nio.file.Path.of("state")).shadow().withoutVms().join().get();
                        System.out.println("joined");
                        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                            member.close();
                            System.out.println("left");
                        }));
                        System.exit(0);
                    }
                }
                """);
        runsQuietly("-cp", String.join(File.pathSeparator, places()), program.toString(), "127.0.0.1:" + port());
    }

    @Test
    @Tag("slow")
    void shouldRunOnTheModulePath() throws Exception {
        runsQuietly(
                "-p",
                String.join(File.pathSeparator, places()),
                "-m",
                "org.example.stack/" + OneHost.class.getName(),
                port());
    }

    /** The native module needs native code, which newer JVMs allow to a program whose jar says so. */
    @Test
    @Tag("slow")
    void shouldRunWithTheNativeModuleFromAJarThatAllowsNativeCode() throws Exception {
        runsQuietly("-jar", jar(places()), port(), "native");
    }

    @Test
    @Tag("slow")
    void shouldLogThroughSlf4j17AndCallNativeCodeThroughJna55() throws Exception {
        List<String> places = new ArrayList<>(places());
        places.removeIf(place -> Path.of(place).getFileName().toString().matches("(slf4j|logback|jna)-.*"));
        try (Stream<Path> oldest = Files.list(Path.of("target", "oldest").toAbsolutePath())) {
            oldest.forEach(jar -> places.add(jar.toString()));
        }
        String output = runsQuietly("-jar", jar(places), port(), "native");
        assertTrue(output.contains("INFO dev.liveset - The agent has stopped"), output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"system.properties", "other.properties"})
    @Tag("slow")
    void shouldChangeNoSystemProperty(String file) throws Exception {
        Files.writeString(directory.resolve(file), "stack.mode=test\n");
        deploy(String.join(File.pathSeparator, places()), false);
    }

    @Test
    @Tag("slow")
    void shouldLeaveNoThreadOrClassLoaderBehindWithoutChronicle() throws Exception {
        deploy(withoutChronicle(), true);
    }

    private void deploy(String classPath, boolean unloads) throws Exception {
        String server = Path.of("target", "test-classes").toAbsolutePath().toString();
        runsQuietly(
                "-XX:SoftRefLRUPolicyMSPerMB=0",
                "-cp",
                server,
                Redeployment.class.getName(),
                classPath,
                port(),
                String.valueOf(unloads));
    }

    @Test
    @Tag("slow")
    void shouldLinkIntoARuntimeImageWithoutChronicle() throws Exception {
        assumeTrue(Files.exists(Path.of(System.getProperty("java.home"), "jmods")), "this JDK has no modules to link");
        Path image = directory.resolve("image");
        String modules = "org.example.stack,ch.qos.logback.classic";
        String[] arguments = {"-p", withoutChronicle(), "--add-modules", modules, "--output", image.toString()};

        assertEquals(0, ToolProvider.findFirst("jlink").orElseThrow().run(System.out, System.err, arguments));
        runsQuietly(image, "-m", "org.example.stack/" + OneHost.class.getName(), port());
    }

    private String jar(List<String> places) throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.put(Attributes.Name.MAIN_CLASS, OneHost.class.getName());
        main.put(new Attributes.Name("Enable-Native-Access"), "ALL-UNNAMED");
        main.put(
                Attributes.Name.CLASS_PATH,
                places.stream().map(place -> new File(place).toURI().toString()).collect(Collectors.joining(" ")));
        Path jar = directory.resolve("stack.jar");
        try (OutputStream file = Files.newOutputStream(jar)) {
            new JarOutputStream(file, manifest).close();
        }
        return jar.toString();
    }

    @Test
    void shouldBringNoClassThatIsThereAlready() throws IOException {
        Map<String, String> found = new HashMap<>();
        TreeSet<String> twice = new TreeSet<>();
        int classes = 0;
        for (String place : places()) {
            if (place.endsWith(".jar")) {
                try (JarFile jar = new JarFile(place)) {
                    for (var entry : Collections.list(jar.entries())) {
                        String name = entry.getName();
                        if (name.endsWith(".class") && !name.contains("module-info") && !name.startsWith("META-INF")) {
                            classes++;
                            String before = found.put(name, place);
                            if (before != null) {
                                twice.add(before + " and " + place);
                            }
                        }
                    }
                }
            }
        }
        assertEquals(new TreeSet<>(), twice);
        assertTrue(classes > 1_000, classes + " classes");
    }
}
