package dev.liveset.io.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.codec.FormatGuard;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageCheckTest {
    @TempDir
    Path root;

    @Test
    void shouldCheckANewFileButSpareOneWithData() throws Exception {
        Path file = Files.createFile(root.resolve("disk")); // Another machine has just begun its check.
        StorageCheck check = new StorageCheck("disk", file, () -> FileStatefileVdi.open(file));
        StorageCheck.Result alone = check.run(Duration.ZERO, OptionalInt.of(0), false);
        assertFalse(alone.passed());
        assertTrue(alone.troubles().get(0).startsWith("No other machine was seen"));

        Files.writeString(file, "precious", StandardOpenOption.WRITE);
        assertThrows(LivesetException.class, () -> check.run(Duration.ZERO, OptionalInt.empty(), false));
        assertEquals('p', Files.readAllBytes(file)[0]);
    }

    @Test
    void shouldNotWriteToTheBlocksOfOtherMachines() throws Exception {
        Path file = Files.write(root.resolve("disk"), new byte[CheckBlock.PLACES * CheckBlock.BYTES]);
        Set<Long> blocks = ConcurrentHashMap.newKeySet();

        new StorageCheck("disk", file, () -> new WatchedFile(FileStatefileVdi.open(file), blocks))
                .run(Duration.ZERO, OptionalInt.of(5), false);

        blocks.remove(5L);
        assertEquals(Set.of(), blocks);
    }

    /** Records the first block of each write. Like a real file, it reserves space by writing zeros. */
    private record WatchedFile(StatefileVdi file, Set<Long> blocks) implements StatefileVdi, FormatGuard {
        @Override
        public void requireFormattable(long bytes) throws IOException {
            write(0, ByteBuffer.allocate((int) bytes));
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            blocks.add(offset / CheckBlock.BYTES);
            file.write(offset, from);
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            file.read(offset, into);
        }

        @Override
        public long sizeBytes() throws IOException {
            return file.sizeBytes();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
