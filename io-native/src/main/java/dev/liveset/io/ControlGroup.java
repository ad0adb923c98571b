package dev.liveset.io;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * A control group of the kernel, with all groups below it. A hypervisor's service keeps its VMs in one when they are no
 * children of the host's process.
 *
 * @param directory its directory, for example {@code /sys/fs/cgroup/machine.slice}
 */
public record ControlGroup(Path directory) {
    private static final String KILL = "cgroup.kill";
    private static final String MEMBERS = "cgroup.procs";

    /** Throws {@link LivesetException} when there is no such group. */
    public ControlGroup {
        directory = directory.toAbsolutePath();
        if (!Files.exists(directory.resolve(MEMBERS)) || directory.getNameCount() < 4) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    directory + " is no control group below a root; name the one in which the VMs run, as"
                            + " /proc/PID/cgroup shows it for one of them.");
        }
    }

    /**
     * Sends SIGKILL to every process in the group. Kernels before 5.14 cannot do that at once, so the processes are
     * killed one by one.
     */
    void kill() {
        Path killer = directory.resolve(KILL);
        try {
            if (Files.exists(killer)) {
                Files.write(killer, new byte[] {'1'}, StandardOpenOption.WRITE);
                return;
            }
        } catch (IOException e) {
            // The group could not be killed at once: kill its processes one by one.
        }
        members().forEach(member -> Libc.kill(member, Libc.SIGKILL));
    }

    /** Whether any process is left in it. */
    boolean isInhabited() {
        return !members().isEmpty();
    }

    private List<Integer> members() {
        try (Stream<Path> below = Files.walk(directory)) {
            return below.filter(file -> file.endsWith(MEMBERS))
                    .flatMap(ControlGroup::lines)
                    .map(Integer::valueOf)
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of(); // This group or one below it was removed during the walk.
        }
    }

    private static Stream<String> lines(Path file) {
        try {
            return Files.readAllLines(file, StandardCharsets.US_ASCII).stream();
        } catch (IOException e) {
            return Stream.of();
        }
    }
}
