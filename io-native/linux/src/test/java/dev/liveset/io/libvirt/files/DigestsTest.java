package dev.liveset.io.libvirt.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.liveset.io.libvirt.files.Digests.Extent;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DigestsTest {
    private static final int SIZE = 20 << 20;

    @TempDir
    Path directory;

    private Path withOneByte(String name, long offset) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve(name).toFile(), "rw")) {
            file.setLength(SIZE);
            file.seek(offset);
            file.write(1);
        }
        return directory.resolve(name);
    }

    private String digest(String keptIn, Path file) throws IOException {
        return new Digests(directory.resolve(keptIn))
                .of(file, Extent.WHOLE, Duration.ofMinutes(1))
                .orElseThrow();
    }

    @Test
    void shouldTellLargeFilesApartByOneByte() throws IOException {
        String first = digest("kept", withOneByte("first", SIZE - 1));
        assertEquals(first, digest("kept", withOneByte("same", SIZE - 1)));
        assertNotEquals(first, digest("kept", withOneByte("other", SIZE - 2)));
    }

    @Test
    void shouldReadAFileAgainAfterAChangeButNotAfterAReboot() throws IOException {
        Path file = withOneByte("template", 0);
        FileTime written = Files.getLastModifiedTime(file);
        String first = digest("kept", file);
        Files.setLastModifiedTime(withOneByte("template", 1), written);
        Files.move(directory.resolve("kept"), directory.resolve("rebooted"));
        assertEquals(first, digest("rebooted", file));

        Files.setLastModifiedTime(file, FileTime.fromMillis(1000));
        assertNotEquals(first, digest("rebooted", file));
    }

    @Test
    void shouldReportAFileThatCannotBeRead() throws IOException {
        Path unreadable = Files.createDirectory(directory.resolve("template"));
        Files.createFile(unreadable.resolve("entry"));
        assertThrows(IOException.class, () -> digest("kept", unreadable));
    }

    /** Other hosts and releases compare it with their own. The numbers are the check values of CRC-32 and CRC-32C. */
    @Test
    void shouldKeepTheFormOfADigest() throws IOException {
        Path file = Files.writeString(directory.resolve("digits"), "123456789");
        assertEquals("whole 9 cbf43926e3069283", digest("kept", file));
    }

    @Test
    void shouldTakeSamplesFromAllOverTheFile() throws IOException {
        Digests digests = new Digests(directory.resolve("kept"));
        assertNotEquals(
                digests.of(withOneByte("first", SIZE / 2), Extent.SAMPLES, Duration.ofMinutes(1)),
                digests.of(withOneByte("other", SIZE / 2 + 1), Extent.SAMPLES, Duration.ofMinutes(1)));
    }
}
