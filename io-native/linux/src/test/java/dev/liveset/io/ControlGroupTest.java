package dev.liveset.io;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On directories that look like control groups. Nothing is killed here. */
class ControlGroupTest {
    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void shouldFindAVmWhileTheGroupsOfOtherVmsComeAndGo() throws Exception {
        Path slice = Files.createDirectories(directory.resolve("cgroup/machine.slice"));
        Files.createFile(slice.resolve("cgroup.procs"));
        ControlGroup group = new ControlGroup(slice);
        assertFalse(group.hasProcesses());
        Files.writeString(Files.createDirectories(slice.resolve("vm/emulator")).resolve("cgroup.procs"), "4711\n");

        FutureTask<Void> others = new FutureTask<>(() -> {
            for (int vm = 0; vm < 5_000; vm++) {
                Files.delete(Files.createDirectory(slice.resolve("vm-" + vm)));
            }
            return null;
        });
        new Thread(others).start();
        boolean found = true;
        while (!others.isDone()) {
            found &= group.hasProcesses();
        }
        others.get();
        assertTrue(found && group.hasProcesses());
    }
}
