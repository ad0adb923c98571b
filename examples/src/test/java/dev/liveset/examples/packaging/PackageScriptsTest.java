package dev.liveset.examples.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Debian package's scripts in a directory of their own, with programs that only record their calls. */
class PackageScriptsTest {
    private static final String ARCHIVE = "liveset install --class-archive";
    private static final String CHECK = "liveset upgrade --dry-run";

    @TempDir
    Path root;

    @BeforeEach
    void runTheDaemon() throws IOException {
        Files.createDirectories(root.resolve("run/systemd/system"));
        for (String name : List.of("systemctl", "deb-systemd-invoke", "liveset")) {
            program(name, 0);
        }
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text);
    }

    private void program(String name, int code) throws IOException {
        Path file =
                write("bin/" + name, "#!/bin/sh\necho " + name + " \"$@\" >>\"$DPKG_ROOT/calls\"\nexit " + code + "\n");
        assertTrue(file.toFile().setExecutable(true));
    }

    /** Returns the calls that change what is running. */
    private List<String> run(int code, String script, String... arguments) throws IOException, InterruptedException {
        write("calls", "");
        List<String> command = new ArrayList<>(List.of("/bin/sh", "src/deb/control/" + script));
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("DPKG_ROOT", root.toString());
        builder.environment().put("PATH", root.resolve("bin") + ":/usr/bin:/bin");
        assertEquals(code, builder.start().waitFor());
        return Files.readAllLines(root.resolve("calls")).stream()
                .filter(call -> !call.contains("is-active") && !call.contains("daemon-reload"))
                .toList();
    }

    @Test
    void shouldStartNothingAtFirstAndOnlyRestartAtAnUpgrade() throws Exception {
        assertEquals(List.of(ARCHIVE), run(0, "postinst", "configure", ""));
        assertEquals(List.of(), run(0, "prerm", "upgrade", "0.9.0"));
        assertEquals(List.of(), run(0, "preinst", "upgrade", "0.8.0", "0.9.0"));
        assertEquals(
                List.of(ARCHIVE, CHECK, "deb-systemd-invoke restart liveset.service"),
                run(0, "postinst", "configure", "0.8.0"));
    }

    @Test
    void shouldUpgradeAnOlderReleaseOnlyWhileItIsStopped() throws Exception {
        assertEquals(List.of(), run(1, "preinst", "upgrade", "0.7.0", "0.9.0"));
        assertEquals(List.of(), run(0, "preinst", "install"));
        program("systemctl", 3);
        assertEquals(List.of(), run(0, "preinst", "upgrade", "0.7.0", "0.9.0"));
    }

    @Test
    void shouldLeaveTheDaemonRunningBesideAnOlderHost() throws Exception {
        program("liveset", 1);
        assertEquals(List.of(ARCHIVE, CHECK), run(0, "postinst", "configure", "0.8.0"));
    }

    @Test
    void shouldEvacuateTheHostBeforeARemovalOrRefuseIt() throws Exception {
        assertEquals(List.of("liveset host maintenance", "systemctl stop liveset.service"), run(0, "prerm", "remove"));
        program("liveset", 1);
        assertEquals(List.of("liveset host maintenance"), run(1, "prerm", "remove"));
        assertEquals(List.of(), run(0, "postinst", "abort-remove"));
    }

    @Test
    void shouldKeepTheKeyUntilAPurge() throws Exception {
        Path key = write("etc/liveset.key", "secret");
        run(0, "postrm", "remove");
        assertTrue(Files.exists(key));
        run(0, "postrm", "purge");
        assertFalse(Files.exists(key));
    }

    @Test
    void shouldLeaveACopyFromLivesetInstallAlone() throws Exception {
        Path key = write("etc/liveset.key", "secret");
        write("usr/local/lib/liveset/liveset.jar", "");
        assertEquals(List.of(ARCHIVE), run(0, "postinst", "configure", "0.2.0"));
        assertEquals(List.of(), run(0, "prerm", "remove"));
        run(0, "postrm", "purge");
        assertTrue(Files.exists(key));
    }

    @Test
    void shouldDropAnOutdatedArchiveAndSurviveAFailureToBuildOne() throws Exception {
        Path archive = write("var/cache/liveset/classes.jsa", "");
        run(0, "postrm", "upgrade", "0.3.0");
        assertFalse(Files.exists(archive));
        program("liveset", 1);
        assertEquals(List.of(ARCHIVE), run(0, "postinst", "triggered", "/usr/lib/jvm"));
    }
}
