package dev.liveset.examples;

import dev.liveset.daemon.admin.InstalledFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import picocli.CommandLine;

/** Generates the files of the Debian package that derive from the tool and its manual. The build runs it in examples/. */
public final class PackageFiles {
    private PackageFiles() {}

    /** @param arguments the directory for the files, the project's version, and the build's time in ISO format */
    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        String jar = "/" + InstalledFiles.PACKAGED_JAR;
        Files.writeString(directory.resolve("launcher"), InstalledFiles.launcher(jar));
        Files.writeString(directory.resolve("liveset.service"), InstalledFiles.unit(jar, "/usr/bin/liveset"));
        Files.writeString(directory.resolve("fence_liveset"), InstalledFiles.fenceAgent("/usr/bin/liveset"));
        CommandLine tool = Commands.all();
        // Bash sources this file, so it names no interpreter.
        Files.writeString(
                directory.resolve("completion"), output(tool, "completion").replaceFirst("^#!.*\n", ""));
        compress(directory.resolve("liveset.1.gz"), output(tool, "manual"));
        compress(
                directory.resolve("share/man/man8/fence_liveset.8.gz"),
                ManualCommand.ofFenceAgent(
                        tool.getSubcommands().get("fence-agent").getCommandSpec()));
        Path documents = directory.resolve("share/doc/liveset");
        compress(documents.resolve("changelog.gz"), debianChangelog(arguments[1], OffsetDateTime.parse(arguments[2])));
        compress(documents.resolve("NEWS.gz"), PackagedManual.text(Path.of(".."), Path.of("CHANGELOG.md")));
        PackagedManual.copy(Path.of(".."), documents);
    }

    /** Debian's tools parse this file, so it cannot be the project's own changelog. */
    private static String debianChangelog(String version, OffsetDateTime time) throws IOException {
        String maintainer = Files.readString(Path.of("src/deb/control/control"))
                .replaceFirst("(?s).*\nMaintainer: ([^\n]*).*", "$1");
        String contact = maintainer.endsWith(">") ? maintainer : maintainer + " <>";
        String date = time.format(DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss Z", Locale.US));
        return """
                liveset (%s) unstable; urgency=medium

                  * NEWS.gz lists the changes.

                 -- %s  %s
                """.formatted(version.replace('-', '~'), contact, date);
    }

    /** Debian's policy asks for gzip's best compression. */
    private static void compress(Path file, String text) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(packed) {
            {
                def.setLevel(Deflater.BEST_COMPRESSION);
            }
        }) {
            gzip.write(text.getBytes(StandardCharsets.UTF_8));
        }
        byte[] bytes = packed.toByteArray();
        bytes[8] = 2; // The header's flag for that level, which Java does not set.
        Files.createDirectories(file.getParent());
        Files.write(file, bytes);
    }

    private static String output(CommandLine tool, String command) throws IOException {
        StringWriter text = new StringWriter();
        if (tool.setOut(new PrintWriter(text)).execute(command) != 0) {
            throw new IOException("liveset " + command + " failed");
        }
        return text.toString();
    }
}
