package dev.liveset.daemon.compat;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.liveset.VmId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A set of VM ids in a file that survives a power failure. The file has one id per line, and is deleted when the set is
 * empty.
 */
record VmIdFile(Path file) {
    void removeIf(Predicate<VmId> goes) throws IOException {
        Set<VmId> all = read();
        if (all.removeIf(goes)) {
            write(all);
        }
    }

    Set<VmId> read() throws IOException {
        Set<VmId> vms = new LinkedHashSet<>();
        if (Files.exists(file)) {
            Files.readAllLines(file).forEach(id -> vms.add(VmId.parse(id)));
        }
        return vms;
    }

    private void write(Set<VmId> vms) throws IOException {
        if (vms.isEmpty()) {
            Files.deleteIfExists(file);
        } else {
            Path draft = file.resolveSibling(file.getFileName() + ".new");
            Files.write(draft, vms.stream().map(VmId::toString).toList(), CREATE, WRITE, TRUNCATE_EXISTING, SYNC);
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
        try (FileChannel entries = FileChannel.open(file.getParent())) {
            entries.force(true); // The machine may be switched off next.
        }
    }
}
