package dev.liveset.examples.packaging;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.admin.InstalledFiles;
import dev.liveset.examples.PackageFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shipped unit, scripts and documents. The system's programs are stand-ins that print their arguments. */
@Tag("slow")
class SystemFilesTest {
    @TempDir
    Path root;

    private void standIn(String name) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Path program = Files.writeString(root.resolve(name), "#!/bin/sh\necho " + name + " \"$@\"\n");
        assertTrue(program.toFile().setExecutable(true));
    }

    private String run(String script) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", script).directory(root.toFile());
        shell.environment().put("PATH", root + ":/usr/bin:/bin");
        return new String(
                shell.redirectErrorStream(true).start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void theUnitStopsBeforeLibvirtShutsDownTheGuests() throws IOException {
        assertTrue(InstalledFiles.unit("jar", "liveset").contains("\nAfter=libvirt-guests.service\n"));
        assertFalse(InstalledFiles.unit("jar", "liveset").contains("start libvirt-guests"));
    }

    @Test
    void theClusterStackAsksForRealTimeInTheRootGroup() throws IOException {
        standIn("chrt");
        standIn("runtime/bin/java");
        Files.copy(Path.of("src/xapi/liveset/stack"), root.resolve("daemon"));
        String calls = run("echo run_dir=. cpu_group=. >settings; touch config cpu.rt_runtime_us; bash daemon");
        String pid = Files.readString(root.resolve("tasks"));
        assertTrue(calls.startsWith("chrt --rr --pid 1 " + pid + "runtime/bin/java"), calls);
    }

    @Test
    void thePackageHasTheDocumentsThatMessagesName() throws IOException {
        PackageFiles.main(new String[] {root.toString(), "1.0", "2025-01-01T00:00:00Z"});
        for (String name : List.of(
                "doc/liveset/changelog.gz",
                "doc/liveset/NEWS.gz",
                "man/man8/fence_liveset.8.gz",
                "doc/liveset/WATCHDOG.md")) {
            assertTrue(Files.size(root.resolve("share").resolve(name)) > 100, name);
        }
        Pattern link = Pattern.compile("]\\(([^):#]+)[#)]");
        try (Stream<Path> files = Files.list(root.resolve("share/doc/liveset"))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                Matcher links = link.matcher(Files.readString(page));
                while (links.find()) {
                    assertTrue(Files.exists(page.resolveSibling(links.group(1))), page + " links to " + links.group(1));
                }
            }
        }
    }
}
