package dev.liveset.io.libvirt;

import dev.liveset.io.libvirt.files.TimeMarks;
import dev.liveset.recovery.VmBusyException;
import dev.liveset.runtime.threads.DaemonThreads;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * One migration's turn at the unix socket on which its destination receives memory. A second QEMU would take the socket's
 * path over, and could get the first VM's memory. A path for each migration is no way out, because a proxy between two
 * machines knows only the configured one.
 *
 * <p>A migration marks itself in the shared directory before it looks for others, so of two, at least one sees the other.
 * The marks are kept on a thread of their own, because that directory may hang.
 */
final class SocketTurn implements AutoCloseable {
    private static final long RENEW_SECONDS = 5;
    private static final long RETRY_MILLIS = 250;

    private final CountDownLatch granted = new CountDownLatch(1);
    private final CountDownLatch over = new CountDownLatch(1);
    private final CountDownLatch unmarked = new CountDownLatch(1);
    private volatile String obstacle = "the shared directory does not answer";

    private SocketTurn() {}

    /** Waits for the turn. A route without a unix socket needs none, and does not touch the shared directory. */
    static SocketTurn take(TimeMarks marks, LibvirtRoute to, Duration patience)
            throws VmBusyException, InterruptedException {
        SocketTurn turn = new SocketTurn();
        String socket = to.memory();
        if (socket == null || !socket.toLowerCase(Locale.ROOT).startsWith("unix:")) {
            turn.unmarked.countDown();
            return turn;
        }
        DaemonThreads.start("libvirt-socket-turn", () -> turn.keep(marks, socket));
        boolean isGranted = false;
        try {
            isGranted = turn.granted.await(patience.toNanos(), TimeUnit.NANOSECONDS);
        } finally {
            if (!isGranted) {
                turn.close();
            }
        }
        if (!isGranted) {
            throw new VmBusyException("it waits for its turn at the socket for its memory, and " + turn.obstacle);
        }
        return turn;
    }

    private void keep(TimeMarks marks, String socket) {
        UUID migration = UUID.randomUUID();
        try {
            while (!isAlone(marks, socket, migration)) {
                marks.endMigration(socket, migration);
                // Two that have seen each other must not try again at the same moment.
                long pause = ThreadLocalRandom.current().nextLong(RETRY_MILLIS, 2 * RETRY_MILLIS);
                if (over.await(pause, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
            granted.countDown();
            while (!over.await(RENEW_SECONDS, TimeUnit.SECONDS)) {
                marks.renewMigration(socket, migration);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            marks.endMigration(socket, migration);
            unmarked.countDown();
        }
    }

    private boolean isAlone(TimeMarks marks, String socket, UUID migration) {
        try {
            if (marks.beginMigration(socket, migration)) {
                return true;
            }
            obstacle = "another migration is using it";
        } catch (IOException e) {
            obstacle = "the shared directory cannot be written: " + IoReason.of(e);
        }
        return false;
    }

    /** Waits a moment for the mark to go, because the process may be about to end. */
    @Override
    public void close() {
        over.countDown();
        try {
            var unused = unmarked.await(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
