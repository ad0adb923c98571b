package dev.liveset.daemon.vms;

import dev.liveset.LivesetException;
import dev.liveset.VmId;
import dev.liveset.daemon.support.ProcessIdentity;
import dev.liveset.runtime.files.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds running VMs, including those started by a previous daemon process. Each VM has two files: its program writes
 * the pid, and the daemon records the start time of that process. When in doubt, a VM counts as running.
 */
final class VmPids {
    private static final String PID = ".pid";
    private static final String LIFE = ".life";

    private final Path directory;

    VmPids(Path directory) {
        this.directory = directory;
    }

    /** Where the VM's program writes its pid. */
    Path file(VmId vm) {
        return directory.resolve(vm + PID);
    }

    /** The VM's process, or null when the VM does not run here. Synchronized, because the first call writes a file. */
    synchronized ProcessIdentity find(VmId vm) throws IOException {
        String written = read(file(vm));
        if (written.isEmpty()) {
            return null;
        }
        ProcessIdentity now = ProcessIdentity.of(number(vm, written));
        if (now == null) {
            return null;
        }
        String known = read(directory.resolve(vm + LIFE));
        String identity = now.pid() + " " + now.startTicks();
        if (!known.startsWith(now.pid() + " ")) {
            remember(vm, identity);
            return now;
        }
        return known.equals(identity) ? now : null;
    }

    /** All VMs that run. */
    Set<VmId> running() throws IOException {
        Set<VmId> running = new HashSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + PID)) {
            for (Path file : files) {
                VmId vm = vm(file);
                if (vm != null && find(vm) != null) {
                    running.add(vm);
                }
            }
        }
        return running;
    }

    synchronized void forget(VmId vm) throws IOException {
        Files.deleteIfExists(file(vm));
        Files.deleteIfExists(directory.resolve(vm + LIFE));
    }

    private void remember(VmId vm, String identity) throws IOException {
        AtomicFiles.replaceVolatile(directory.resolve(vm + LIFE), identity);
    }

    private static VmId vm(Path file) {
        String name = file.getFileName().toString();
        try {
            return VmId.parse(name.substring(0, name.length() - PID.length()));
        } catch (LivesetException e) {
            return null; // Not a file of this kind.
        }
    }

    private long number(VmId vm, String written) throws IOException {
        try {
            return Long.parseLong(written);
        } catch (NumberFormatException e) {
            throw new IOException("the file " + file(vm) + " holds no process id", e);
        }
    }

    /** Its text, empty when there is no such file. */
    private static String read(Path file) throws IOException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        } catch (NoSuchFileException e) {
            return "";
        }
    }
}
