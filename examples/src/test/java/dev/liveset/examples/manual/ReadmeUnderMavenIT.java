package dev.liveset.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Maven 3.8.7 comes with a Surefire that does not know JUnit 5, and reports success if it finds no test. */
@Tag("slow")
class ReadmeUnderMavenIT {
    private static final String POM = """
            <project>
                <modelVersion>4.0.0</modelVersion>
                <groupId>org.example</groupId><artifactId>first</artifactId><version>1</version>
                <properties>
                    <maven.compiler.source>17</maven.compiler.source><maven.compiler.target>17</maven.compiler.target>
                </properties>
                <dependencies>%s</dependencies>
                <build><plugins>
                    <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.1</version></plugin>
                    <plugin><artifactId>maven-surefire-plugin</artifactId><version>2.12.4</version></plugin>
                </plugins></build>
            </project>
            """;
    private static final String DEPENDENCY = """
            <dependency>
                <groupId>local</groupId><artifactId>%s</artifactId><version>1</version>
                <scope>system</scope><systemPath>%s</systemPath>
            </dependency>
            """;

    @Test
    void shouldRunTheReadmesTestWithThePluginsOfMaven387(@TempDir Path project) throws Exception {
        String test = Files.readString(Path.of("..", "README.md"))
                .split("```java\n", 3)[1]
                .split("```", 2)[0];
        Files.writeString(
                Files.createDirectories(project.resolve("src/test/java")).resolve("FailoverTest.java"), test);
        String dependencies = Arrays.stream(
                        System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(jar -> jar.matches(".*(junit-jupiter-api|junit-platform-commons|opentest4j|apiguardian).*"))
                .map(jar -> DEPENDENCY.formatted(Path.of(jar).getFileName(), jar))
                .collect(Collectors.joining());
        dependencies +=
                DEPENDENCY.formatted("liveset", Path.of("target/liveset.jar").toAbsolutePath());
        Files.writeString(project.resolve("pom.xml"), POM.formatted(dependencies));

        Process maven = new ProcessBuilder("mvn", "-B", "test")
                .directory(project.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(maven.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, maven.waitFor(), output);
        assertTrue(output.contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0"), output);
    }
}
