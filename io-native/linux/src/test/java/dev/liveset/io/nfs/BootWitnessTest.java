package dev.liveset.io.nfs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(60)
class BootWitnessTest {
    @TempDir
    Path root;

    private final List<String> warnings = new ArrayList<>();
    private Optional<String> incarnation = Optional.of("a.1");
    private FakeMachine machine;
    private BootWitness witness;
    private Path directory;

    @BeforeEach
    void boot() throws IOException {
        machine = FakeMachine.named("alpha", root, root);
        directory = root.resolve(".clients");
        witness = new BootWitness(root, directory, "", warnings::add);
    }

    @AfterEach
    void close() {
        witness.close();
    }

    /** Asks the kernel's list, because an attempt to lock the file could make the holder's own attempt fail. */
    private void awaitLock(String name, boolean isHeld) throws IOException {
        String inode = ":" + Files.getAttribute(directory.resolve(name), "unix:ino") + " ";
        while (Files.readString(Path.of("/proc/locks")).contains(inode) != isHeld) {
            assertFalse(Thread.interrupted(), "the lock has not changed");
        }
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void shouldLockOnlyTheFileOfThePresentIncarnation() throws IOException {
        witness.update(incarnation, 0);
        assertEquals("127.0.0.1 2049 Linux NFSv4.1 alpha", Files.readString(directory.resolve("a.1")));
        awaitLock("a.1", true);

        Files.createFile(directory.resolve("b.1"));
        incarnation = Optional.of("a.2");
        witness.update(incarnation, 1);
        awaitLock("a.2", true);
        assertEquals(List.of("a.2", "b.1"), names());

        incarnation = Optional.empty();
        witness.update(incarnation, 2);
        awaitLock("a.2", false);
    }

    @Test
    void shouldTakeOverFromThePreviousProcess() throws IOException {
        witness.update(incarnation, 0);
        awaitLock("a.1", true);
        try (BootWitness next = new BootWitness(root, directory, "", warnings::add)) {
            next.update(incarnation, 0);
            witness.close();
            awaitLock("a.1", true);
        }
        awaitLock("a.1", false);
    }

    @Test
    void shouldPublishNothingUntilTheMountAllowsIt() throws IOException {
        machine.mount(FakeMachine.OPTIONS.replace("4.1", "3"));
        witness.update(incarnation, 0);
        assertFalse(Files.exists(directory));

        machine.mount(FakeMachine.OPTIONS);
        witness.update(incarnation, BootWitness.CHECK_NANOS);
        assertTrue(Files.exists(directory.resolve("a.1")));
    }

    @Test
    void shouldWarnOnceIfTheProgramThatLocksIsMissing() {
        try (BootWitness lacking = new BootWitness(root, directory, "", warnings::add, "exit 127")) {
            // A check that comes before the holder has ended only replaces it.
            for (int check = 0; check < 5 || warnings.isEmpty(); check++) {
                lacking.update(incarnation, check * BootWitness.CHECK_NANOS);
                ProcessHandle.current()
                        .children()
                        .filter(BootWitnessTest::isFailingHolder)
                        .forEach(holder -> holder.onExit().join());
            }
        }
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.get(0).contains("flock of util-linux is missing"), warnings::toString);
    }

    private static boolean isFailingHolder(ProcessHandle child) {
        return child.info().commandLine().orElse("").contains("exit 127");
    }

    @Test
    void shouldWarnOnceWhileItCannotPublish() throws IOException {
        Files.createFile(directory);
        witness.update(incarnation, 0);
        witness.update(incarnation, BootWitness.CHECK_NANOS);
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.get(0).contains(directory + " cannot be written"), warnings::toString);

        Files.delete(directory);
        witness.update(incarnation, 2 * BootWitness.CHECK_NANOS);
        awaitLock("a.1", true);
    }
}
