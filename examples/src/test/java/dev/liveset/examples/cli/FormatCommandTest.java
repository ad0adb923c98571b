package dev.liveset.examples.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.formats.PoolCodec;
import dev.liveset.codec.formats.StatefileStore;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.daemon.process.HostCommand;
import dev.liveset.examples.CommandRun;
import dev.liveset.examples.PoolOfOne;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.HostSection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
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
    void shouldRefuseACommentAfterAValueUnlessTheHostHasRunWithIt() throws Exception {
        PoolOfOne pool = new PoolOfOne(directory);
        Path state = directory.resolve("state # local");
        Files.writeString(pool.file, Files.readString(pool.file) + "\nstate-dir = " + state + "\n");
        CommandRun command = new CommandRun();
        assertEquals(1, command.run("format", "--pool", pool.file.toString(), "--force"));
        assertTrue(command.err.toString().contains("a comment follows the value"), command.err::toString);
        assertThrows(LivesetException.class, () -> HostCommand.check(pool.file));

        Files.createFile(Files.createDirectory(state).resolve("incarnation"));
        assertEquals(pool.statefile, HostCommand.check(pool.file).statefile());
    }

    @Test
    void shouldAskForThePolicyOfAPoolInEtcd() throws Exception {
        PoolOfOne pool = new PoolOfOne(directory);
        Files.writeString(
                pool.file,
                Files.readString(pool.file).replaceFirst("(?m)^statefile *=.*", "statefile = etcd:http://127.0.0.1:1"));
        CommandRun command = new CommandRun();
        assertEquals(1, command.run("format", "--pool", pool.file.toString()));
        assertTrue(command.err.toString().contains("Add 'policy = majority'"), command.err::toString);
    }

    @Test
    @Tag("slow")
    void shouldChangeNothingWhileAHostWritesAndNotSuggestItForAWrongKey() throws Exception {
        PoolOfOne pool = new PoolOfOne(directory);
        pool.format();
        long size = Files.size(pool.statefile);
        PoolConfig config = PoolFile.read(pool.file).pool();
        ScheduledExecutorService host = Executors.newSingleThreadScheduledExecutor();
        try (StatefileVdi disk = StatefileDisk.open(pool.statefile);
                StatefileStore store = new StatefileStore(new PoolCodec(config, 0), 7, disk)) {
            HostSection section = new HostSection();
            store.writeSection(section);
            Runnable heartbeat = () -> assertDoesNotThrow(() -> {
                section.sequence++;
                store.writeSection(section);
            });
            Future<?> running = host.scheduleWithFixedDelay(heartbeat, 0, 50, TimeUnit.MILLISECONDS);
            try {
                assertInUse("format", "--pool", pool.file.toString(), "--force", "--overwrite");
                pool.write("generation", UUID.randomUUID().toString());
                assertInUse("format", "--pool", pool.file.toString(), "--force");
                pool.write("vms", "5000");
                assertInUse("format", "--pool", pool.file.toString(), "--force");
                assertInUse("storage", "check", pool.statefile.toString(), "--overwrite");
                assertInUse("statefile", "set-pool-state", pool.statefile.toString(), "INIT", "--force");
            } finally {
                running.cancel(false);
                host.shutdown();
                assertTrue(host.awaitTermination(30, TimeUnit.SECONDS));
            }
            assertEquals(size, Files.size(pool.statefile));
            StatefileFormat.inspect(disk, config, PoolKeys.none());
            String wrongKey = assertThrows(
                            LivesetException.class,
                            () -> StatefileFormat.inspect(disk, config, PoolKeys.of(new byte[32])))
                    .getMessage();
            assertTrue(wrongKey.contains("key") && !wrongKey.contains("format"), wrongKey);
        }
    }

    private static void assertInUse(String... words) {
        CommandRun command = new CommandRun();
        assertEquals(1, command.run(words));
        assertTrue(command.err.toString().contains("is in use"), command.err::toString);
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
