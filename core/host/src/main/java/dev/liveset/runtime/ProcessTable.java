package dev.liveset.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Recognizes a VM's process by the UUID on its command line. It finds nothing on a system without {@code /proc}. */
final class ProcessTable {
    private ProcessTable() {}

    static Set<Long> all() {
        return ProcessHandle.allProcesses().map(ProcessHandle::pid).collect(Collectors.toSet());
    }

    /** Returns whether new processes name the VM, and none of them is in this process's group. */
    static boolean hasStartedOutsideGroup(UUID vm, Set<Long> before) {
        Set<String> groups = all().stream()
                .filter(pid -> !before.contains(pid) && read(pid, "cmdline").contains(vm.toString()))
                .map(ProcessTable::group)
                .filter(group -> !group.isEmpty())
                .collect(Collectors.toSet());
        return !groups.isEmpty()
                && !groups.contains(group(ProcessHandle.current().pid()));
    }

    /** The group is the third field after the program's name, which may contain any character. */
    private static String group(long pid) {
        String stat = read(pid, "stat");
        return stat.isEmpty() ? "" : stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[2];
    }

    private static String read(long pid, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return ""; // The process has ended.
        }
    }
}
