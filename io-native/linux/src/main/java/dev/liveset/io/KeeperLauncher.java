package dev.liveset.io;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts the keeper process: a minimal JVM that uses the same jars as this one. */
final class KeeperLauncher {
    private static final List<String> SMALL = List.of(
            "-Xmx16m",
            "-Xss256k",
            "-Xshare:auto",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=8m",
            "-XX:-UsePerfData",
            "-Xrs",
            "--enable-native-access=ALL-UNNAMED");

    private KeeperLauncher() {}

    /**
     * Starts the keeper. The caller must close its error output once it runs, so that it can never block on that pipe.
     *
     * @param former the process groups of this host's earlier processes that may still have members
     * @param waits whether a later process of this host may take over the keeper
     */
    static Process launch(KeeperConfig config, List<ProcessGroup> former, boolean waits, KeeperClassPath classes)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(SMALL);
        copyProperty("jna.tmpdir", command);
        copyProperty("jna.boot.library.path", command);
        copyProperty("java.io.tmpdir", command);
        command.add("-D" + KeeperMain.WAITS + "=" + waits);
        command.add("-cp");
        command.add(classes.text());
        command.add(KeeperMain.class.getName());
        command.add(Stream.concat(Stream.of(config.group()), former.stream())
                .map(group -> Integer.toString(group.id()))
                .collect(Collectors.joining(",")));
        command.add(
                config.evidence().map(file -> file.toAbsolutePath().toString()).orElse(KeeperMain.NO_EVIDENCE));
        config.vms().forEach(vms -> command.add(vms.directory().toString()));
        ProcessBuilder builder = new ProcessBuilder(command).directory(new File("/"));
        // The keeper must not inherit Java agents and options that were meant for the host.
        builder.environment()
                .keySet()
                .removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "CLASSPATH"));
        return builder.start();
    }

    private static void copyProperty(String name, List<String> command) {
        String value = System.getProperty(name);
        if (value != null) {
            command.add("-D" + name + "=" + value);
        }
    }

    /** Returns the line of its error output that says why a keeper has ended, or an empty string. */
    static String complaint(Process ended) {
        try (BufferedReader errors = ended.errorReader()) {
            // Warnings may come before the reason, and a stack trace after it.
            return errors.lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("\t"))
                    .reduce((earlier, later) -> later)
                    .orElse("");
        } catch (IOException | UncheckedIOException e) {
            return "";
        }
    }
}
