package dev.liveset.daemon.compat;

import dev.liveset.VmId;
import dev.liveset.runtime.files.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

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
            AtomicFiles.delete(file);
        } else {
            String lines = vms.stream().map(vm -> vm + "\n").collect(Collectors.joining());
            AtomicFiles.replace(file, lines.getBytes(StandardCharsets.UTF_8));
        }
    }
}
