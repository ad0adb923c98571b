package dev.liveset.examples;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Lists the files of running processes. {@code Files.walk} fails if a file is renamed or closed while it looks. */
public final class LiveFiles {

    private LiveFiles() {}

    /** The files below a directory whose names match a regular expression. */
    public static List<Path> named(Path directory, String regex) {
        List<Path> found = new ArrayList<>();
        File[] entries = directory.toFile().listFiles();
        for (File entry : entries == null ? new File[0] : entries) {
            if (entry.isDirectory()) {
                found.addAll(named(entry.toPath(), regex));
            } else if (entry.getName().matches(regex)) {
                found.add(entry.toPath());
            }
        }
        return found;
    }

    /** What a descriptor in {@code /proc} points to, or the empty string if it has been closed. */
    public static String target(Path descriptor) throws IOException {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (NoSuchFileException closed) {
            return "";
        }
    }
}
