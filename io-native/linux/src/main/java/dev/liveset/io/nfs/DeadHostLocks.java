package dev.liveset.io.nfs;

import dev.liveset.runtime.files.MountTable;
import dev.liveset.runtime.files.SharedFile;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tells the NFS server of one directory of witnesses that a dead host has restarted, so that it releases that host's locks
 * and delegations. This must never hit a running machine, whose guests would lose their locks. So the pool must have
 * proven the reset, and the lock of the {@link BootWitness} must show, right before the deciding call, that the machine
 * has not mounted again (RECOVERY, "A dead host's NFS locks").
 */
final class DeadHostLocks {
    /**
     * From the look at the witness until the server's answer. A machine needs longer to mount and start a guest. On a
     * Linux server nothing else protects it, so this must never grow.
     */
    static final int DEADLINE_MILLIS = 1_000;

    private static final int FRESH_MILLIS = 20;

    /** The last one may be older, so that a slow server or host still gets its report through. */
    private static final int LOOKS = 5;

    /** An attempt also fails if another survivor's calls cross it, or the server is slow for a moment. */
    static final int ATTEMPTS = 10;

    private final Path root;
    private final Path directory;
    private final Supplier<List<String>> resetIncarnations;
    private final Consumer<String> warnings;
    private final LongSupplier clock;
    private final Map<String, Integer> attempts = new ConcurrentHashMap<>();

    /**
     * @param root the directory that holds {@code proc}, {@code sys} and {@code etc}
     * @param directory need not exist; nothing happens unless its parent is on NFS 4
     */
    DeadHostLocks(
            Path root,
            Path directory,
            Supplier<List<String>> resetIncarnations,
            Consumer<String> warnings,
            LongSupplier clock) {
        this.clock = clock;
        this.root = root;
        this.directory = directory;
        this.resetIncarnations = resetIncarnations;
        this.warnings = warnings;
    }

    /** Returns whether {@link #release} has work to do for one of these incarnations. It does not block. */
    boolean isDue(List<String> dead) {
        return dead.stream().anyMatch(this::isPending);
    }

    private boolean isPending(String incarnation) {
        return attempts.getOrDefault(incarnation, 0) < ATTEMPTS;
    }

    /** Makes one attempt for each dead host, and returns false if one has failed. It blocks while the share hangs. */
    boolean release() {
        List<String> dead = resetIncarnations.get();
        attempts.keySet().retainAll(dead);
        boolean hasSucceeded = true;
        for (String incarnation : dead.stream().filter(this::isPending).toList()) {
            try {
                reportAll(incarnation);
                attempts.put(incarnation, ATTEMPTS);
            } catch (OverlappingFileLockException e) {
                hasSucceeded = false; // Another thread has reached the same witness by another path.
            } catch (IOException e) {
                hasSucceeded = false;
                if (attempts.merge(incarnation, 1, Integer::sum) == ATTEMPTS) {
                    warnings.accept("The locks of a failed host last until its NFS lease ends, and could not be"
                            + " released sooner: " + IoReason.of(e) + ".");
                }
            }
        }
        return hasSucceeded;
    }

    private void reportAll(String incarnation) throws IOException {
        try {
            directory.getFileSystem().provider().checkAccess(directory.getParent(), AccessMode.READ);
        } catch (AccessDeniedException | NoSuchFileException e) {
            return; // Such a share has no witnesses of the pool. Any other error may pass, so the report is repeated.
        }
        Optional<MountTable.Entry> mount =
                NfsClient.mountOf(root, directory.getParent().toRealPath());
        if (mount.isEmpty()) {
            return;
        }
        List<Path> witnesses = witnesses();
        for (Path file : witnesses) {
            if (BootWitness.isOf(incarnation, file)) {
                report(mount.get(), incarnation, file, witnesses);
            }
        }
    }

    private List<Path> witnesses() throws IOException {
        FileChannel.open(directory.getParent()).close(); // NFS then forgets that the directory was missing.
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            files.forEach(found::add);
        } catch (NoSuchFileException e) {
            // No host has had a lock on this share.
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return found;
    }

    /** Returns normally once the witness has no lock: the server has released it, or the daemon had ended first. */
    private void report(MountTable.Entry mount, String incarnation, Path file, List<Path> witnesses)
            throws IOException {
        try (SharedFile witness = SharedFile.open(file)) {
            if (!witness.isLocked()) {
                return;
            }
            NfsClient dead = NfsClient.of(root, mount)
                    .peer(BootWitness.text(witness))
                    .orElseThrow(() -> new IOException(
                            "that host has the same name as this one, or has mounted another address of the server"));
            requireUnique(dead, incarnation, witnesses);
            try (NfsConnection server = new NfsConnection(dead)) {
                byte[] id = server.introduce(DEADLINE_MILLIS);
                OptionalLong ageMillis = lookLast(witness, incarnation);
                if (ageMillis.isEmpty()) {
                    return;
                }
                long leftMillis = DEADLINE_MILLIS - ageMillis.getAsLong();
                var unused = server.confirm(id, (int) leftMillis);
            }
            if (witness.isLocked()) {
                throw new IOException("the server does not know the client name '" + dead.name() + "'");
            }
        }
    }

    /**
     * Returns how long ago the witness was last known to be locked, or empty if it is not. A look that a pause has made
     * old is repeated, because a program can lock a file within moments of a mount.
     */
    private OptionalLong lookLast(SharedFile witness, String incarnation) throws IOException {
        for (int look = 1; ; look++) {
            long askedNanos = clock.getAsLong();
            if (!witness.isLocked()) {
                return OptionalLong.empty();
            }
            boolean isDead = resetIncarnations.get().contains(incarnation);
            long ageMillis = TimeUnit.NANOSECONDS.toMillis(clock.getAsLong() - askedNanos);
            if (!isDead || ageMillis > DEADLINE_MILLIS / 2) {
                throw new IOException("that host may have booted meanwhile");
            }
            if (ageMillis <= FRESH_MILLIS || look == LOOKS) {
                return OptionalLong.of(ageMillis);
            }
        }
    }

    /** Throws if another host's witness is locked under the same name. A removed host's is not locked. */
    private static void requireUnique(NfsClient dead, String incarnation, List<Path> witnesses) throws IOException {
        for (Path file : witnesses) {
            String name = file.getFileName().toString();
            boolean isDraftOrDeleted = name.startsWith(".");
            if (isDraftOrDeleted || name.startsWith(BootWitness.hostOf(incarnation))) {
                continue;
            }
            try (SharedFile other = SharedFile.open(file)) {
                // The name comes first, because a test of its lock would cost a host that is away all its locks.
                if (BootWitness.text(other).endsWith(" " + dead.name()) && other.isLocked()) {
                    throw new IOException("two hosts have the client name '" + dead.name() + "'");
                }
            } catch (NoSuchFileException e) {
                // Its host has booted again.
            }
        }
    }
}
