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

    @Test
    void shouldCreateOnlyPrivateFilesAndLeaveExistingOnesTheirMode() throws IOException {
        Path inner = PrivateFiles.createDirectories(directory.resolve("outer/inner"));
        assertEquals("rwx------", mode(inner));
        assertEquals("rwx------", mode(inner.getParent()));
        AtomicFiles.replace(inner.resolve("durable"), new byte[1]);
        AtomicFiles.replaceVolatile(inner.resolve("volatile"), "x");
        Path log = PrivateFiles.touch(inner.resolve("log"));
        for (String name : List.of("durable", "volatile", "log")) {
            assertEquals("rw-------", mode(inner.resolve(name)), name);
        }
        Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rw-r-----"));
        PrivateFiles.touch(PrivateFiles.write(log, "kept"));
        assertEquals("kept", Files.readString(log));
        assertEquals("rw-r-----", mode(log));
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
