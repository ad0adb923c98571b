package dev.liveset.runtime.files;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedFileTest {
    @TempDir
    Path directory;

    @Test
    void shouldReadWhatWasWrittenLastUpToTheLimit() throws IOException {
        Path file = directory.resolve("file");
        for (int size : new int[] {100_000, 1 << 15, 1, 0}) {
            byte[] content = new byte[size];
            new Random(size).nextBytes(content);
            SharedFile.write(file, content);
            assertArrayEquals(content, SharedFile.readBytes(file, Integer.MAX_VALUE));
            assertArrayEquals(Arrays.copyOf(content, size / 2), SharedFile.readBytes(file, size / 2));
            try (SharedFile open = SharedFile.open(file)) {
                assertEquals(size - size / 2, open.read(size / 2, size + 1).remaining());
            }
        }
    }

    @Test
    void shouldThrowAsThePlainCallsDo() throws IOException {
        assertThrows(NoSuchFileException.class, () -> SharedFile.readString(directory.resolve("none/file")));
        Path binary = SharedFile.write(directory.resolve("binary"), new byte[] {-1});
        assertThrows(CharacterCodingException.class, () -> SharedFile.readString(binary));
    }
}
