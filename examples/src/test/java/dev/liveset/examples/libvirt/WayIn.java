package dev.liveset.examples.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.daemon.admin.PackagedTool;
import dev.liveset.daemon.config.HostFile;
import dev.liveset.daemon.support.OwnProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * A documented way to a pool, taken from its real text. The test chooses the addresses and the memory, opens a control
 * socket, and stands in for the hardware watchdog. It sets nothing else.
 */
abstract class WayIn {
    static final int MEMORY_MIB = 1000;

    private static final String STARTED = ".start();";
    private static final String WITH_SOCKET = ".controlSocket()" + STARTED;
    private static final String CONFIG = " --config /var/lib/liveset.conf";

    final String stateDirectory;
    final String keyFile;

    PrivateMachine alpha;
    PrivateMachine beta;
    Path directory;
    String classPath = PackagedTool.JAR.toString();

    private WayIn(String stateDirectory, String keyFile) {
        this.stateDirectory = stateDirectory;
        this.keyFile = keyFile;
    }

    static List<WayIn> all() {
        return List.of(new Readme(), new Guide(), new Spring(), new HandWrittenFile(), new PoolCreate());
    }

    /** Starts both hosts. */
    abstract void start() throws Exception;

    /** Returns the command that protects a domain, or null if this way has no libvirt. */
    String protect(String domain) {
        return null;
    }

    /** Returns the command that ends the host in the ordinary way. */
    String end() {
        return "kill $host";
    }

    /** Whether {@link #end} suspends a host that has VMs. Otherwise the host refuses to end. */
    boolean suspends() {
        return true;
    }

    /** Returns a command that succeeds if no watchdog runs. */
    String isDisarmed() {
        return "grep -x disarmed /run/watchdog-state";
    }

    String java() {
        return OwnProcess.java() + " -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx96m -cp " + directory + "/classes:"
                + classPath + " ";
    }

    /** Compiles the sources, by the names of their classes, together with the stand-ins. */
    void compile(Map<String, String> sources) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-parameters", "-cp", classPath, "-d", directory + "/classes"));
        for (String helper : List.of("HardwareWatchdog", "WatchdogExamination", "Requests")) {
            arguments.add(PrivateMachine.SOURCES + "/" + helper + ".java");
        }
        for (Map.Entry<String, String> source : sources.entrySet()) {
            arguments.add(Files.writeString(directory.resolve(source.getKey() + ".java"), source.getValue()) + "");
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertEquals(0, status, () -> errors.toString(StandardCharsets.UTF_8));
    }

    /** Compiles and starts a program that takes its host's address. */
    void startProgram(String name, String source) throws Exception {
        String hosts = "List.of(\"%s\", \"%s\")".formatted(alpha.address, beta.address);
        compile(Map.of(name, edit(edit(source, "List\\.of\\(\"10\\..*?\\)", hosts), "49_152", MEMORY_MIB + "")));
        for (PrivateMachine machine : List.of(alpha, beta)) {
            machine.type("mkfifo /run/request /run/answer");
            machine.start(java() + name + " " + machine.address);
        }
    }

    private static String request(String argument) {
        return "echo " + argument + " >/run/request; answer=$(cat /run/answer); echo $answer; [ \"$answer\" = done ]";
    }

    private static String find(String text, String pattern) {
        Matcher found = Pattern.compile(pattern, Pattern.DOTALL).matcher(text);
        assertTrue(found.find(), () -> "the text lacks " + pattern);
        return found.group(1);
    }

    private static String edit(String text, String pattern, String replacement) {
        return text.replace(find(text, "(" + pattern + ")"), replacement);
    }

    private static final class Readme extends WayIn {
        Readme() {
            super("/var/lib/mystack", "/mnt/shared/statefile.key");
        }

        @Override
        void start() throws Exception {
            String program = find(Files.readString(Path.of("../README.md")), "```java\n(import dev.liveset.io.*?)```");
            startProgram(
                    "HaHost", program.replace(STARTED, WITH_SOCKET + "Requests.serve(name -> protect(member, name));"));
        }

        @Override
        String protect(String domain) {
            return request(domain);
        }
    }

    /** The production snippet, with the settings that the guide has given before. Its statefile is a file here. */
    private static final class Guide extends WayIn {
        private static final String PROGRAM = """
                import dev.liveset.io.*;
                import dev.liveset.member.*;
                import java.nio.file.*;
                import java.util.concurrent.*;
                %s
                public class Production {
                    public static void main(String[] args) {
                        Set<UUID> running = ConcurrentHashMap.newKeySet();
                        %s
                        Member member = production%s
                                .self(args[0])%s
                                .controlSocket().start();
                        Requests.serve(any -> member.close());
                    }
                }
                """;

        Guide() {
            super("/var/lib/mystack/liveset", "/mnt/shared/statefile.key");
        }

        @Override
        void start() throws Exception {
            String page = Files.readString(Path.of("../core/docs/embed/MEMBER.md"));
            String guide = page.substring(page.indexOf("## Implement the hypervisor port"));
            String snippet = find(guide, "## Go into production.*?```java\n(.*?)```");
            startProgram(
                    "Production",
                    PROGRAM.formatted(
                            find(guide, "```java\n(import dev.liveset.VmId;.*?)```"),
                            edit(snippet, "/dev/disk/[^\"]*", "/mnt/shared/statefile"),
                            find(guide, "\n +(\\.createIfMissing\\([^\n]*)"),
                            find(guide, "\n +(\\.vms\\([^\n]*)")));
        }

