package dev.liveset.daemon.admin;

import dev.liveset.daemon.support.OwnProcess;
import dev.liveset.runtime.files.AtomicFiles;
import dev.liveset.runtime.files.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds the JVM's class data archive for an installed jar. With it, commands and the daemon start without parsing and
 * verifying their classes. The JVM ignores an archive that was built for another Java or another jar.
 */
final class ClassArchive {
    private static final String TRAINING = "dev.liveset.examples.ArchiveTraining";
    private static final long LIMIT_MINUTES = 15;

    /** The training runs no daemon, so its classes are added by name. */
    private static final Pattern OF_THE_DAEMON = Pattern.compile("dev/liveset/(?!sim/|tools/|etcd/)[\\w/$]+\\.class");

    private ClassArchive() {}

    /** Replaces the archive. If that fails, there is none. Running processes keep the previous one. */
    static void build(Path jar, Path archive) throws IOException, InterruptedException {
        Files.deleteIfExists(archive);
        Path scratch = Files.createTempDirectory(Files.createDirectories(archive.getParent()), "new");
        try {
            Path list = scratch.resolve("classes");
            Path draft = scratch.resolve("archive");
            java(
                    jar,
                    scratch,
                    "-XX:TieredStopAtLevel=1",
                    "-XX:DumpLoadedClassList=" + list,
                    TRAINING,
                    scratch.toString());
            Files.write(list, completed(Files.readAllLines(list), jar));
            // A static archive, because a dynamic one leaves out picocli, whose class files are too old.
            java(jar, scratch, "-Xshare:dump", "-XX:SharedClassListFile=" + list, "-XX:SharedArchiveFile=" + draft);
            // The JVM does not check the archive's content, and the watchdog drill resets the machine next.
            AtomicFiles.sync(draft);
            Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-r--r--"));
            AtomicFiles.rename(draft, archive);
        } finally {
            try (Stream<Path> files = Files.walk(scratch)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Adds the daemon's classes, and removes repeated lines, on which Java 17 crashes. */
    private static Set<String> completed(List<String> trained, Path jar) throws IOException {
        Set<String> lines = new LinkedHashSet<>(trained);
        try (JarFile file = new JarFile(jar.toFile())) {
            file.stream()
                    .map(JarEntry::getName)
                    .filter(OF_THE_DAEMON.asMatchPredicate())
                    .forEach(name -> lines.add(name.replace(".class", "")));
        }
        return lines;
    }

    private static void java(Path jar, Path scratch, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(OwnProcess.java(), "-XX:+UseSerialGC", "-cp", jar.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(scratch.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        int code = ProgramRun.run(builder, Duration.ofMinutes(LIMIT_MINUTES), output -> {})
                .orElseThrow(() -> new IOException("java took longer than " + LIMIT_MINUTES + " min"));
        if (code != 0) {
            throw new IOException("java ended with exit code " + code);
        }
    }
}
