package dev.liveset.io.libvirt;

import static dev.liveset.io.DirectoryOpens.opensFirst;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.files.DomainFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DomainFileOnNfsTest {
    @Test
    void shouldOpenTheDirectoryBeforeItLooksForWhatAnotherHostHasWritten(@TempDir Path directory) throws Throwable {
        VmId vm = new VmId(0, 1);
        Path file = Files.writeString(directory.resolve(vm + ".xml"), "<domain><uuid>" + vm + "</uuid></domain>");
        DomainFile files = new DomainFile(directory);

        assertFalse(opensFirst(directory, () -> Files.readString(file)), "a plain read uses the cached names");
        assertTrue(opensFirst(directory, () -> files.exists(vm)));
        assertTrue(opensFirst(directory, () -> files.isAbsent(vm)));
        assertTrue(opensFirst(directory, () -> files.parse(vm)));
        assertTrue(opensFirst(directory, () -> files.record(vm)));
    }
}
