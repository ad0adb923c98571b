package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Builds the example from the text of the README, with the emulated machines' hypervisor in place of libvirt, and an
 * operator who takes the test's orders.
 */
final class ReadmeProgram {
    private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();
    private static final Path MADE = Path.of("target/machines/readme").toAbsolutePath();
    private static final String LIBVIRT = "LIBVIRT.build()";
    private static final String PROTECT = "DomainAdoption.protect(LIBVIRT, member.joined().get(), name)";
    private static final String STARTED = ".start();";
    private static final String POM = """
            <project>
                <modelVersion>4.0.0</modelVersion>
                <groupId>org.example</groupId><artifactId>example</artifactId><version>1</version>
                <properties><maven.compiler.release>17</maven.compiler.release></properties>
                <dependencies>DEPENDENCIES</dependencies>
            </project>
            """;

    private ReadmeProgram() {}

    /** Compiles the example against this jar, and returns the directory of its classes. */
    static Path compile(Path jar) throws IOException {
        Path classes = MADE.resolve("classes");
        MachinePool.deleteFiles(classes);
        Path main = writeSources(CHECKOUT, classes);
        String[] arguments = {"-proc:none", "-cp", jar + ":" + classes, main.toString()};
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
        return classes;
    }

    /** Builds the last commit and the example as a new user would, and returns a directory with all their jars. */
    static Path buildFromClone() throws Exception {
        Path jars = MADE.resolve(run(CHECKOUT, "git rev-parse HEAD").strip());
        if (Files.exists(jars.resolve("example-1.jar"))) {
            return jars;
        }
        Path outside = Files.createTempDirectory("liveset-readme-");
        try {
            String mvn = "mvn -q -Dmaven.repo.local=" + privateRepository(outside);
            Path clone = outside.resolve("liveset");
            run(outside, "git clone -q --depth 1 " + CHECKOUT.toUri() + " liveset");
            run(clone, mvn + find(clone, "`mvn -q( [^`]*io-native/linux[^`]*install)`"));

            Path project = outside.resolve("example");
            writeSources(clone, project.resolve("src/main/java"));
            Files.writeString(project.resolve("pom.xml"), POM.replace("DEPENDENCIES", find(clone, "```xml\n(.*?)```")));
            String plugin = " org.apache.maven.plugins:maven-";
            run(
                    project,
                    mvn + plugin + "compiler-plugin:3.16.0:compile" + plugin + "jar-plugin:3.4.2:jar" + plugin
                            + "dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=" + jars);
            Files.copy(project.resolve("target/example-1.jar"), jars.resolve("example-1.jar"));
            return jars;
        } finally {
            MachinePool.deleteFiles(outside);
        }
    }

    /** Shares the user's downloads, but neither reads nor replaces an installed Liveset. */
    private static Path privateRepository(Path parent) throws IOException {
        Path repository = Files.createDirectory(parent.resolve("repository"));
        Path downloads = Path.of(System.getProperty("user.home"), ".m2", "repository");
        try (Stream<Path> groups = Files.exists(downloads) ? Files.list(downloads) : Stream.empty()) {
            for (Path group : groups.filter(path -> !path.endsWith("dev")).toList()) {
                Files.createSymbolicLink(repository.resolve(group.getFileName()), group);
            }
        }
        return repository;
    }

    private static Path writeSources(Path checkout, Path directory) throws IOException {
        String example = find(checkout, "```java\n(import dev.liveset.io.*?)```");
        assertTrue(example.contains(LIBVIRT) && example.contains(PROTECT), example);
        Files.createDirectories(directory);
        assertTrue(example.contains(STARTED), example);
        for (String helper : List.of("MachineVms.java", "Operator.java")) {
            Files.copy(MachineImage.SOURCES.resolve(helper), directory.resolve(helper));
        }
        return Files.writeString(
                directory.resolve("HaHost.java"),
                example.replace(LIBVIRT, "new MachineVms()")
                        .replace(PROTECT, "Operator.protectWithoutLibvirt(member.joined().get(), name)")
                        .replace("10.0.0.", "10.9.0.")
                        .replace(STARTED, STARTED + " Operator.serve(member);"));
    }

    private static String find(Path checkout, String pattern) throws IOException {
        Matcher found =
                Pattern.compile(pattern, Pattern.DOTALL).matcher(Files.readString(checkout.resolve("README.md")));
        assertTrue(found.find(), "the README lacks " + pattern);
        return found.group(1);
    }

    static String run(Path directory, String command) throws Exception {
        Process process = new ProcessBuilder(command.split(" ", -1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), command + "\n" + output);
        return output;
    }
}
