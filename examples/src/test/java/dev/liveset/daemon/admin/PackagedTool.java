package dev.liveset.daemon.admin;

import dev.liveset.daemon.support.OwnProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Runs the packaged jar as an installation does: with a class archive, which saves most of each start's CPU time. */
public final class PackagedTool {
    public static final Path JAR = Path.of("target/liveset.jar").toAbsolutePath();
    private static final Path ARCHIVE = JAR.resolveSibling("liveset-" + Runtime.version() + ".jsa");

    private PackagedTool() {}

    /** Returns the command line of {@code liveset}, to which the caller may add arguments. */
    public static List<String> command(int heapMib) {
        return new ArrayList<>(List.of(
                OwnProcess.java(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-XX:SharedArchiveFile=" + archive(),
                "-Xlog:disable",
                "-Xmx" + heapMib + "m",
                "-jar",
                JAR.toString()));
    }

    /** Returns the command line of {@code liveset} with the priority and the Java options of the daemon's unit. */
    public static List<String> asInTheUnit() throws IOException {
        try (InputStream unit = ClassArchive.class.getResourceAsStream("liveset.service")) {
            String options = new String(unit.readAllBytes(), StandardCharsets.UTF_8)
                    .replaceFirst("(?s).*\nExecStart=/usr/bin/env java (.*?) -jar .*", "$1");
            List<String> command = new ArrayList<>(List.of("nice", "-n", "-20", OwnProcess.java()));
            command.addAll(List.of(options.split(" ", -1)));
            command.addAll(List.of("-XX:SharedArchiveFile=" + archive(), "-jar", JAR.toString()));
            return command;
        }
    }

    /** Returns the class archive, which is valid only for {@link #JAR}. */
    public static Path archive() {
        updateArchive();
        return ARCHIVE;
    }

    /** The lock keeps out the other JVMs that run tests. */
    private static synchronized void updateArchive() {
        try (FileChannel lock = FileChannel.open(
                JAR.resolveSibling("archive.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (Files.notExists(ARCHIVE)
                    || Files.getLastModifiedTime(ARCHIVE).compareTo(Files.getLastModifiedTime(JAR)) < 0) {
                ClassArchive.build(JAR, ARCHIVE);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
