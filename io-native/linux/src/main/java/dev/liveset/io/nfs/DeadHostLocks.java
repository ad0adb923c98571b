package dev.liveset.io.nfs;

import dev.liveset.internal.IoReason;
import dev.liveset.runtime.files.MountTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tells the NFS server of the pool's directory that a dead host has restarted, so that it releases that host's locks.
 * This must never hit a running machine, whose guests would lose theirs. So the pool must have proven the reset, and the
 * lock of the {@link BootWitness} must show, right before the deciding call, that the machine has not mounted again.
 */
public final class DeadHostLocks {
    /** From the look at the witness until the server's answer. A machine needs longer to mount and start a guest. */
    private static final int DEADLINE_MILLIS = 1_000;

    private static final int ATTEMPTS = 3;
    private static final int LONGEST_TEXT = 1_024;

    private final Path root;
    private final Path shared;
    private final Supplier<List<String>> resetIncarnations;
    private final Consumer<String> warnings;
    private final LongSupplier clock;
    private final Map<String, Integer> attempts = new ConcurrentHashMap<>();

    /**
     * @param root the directory that holds {@code proc}, {@code sys} and {@code etc}
     * @param shared the pool's directory; nothing happens unless it is on NFSv4
     */
    public DeadHostLocks(Path root, Path shared, Supplier<List<String>> resetIncarnations, Consumer<String> warnings) {
        this(root, shared, resetIncarnations, warnings, System::nanoTime);
    }

    DeadHostLocks(
            Path root,
            Path shared,
            Supplier<List<String>> resetIncarnations,
            Consumer<String> warnings,
            LongSupplier clock) {
        this.clock = clock;
        this.root = root;
        this.shared = shared;
        this.resetIncarnations = resetIncarnations;
        this.warnings = warnings;
    }

    /**
     * Releases the locks if one of them would refuse a start, which saves that attempt.
     *
     * @param images files that only the VM that is about to start may use
     */
    public void releaseIfLocked(List<Path> images) throws IOException {
        for (Path image : pending().isEmpty() ? List.<Path>of() : images) {
            if (NfsClient.mountOf(root, image.toRealPath()).isPresent() && isInUse(image)) {
                release();
                return;
            }
        }
    }

    /** QEMU takes only shared locks. */
    private static boolean isInUse(Path image) throws IOException {
        try (FileChannel file = FileChannel.open(image, StandardOpenOption.WRITE);
                FileLock lock = file.tryLock()) {
            return lock == null;
        }
    }

    private List<String> pending() {
        List<String> dead = resetIncarnations.get();
        attempts.keySet().retainAll(dead);
        return dead.stream()
                .filter(incarnation -> attempts.getOrDefault(incarnation, 0) < ATTEMPTS)
                .toList();
    }

    /** Call this when a lock has refused a start. It blocks while the share hangs. */
    public synchronized void release() throws IOException {
        Optional<MountTable.Entry> mount = NfsClient.mountOf(root, shared.toRealPath());
        for (String incarnation : mount.isPresent() ? pending() : List.<String>of()) {
            try {
                report(NfsClient.of(root, mount.get()), incarnation);
                attempts.put(incarnation, ATTEMPTS);
            } catch (IOException e) {
                if (attempts.merge(incarnation, 1, Integer::sum) == ATTEMPTS) {
                    String reason = e instanceof NoSuchFileException
                            ? "that host has published no NFS client name"
                            : IoReason.of(e);
                    warnings.accept(
                            "The locks of a failed host last until its NFS lease ends, and could not be released"
                                    + " sooner: " + reason + ".");
                }
            }
        }
    }

    /** Returns normally once the witness has no lock: the server has released it, or the daemon had ended first. */
    private void report(NfsClient own, String incarnation) throws IOException {
        Path file = BootWitness.directory(shared).resolve(incarnation);
        try (FileChannel witness = FileChannel.open(file)) {
            if (!isLocked(witness)) {
                return;
            }
            NfsClient dead = own.peer(text(witness))
                    .orElseThrow(() -> new IOException(
                            "that host has the same name as this one, or has mounted another address of the server"));
            requireUnique(dead, file);
            try (NfsConnection server = new NfsConnection(dead)) {
                // A boot before this call has freed the witness. A later one voids the id, so that the server refuses
                // it.
                byte[] id = server.introduce(DEADLINE_MILLIS);
                long askedNanos = clock.getAsLong();
                if (!isLocked(witness)) {
                    return;
                }
                boolean isDead = resetIncarnations.get().contains(incarnation);
                long leftMillis = DEADLINE_MILLIS - TimeUnit.NANOSECONDS.toMillis(clock.getAsLong() - askedNanos);
                if (!isDead || leftMillis < DEADLINE_MILLIS / 2) {
                    throw new IOException("that host may have booted meanwhile");
                }
                var unused = server.confirm(id, (int) leftMillis);
            }
            if (isLocked(witness)) {
                throw new IOException("the server does not know the client name '" + dead.name() + "'");
            }
        }
    }

    /** Throws if another host's witness is locked under the same name. A removed host's is not locked. */
    private static void requireUnique(NfsClient dead, Path itsWitness) throws IOException {
        try (DirectoryStream<Path> others =
                Files.newDirectoryStream(itsWitness.getParent(), file -> !file.equals(itsWitness))) {
            for (Path file : others) {
                try (FileChannel other = FileChannel.open(file)) {
                    if (text(other).endsWith(" " + dead.name()) && isLocked(other)) {
                        throw new IOException("two hosts have the client name '" + dead.name() + "'");
                    }
                } catch (NoSuchFileException e) {
                    // Its host is just replacing it.
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private static String text(FileChannel witness) throws IOException {
        ByteBuffer text = ByteBuffer.allocate(LONGEST_TEXT);
        witness.read(text);
        return StandardCharsets.ISO_8859_1.decode(text.flip()).toString();
    }

    /** A shared lock, so that two survivors do not take each other for the dead host. */
    private static boolean isLocked(FileChannel witness) throws IOException {
        try (FileLock lock = witness.tryLock(0, Long.MAX_VALUE, true)) {
            return lock == null;
        }
    }
}
