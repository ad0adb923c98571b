package dev.liveset.examples.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.config.StatePaths;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(240)
@Tag("release")
class ClassArchiveIT {
    private static final String LIVESET = "usr/local/bin/liveset";

    /** Puts a Java on the path whose helper for starting programs fails, as it does for a JVM from before an update. */
    private static final String UPDATED_JAVA = """
            home=$(dirname "$(dirname "$(command -v java)")")
            mkdir jdk
            trap 'rm -rf jdk' EXIT
            cp -rs "$home/bin" "$home/lib" "$home/conf" jdk
            for file in bin/java lib/libjli.so lib/libjava.so lib/server/libjvm.so; do
                cp --remove-destination "$home/$file" "jdk/$file"
            done
            ln -sf /bin/false jdk/lib/jspawnhelper
            PATH=$PWD/jdk/bin:$PATH
            """;

    /** Runs the command of the timer's service for this root. */
    private static final String TIMER = """
            eval "$(sed -n -e "s,/usr/local,$PWD&,g; s,/var/cache,$PWD&,; s,--class-archive,& --root .," \\
                -e 's/^ExecStart=//p' etc/systemd/system/liveset-archive.service)"
            """;

    @TempDir
    Path root;

    private String run(String script) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-ec", script)
                .directory(root.toFile())
                .redirectErrorStream(true);
        builder.environment().put("PATH", System.getProperty("java.home") + "/bin:" + System.getenv("PATH"));
        builder.environment()
                .put("JAR", Path.of("target/liveset.jar").toAbsolutePath().toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }

    @Test
    void shouldUseTheArchiveAndIgnoreAnOutdatedOneUntilTheTimerReplacesIt() throws Exception {
        run("java -jar \"$JAR\" install --root .; sed -i \"s,/usr/local,$PWD&,g; s,/var/cache,$PWD&,\" " + LIVESET);
        String help = run(LIVESET + " --help");

        assertEquals("", run(UPDATED_JAVA + LIVESET + " install --class-archive --root ."));
        assertEquals("libjnidispatch.so\n", run("ls var/cache/liveset/jna-*"));
        run("_JAVA_OPTIONS=-Xlog:class+load:file=loaded " + LIVESET + " status --state-dir none || true");
        assertTrue(Files.readString(root.resolve("loaded")).contains("cli.VerbCommand source: shared objects file"));
        assertFalse(Files.readString(root.resolve("loaded")).contains("logback.classic.LoggerContext "));

        Files.setLastModifiedTime(root.resolve("usr/local/lib/liveset/liveset.jar"), FileTime.fromMillis(1_000_000));
        assertEquals(help, run(LIVESET + " --help"));

        Path archive = root.resolve(StatePaths.CLASS_ARCHIVE);
        FileTime outdated = Files.getLastModifiedTime(archive);
        assertEquals("", run(TIMER));
        FileTime rebuilt = Files.getLastModifiedTime(archive);
        assertNotEquals(outdated, rebuilt);
        assertEquals("", run(TIMER));
        assertEquals(rebuilt, Files.getLastModifiedTime(archive), "a valid archive stays");
    }
}
