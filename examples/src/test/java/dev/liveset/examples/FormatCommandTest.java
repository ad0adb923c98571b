package dev.liveset.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormatCommandTest {
    @TempDir
    Path directory;

    @Test
    void shouldNameEveryMistakeOfThePoolsFile() throws Exception {
        PoolOfOne pool = new PoolOfOne(directory);
        Files.writeString(pool.file, Files.readString(pool.file) + "\npolcy = majority\nwitnes = 10.0.0.1:53\n");
        CommandRun command = new CommandRun();
        assertEquals(1, command.run("format", "--pool", pool.file.toString(), "--force"));
        assertTrue(command.err.toString().contains("'polcy'"), command.err::toString);
        assertTrue(command.err.toString().contains("'witnes'"), command.err::toString);
    }

    @Test
    void shouldFormatWhatHoldsAFileSystemOnlyWhenThatIsSaidToo() throws Exception {
        PoolOfOne pool = new PoolOfOne(directory);
        byte[] fileSystem = Arrays.copyOf("XFSB".getBytes(StandardCharsets.US_ASCII), 100_000);
        Files.write(pool.statefile, fileSystem);
        CommandRun command = new CommandRun();
        assertEquals(1, command.run("format", "--pool", pool.file.toString(), "--force"));
        assertTrue(command.err.toString().contains("holds a file system (XFS)"), command.err::toString);
        byte[] kept = Arrays.copyOf(Files.readAllBytes(pool.statefile), fileSystem.length);
        assertTrue(Arrays.equals(fileSystem, kept), "nothing is lost");
        assertEquals(0, command.run("format", "--pool", pool.file.toString(), "--force", "--overwrite"));
    }
}
