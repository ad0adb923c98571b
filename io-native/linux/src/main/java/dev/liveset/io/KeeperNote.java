package dev.liveset.io;

import dev.liveset.runtime.files.AtomicFiles;
import dev.liveset.runtime.files.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The file through which a later host process finds the keeper. Its single line holds the keeper's process ID, its
 * start time and the process groups that it guards.
 *
 * @param pid the keeper's process ID
 * @param startTicks the keeper's start time in clock ticks, which distinguishes it from a later process with the same
 *     ID
 * @param groups the guarded process groups, that of the newest host process first
 */
record KeeperNote(long pid, long startTicks, List<ProcessGroup> groups) {
    /** The index of the start time in {@code /proc/PID/stat}, counted from the field after the program name. */
    private static final int START = 19;

    static KeeperNote of(long pid, List<ProcessGroup> groups) {
        return new KeeperNote(pid, startTicks(pid), groups);
    }

    /** Reads what an earlier process wrote. Returns null if the file is missing or invalid. */
    static KeeperNote read(Path file) {
        try {
            String[] words =
                    Files.readString(file, StandardCharsets.US_ASCII).strip().split(" ", -1);
            List<ProcessGroup> groups = new ArrayList<>();
            for (String group : Arrays.asList(words).subList(2, words.length)) {
                groups.add(new ProcessGroup(Integer.parseInt(group)));
            }
            return new KeeperNote(Long.parseLong(words[0]), Long.parseLong(words[1]), groups);
        } catch (IOException | RuntimeException e) {
            return null;
        }
    }

    void write(Path file) throws IOException {
        StringBuilder line = new StringBuilder(pid + " " + startTicks);
        groups.forEach(group -> line.append(' ').append(group.id()));
        PrivateFiles.createDirectories(file.toAbsolutePath().getParent());
        AtomicFiles.replaceVolatile(file, line + "\n");
    }

    boolean isKeeperAlive() {
        return startTicks != 0 && startTicks(pid) == startTicks;
    }

    /** Returns the groups that still have a process. */
    List<ProcessGroup> liveGroups() {
        return groups.stream().filter(ProcessGroup::exists).toList();
    }

    /** Returns 0 if the process does not exist or is a zombie. */
    private static long startTicks(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1);
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return fields[0].equals("Z") || fields[0].equals("X") ? 0 : Long.parseLong(fields[START]);
        } catch (IOException | RuntimeException e) {
            return 0;
        }
    }
}
