package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.DiskCounters.Requests;
import dev.liveset.io.libvirt.files.FileModes;
import dev.liveset.runtime.files.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps {@link DiskHealth#settled} for the next agent on this machine. QEMU never forgets a failed request, so that agent
 * would otherwise take an old error of an idle disk for a new one.
 */
final class SettledErrors {
    private static final Pattern LINE = Pattern.compile("(?m)^(\\S+) (\\d{1,18}) (\\d{1,18}) (\\d{1,18})");

    private final Path directory;

    SettledErrors(Path directory) {
        this.directory = directory;
    }

    /** Empty if no agent has watched this VM here. */
    Optional<Map<String, Requests>> read(VmId vm) {
        Map<String, Requests> disks = new HashMap<>();
        try {
            Matcher line = LINE.matcher(Files.readString(file(vm)));
            while (line.find()) {
                disks.put(line.group(1), new Requests(number(line, 2), number(line, 3), number(line, 4)));
            }
        } catch (IOException e) {
            return Optional.empty();
        }
        return Optional.of(disks);
    }

    private static long number(Matcher line, int group) {
        return Long.parseLong(line.group(group));
    }

    void write(VmId vm, Map<String, Requests> disks) throws IOException {
        StringBuilder text = new StringBuilder();
        disks.forEach((alias, failed) ->
                text.append(alias + " " + failed.reads() + " " + failed.writes() + " " + failed.flushes() + "\n"));
        FileModes.directory(directory);
        AtomicFiles.publish(file(vm), text.toString().getBytes(StandardCharsets.UTF_8), "rw-------");
    }

    void forget(VmId vm) {
        file(vm).toFile().delete();
    }

    private Path file(VmId vm) {
        return directory.resolve(vm + ".errors");
    }
}