        @Override
        String end() {
            return request("close");
        }
    }

    /** The example's sources, with Spring's libraries from the example's jar. */
    private static final class Spring extends WayIn {
        private static final Path EXAMPLE = Path.of("spring").toAbsolutePath();

        Spring() {
            super("/var/lib/service", "/mnt/shared/statefile.key");
        }

        @Override
        void start() throws Exception {
            classPath = String.join(
                    ":",
                    libraries(),
                    classPath,
                    EXAMPLE + "/src/main/resources",
                    Path.of("../core/micrometer/target/classes").toAbsolutePath() + "");
            Map<String, String> sources = new TreeMap<>();
            try (Stream<Path> files = Files.list(EXAMPLE.resolve("src/main/java/org/example/service"))) {
                for (Path file : files.toList()) {
                    sources.put(file.getFileName().toString().replace(".java", ""), Files.readString(file));
                }
            }
            sources.put("VmService", sources.get("VmService").replace(STARTED, WITH_SOCKET));
            compile(sources);
            for (PrivateMachine machine : List.of(alpha, beta)) {
                machine.start(java() + "org.example.service.VmService --server.port=0"
                        + " --ha.statefile=/mnt/shared/statefile --ha.directory=" + stateDirectory
                        + " --ha.hosts=" + alpha.address + "," + beta.address + " --ha.self=" + machine.address
                        + " --ha.memory-mib=" + MEMORY_MIB);
            }
        }

        private String libraries() throws IOException {
            Path jar = EXAMPLE.resolve("target/vm-service.jar");
            assumeTrue(Files.exists(jar), "the Spring example has not been built");
            List<String> copies = new ArrayList<>();
            try (FileSystem zip = FileSystems.newFileSystem(jar);
                    Stream<Path> libraries = Files.list(zip.getPath("BOOT-INF/lib"))) {
                for (Path library : libraries.toList()) {
                    String name = library.getFileName().toString();
                    if (!name.startsWith("liveset-")) {
                        copies.add(Files.copy(library, directory.resolve(name)).toString());
                    }
                }
            }
            return String.join(":", copies);
        }

        /** The keeper is a Java process, and would take the VM with it. */
        @Override
        String isDisarmed() {
            return "! grep -sx java /proc/[0-9]*/comm && grep -s 'vm-service[:]' /proc/[0-9]*/cmdline";
        }
    }

    private abstract static class Daemon extends WayIn {
        Daemon(String keyFile) {
            super("/var/lib/liveset", keyFile);
        }

        /** Sets up the pool, once the machines have passed their drills. */
        abstract void setUp(String liveset) throws Exception;

        @Override
        void start() throws Exception {
            compile(Map.of());
            for (PrivateMachine machine : List.of(alpha, beta)) {
                machine.type("""
                        mkdir /var/lib/liveset && install -m 600 /dev/null /var/lib/liveset/drill &&
                        printf '%%s\\n' 'liveset-fire-drill 1' 'state PASSED' 'driver stand-in' 'timeout-s 5' \\
                            'delay-ms 5000' 'boot %s' 'detail none' >/var/lib/liveset/drill\
                        """.formatted(UUID.randomUUID()));
            }
            setUp(liveset());
        }

        @Override
        boolean suspends() {
            return false;
        }

        private String liveset() {
            try (JarFile jar = new JarFile(PackagedTool.JAR.toFile())) {
                return java() + jar.getManifest().getMainAttributes().getValue("Main-Class");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        String protect(String domain) {
            return liveset() + " vm protect " + domain + CONFIG;
        }
    }

    /** The file of {@code host --help}, without its key. */
    private static final class HandWrittenFile extends Daemon {
        HandWrittenFile() {
            super("/mnt/shared/statefile.key");
        }

        @Override
        void setUp(String liveset) throws Exception {
            String file = HostFile.EXAMPLE
                    .replaceAll("(?m)^(host.gamma|key-file) .*\n", "")
                    .replace("10.0.0.1", alpha.address)
                    .replace("10.0.0.2", beta.address)
                    .replace("48 GiB", MEMORY_MIB + " MiB")
                    .replace("/srv/", "/mnt/shared/");
            for (PrivateMachine machine : List.of(alpha, beta)) {
                Files.writeString(
                        machine.path("/var/lib/liveset.conf"), edit(file, "/dev/disk/\\S*", "/mnt/shared/statefile"));
                machine.type("chmod 600 /var/lib/liveset.conf");
            }
            alpha.type(liveset + " format --pool /var/lib/liveset.conf");
            alpha.start(liveset + " host" + CONFIG);
            beta.start(liveset + " host" + CONFIG);
        }
    }

    private static final class PoolCreate extends Daemon {
        PoolCreate() {
            super("/var/lib/liveset.key");
        }

        @Override
        void setUp(String liveset) throws Exception {
            String machine = CONFIG + " --memory '" + MEMORY_MIB + " MiB' --address ";
            String created = alpha.type(liveset + " pool create /mnt/shared" + machine + alpha.address);
            alpha.start(liveset + " host" + CONFIG);
            EveryWayInIT.awaitOnline(alpha.path(stateDirectory), 1);
            beta.type(liveset + " pool join " + find(created, "(lvt1-\\S+)") + machine + beta.address);
            beta.start(liveset + " host" + CONFIG);
        }
    }
}
