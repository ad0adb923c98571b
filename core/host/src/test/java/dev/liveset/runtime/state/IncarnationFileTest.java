package dev.liveset.runtime.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class IncarnationFileTest {
    private static final UUID BOOT = UUID.fromString("00000000-0000-0000-0000-00000000b007");
    private static final UUID NEXT_BOOT = UUID.fromString("00000000-0000-0000-0000-00000000b008");

    @TempDir
    Path directory;

    @Test
    void shouldFollowTheWallClockAndStillRiseWhenTheClockWentBack() {
        try (StateDirectory files = StateDirectory.open(directory)) {
            IncarnationFile file = new IncarnationFile(files);
            assertEquals(1_000, file.next(1_000, BOOT).incarnation());
        }
        try (StateDirectory files = StateDirectory.open(directory)) {
            IncarnationFile file = new IncarnationFile(files);
            assertEquals(1_001, file.next(500, BOOT).incarnation());
            assertEquals(1_002, file.next(1_002, BOOT).incarnation());
        }
    }

    @Test
    void shouldForgetABootOnlyUntilTheNextAgentHasStarted() {
        try (StateDirectory files = StateDirectory.open(directory)) {
            assertFalse(new IncarnationFile(files).next(1, BOOT).firstOfBoot());
            IncarnationFile failed = new IncarnationFile(files);
            assertTrue(failed.next(2, NEXT_BOOT).firstOfBoot());
            failed.forgetBoot();
            IncarnationFile next = new IncarnationFile(files);
            assertTrue(next.next(3, NEXT_BOOT).firstOfBoot());

            failed.forgetBoot();

            assertTrue(next.isLast(3, NEXT_BOOT));
        }
    }

    @Test
    void shouldRefuseASecondAgentInTheSameDirectory() throws IOException {
        try (StateDirectory files = StateDirectory.open(directory)) {
            IncarnationFile file = new IncarnationFile(files);
            assertEquals(1, file.next(1, BOOT).incarnation());
            LivesetException refused = assertThrows(LivesetException.class, () -> StateDirectory.open(directory));
            assertTrue(refused.getMessage().contains("Another agent runs"), refused::getMessage);
            assertTrue(isLocked(), "the refused one must not give the lock back");
        }
        assertFalse(isLocked());
    }

    @Test
    void shouldKeepTheLockAfterRefusingASecondAgent() {
        assertTrue(isLockedAfterARefusal(directory.toString()));
    }

    private static boolean isLockedAfterARefusal(String folder) {
        Path directory = Path.of(folder);
        try (StateDirectory files = StateDirectory.open(directory)) {
            assertThrows(RuntimeException.class, () -> StateDirectory.open(directory));
            return isLocked(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isLocked() throws IOException {
        return isLocked(directory);
    }

    /** Asked in the kernel, as another process would see it. */
    private static boolean isLocked(Path directory) throws IOException {
        Object inode = Files.getAttribute(directory.resolve("agent.lock"), "unix:ino");
        return Files.readAllLines(Path.of("/proc/locks")).stream().anyMatch(line -> line.contains(":" + inode + " "));
    }

    @Test
    void shouldGoOnAboveALaterStartThatTheHeartbeatDiskKnows() {
        assertTrue(afterReinstallation(BOOT) > 19_000);
    }

    @Test
    void shouldChooseDifferentIncarnationsAfterTwoReinstallations() {
        assertNotEquals(afterReinstallation(BOOT), afterReinstallation(NEXT_BOOT));
    }

    /** Returns the first incarnation in an empty directory, if the statefile has incarnation 9,000. */
    private long afterReinstallation(UUID boot) {
        Path empty = directory.resolve(boot.toString());
        try (StateDirectory files = StateDirectory.open(empty)) {
            IncarnationFile file = new IncarnationFile(files);
            file.next(500, boot);
            file.skipTo(9_000, boot);
        }
        try (StateDirectory files = StateDirectory.open(empty)) {
            return new IncarnationFile(files).next(600, boot).incarnation();
        }
    }

    @Test
    void shouldRefuseAFileThatHoldsNoIncarnation() throws IOException {
        for (String content : new String[] {"", "seven", "-1", "9223372036854775807"}) {
            Files.writeString(directory.resolve("incarnation"), content);
            try (StateDirectory files = StateDirectory.open(directory)) {
                IncarnationFile file = new IncarnationFile(files);
                LivesetException refused = assertThrows(LivesetException.class, () -> file.next(1, BOOT));
                assertEquals(LivesetException.Code.INVALID_LOCALHOST_STATE, refused.code(), content);
            }
        }
    }

    @Test
    void shouldKnowWhetherTheMachineRebootedSinceItsLastAgent() throws IOException {
        try (StateDirectory files = StateDirectory.open(directory)) {
            IncarnationFile file = new IncarnationFile(files);
            assertFalse(file.next(1, BOOT).firstOfBoot(), "nothing is known of what was before");
            assertFalse(file.next(1, BOOT).firstOfBoot());
            assertTrue(file.next(1, NEXT_BOOT).firstOfBoot());
            assertFalse(file.next(1, NEXT_BOOT).firstOfBoot());
        }
        for (String content : new String[] {"7", "7\nsomething"}) {
            Files.writeString(directory.resolve("incarnation"), content);
            try (StateDirectory files = StateDirectory.open(directory)) {
                IncarnationFile file = new IncarnationFile(files);
                assertEquals(new IncarnationFile.Start(8, false, 7, 8), file.next(1, BOOT), content);
            }
        }
    }
}
