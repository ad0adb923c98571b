package dev.liveset.runtime.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class AtomicFilesTest {
    @TempDir
    Path directory;

    @Test
    void shouldReplaceADraftThatAResetLeftBehind() throws IOException {
        Files.writeString(directory.resolve("state.new"), "half of an earlier write");
        AtomicFiles.replace(directory.resolve("state"), new byte[] {'x'});
        assertEquals("x", Files.readString(directory.resolve("state")));
        assertEquals(List.of("state"), List.of(directory.toFile().list()));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldTellADirectoryThatCannotBeSyncedFromAFailingDisk() {
        assertTrue(
                AtomicFiles.isUnsupported(assertThrows(IOException.class, () -> AtomicFiles.sync(Path.of("/proc")))));
        assertFalse(AtomicFiles.isUnsupported(new IOException("Input/output error")));
    }

    @Test
    void shouldKeepADraftPrivateAndDropItIfTheLastCheckFails() throws IOException {
        Path file = directory.resolve("key");
        AtomicFiles.publish(file, new byte[] {'x'}, "rw-r-----");
        assertThrows(
                IOException.class,
                () -> AtomicFiles.publish(
                        file, draft -> assertEquals("rw-------", mode(Files.writeString(draft, "y"))), draft -> {
                            throw new IOException("outdated");
                        }));
        assertEquals("x", Files.readString(file));
        assertEquals("rw-r-----", mode(file));
        assertEquals(List.of("key"), List.of(directory.toFile().list()));
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
