package dev.liveset.io.libvirt.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Collectors;

/** Keeps other users from reading the adapter's files, which hold the names, disks and console passwords of VMs. */
public final class FileModes {
    private FileModes() {}

    /** Creates a directory but not its parent, which may be a share that is not mounted. */
    public static Path directory(Path directory) {
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectory(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
        } catch (IOException e) {
            // Another host has just created it, or else the write that follows reports the problem.
        }
        return directory;
    }

    /** A group keeps its access only where everyone else has none, since an operator has then chosen that. */
    static Set<PosixFilePermission> restricted(Set<PosixFilePermission> mode) {
        return mode.stream().anyMatch(right -> right.name().startsWith("OTHERS"))
                ? mode.stream()
                        .filter(right -> right.name().startsWith("OWNER"))
                        .collect(Collectors.toSet())
                : mode;
    }

    /** Closes a file to other users, if it exists and this process may. */
    static void tighten(Path file) {
        try {
            Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
            if (!restricted(mode).equals(mode)) {
                Files.setPosixFilePermissions(file, restricted(mode));
            }
        } catch (IOException e) {
            // The file that replaces it will be private.
        }
    }

    /** Also closes what a directory holds. Follows no link, because others may be able to write there. */
    public static void tightenAll(Path top) {
        if (!Files.isSymbolicLink(top)) {
            tighten(top);
            String[] names = top.toFile().list();
            for (String name : names == null ? new String[0] : names) {
                DiskImages.path(top + "/" + name).ifPresent(FileModes::tightenAll);
            }
        }
    }
}
