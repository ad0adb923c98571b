package dev.liveset.io.libvirt;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.io.libvirt.files.TimeMarks;
import dev.liveset.recovery.VmBusyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SocketTurnTest {
    private static final String SOCKET = "unix:///run/h2/memory";
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    Path definitions;

    private volatile long nowNanos;

    private TimeMarks marks() {
        return new TimeMarks(definitions.resolve(".marks"), () -> nowNanos);
    }

    private SocketTurn take(String memory, Duration patience) throws Exception {
        return SocketTurn.take(marks(), new LibvirtRoute("qemu+ssh://h2/system", memory), patience);
    }

    private List<Path> files() throws Exception {
        try (Stream<Path> files = Files.list(definitions.resolve(".marks/migrations"))) {
            return files.toList();
        }
    }

    @Test
    void shouldLetOneMigrationAtATimeUseASocket() throws Exception {
        SocketTurn first = take(SOCKET, LONG);
        assertThrows(VmBusyException.class, () -> take(SOCKET, SHORT));
        take("unix:///run/h3/memory", LONG).close();

        first.close();
        take(SOCKET, LONG).close();
    }

    @Test
    void shouldTakeTheTurnOfAHostThatHasDied() throws Exception {
        assertTrue(marks().beginMigration(SOCKET, UUID.randomUUID()));
        Path mark = files().get(0);
        UUID own = UUID.randomUUID();
        assertFalse(marks().beginMigration(SOCKET, own));
        marks().endMigration(SOCKET, own);

        nowNanos = LONG.toNanos();
        take(SOCKET, LONG).close();
        assertFalse(Files.exists(mark));
    }

    @Test
    void shouldKeepTheTurnOfALongMigration() throws Exception {
        UUID migration = UUID.randomUUID();
        assertTrue(marks().beginMigration(SOCKET, migration));
        Files.setLastModifiedTime(files().get(0), FileTime.from(Instant.now().minus(LONG)));
        assertThrows(VmBusyException.class, () -> take(SOCKET, SHORT));

        nowNanos = LONG.toNanos();
        marks().renewMigration(SOCKET, migration);

        assertThrows(VmBusyException.class, () -> take(SOCKET, SHORT));
    }

    @Test
    void shouldNeedTheSharedDirectoryOnlyForASocket() throws Exception {
        Files.createFile(definitions.resolve(".marks"));

        assertThrows(VmBusyException.class, () -> take(SOCKET, SHORT));
        assertDoesNotThrow(() -> take("tcp://h2.storage", SHORT).close());
        assertDoesNotThrow(() -> take(null, SHORT).close());
    }
}
