package dev.liveset.io.nfs;

import dev.liveset.runtime.files.AtomicFiles;
import dev.liveset.runtime.files.MountTable;
import dev.liveset.runtime.files.PrivateFiles;
import dev.liveset.runtime.support.DaemonThreads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Publishes this host's {@link NfsClient} in a file that is named after its incarnation, and keeps that file locked. The
 * server drops that lock as soon as the machine mounts again after a boot. So while the lock of a reset incarnation
 * lasts, the server knows no newer boot under that name.
 */
public final class BootWitness implements AutoCloseable {
    /** The lock is lost if the server was out of reach for a whole lease. */
    private static final long RENEWAL_NANOS = TimeUnit.MINUTES.toNanos(5);

    /**
     * A process cannot exit while it has a lock on a share that hangs, and the next one could then not take the watchdog
     * over. So a child holds the lock, until its input is closed.
     */
    private static final String HOLD = "exec 3>>\"$0\" && flock -w 10 3 && read -r line";

    private final Path root;
    private final Path shared;
    private final Supplier<Optional<String>> incarnation;
    private final CountDownLatch closed = new CountDownLatch(1);

    private Thread thread;
    private Optional<String> published = Optional.empty();
    private long publishedNanos;
    private volatile Process holder;

    /**
     * @param root the directory that holds {@code proc}, {@code sys} and {@code etc}
     * @param shared the pool's directory; nothing happens unless it is on NFSv4
     */
    public BootWitness(Path root, Path shared, Supplier<Optional<String>> incarnation) {
        this.root = root;
        this.shared = shared;
        this.incarnation = incarnation;
    }

    static Path directory(Path shared) {
        return shared.resolve(".clients");
    }

    /** Starts a thread, because the share may hang. */
    public synchronized void begin() {
        if (thread == null) {
            thread = DaemonThreads.start("nfs-witness", this::run);
        }
    }

    private void run() {
        try {
            while (!closed.await(1, TimeUnit.SECONDS)) {
                update(System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        unlock();
    }

    void update(long nowNanos) {
        Optional<String> current = incarnation.get();
        if (current.equals(published) && nowNanos - publishedNanos < RENEWAL_NANOS) {
            return;
        }
        unlock();
        published = current;
        publishedNanos = nowNanos;
        try {
            if (current.isPresent()) {
                publish(current.get());
            }
        } catch (IOException | DirectoryIteratorException e) {
            // A failover then waits for the lease, and says so.
        }
    }

    private void publish(String name) throws IOException {
        Optional<MountTable.Entry> mount = NfsClient.mountOf(root, shared.toRealPath());
        if (mount.isEmpty()) {
            return;
        }
        byte[] text = NfsClient.of(root, mount.get()).text().getBytes(StandardCharsets.ISO_8859_1);
        PrivateFiles.createDirectories(directory(shared));
        Path file = directory(shared).resolve(name);
        try (DirectoryStream<Path> former =
                Files.newDirectoryStream(directory(shared), name.substring(0, name.indexOf('.')) + ".*")) {
            for (Path stale : former) {
                Files.deleteIfExists(stale);
            }
        }
        // A new file, because the previous process's child may still hold the old one.
        AtomicFiles.publish(file, text, "rw-------");
        holder = new ProcessBuilder("/bin/sh", "-c", HOLD, file.toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private void unlock() {
        Process child = holder;
        if (child != null) {
            child.destroy();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        unlock();
    }
}
