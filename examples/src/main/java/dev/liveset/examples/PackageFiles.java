package dev.liveset.examples;

import dev.liveset.daemon.admin.InstalledFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;
import picocli.CommandLine;

/** Generates the files of the Debian package that derive from the tool itself. The build runs it. */
final class PackageFiles {
    private PackageFiles() {}

    /** @param arguments the directory for the files */
    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        String jar = "/" + InstalledFiles.PACKAGED_JAR;
        Files.writeString(directory.resolve("launcher"), InstalledFiles.launcher(jar));
        Files.writeString(directory.resolve("liveset.service"), InstalledFiles.unit(jar, "/usr/bin/liveset"));
        Files.writeString(directory.resolve("fence_liveset"), InstalledFiles.fenceAgent("/usr/bin/liveset"));
        CommandLine tool = Commands.all();
        Files.writeString(directory.resolve("completion"), output(tool, "completion"));
        try (OutputStream page = new GZIPOutputStream(Files.newOutputStream(directory.resolve("liveset.1.gz")))) {
            page.write(output(tool, "manual").getBytes(StandardCharsets.UTF_8));
        }
    }

    private static String output(CommandLine tool, String command) throws IOException {
        StringWriter text = new StringWriter();
        if (tool.setOut(new PrintWriter(text)).execute(command) != 0) {
            throw new IOException("liveset " + command + " failed");
        }
        return text.toString();
    }
}
