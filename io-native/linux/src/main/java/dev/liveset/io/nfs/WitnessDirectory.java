package dev.liveset.io.nfs;

import dev.liveset.runtime.threads.DaemonThreads;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * The work in one directory of witnesses: this host keeps its own there if it has one, and reports those of dead hosts.
 * Each of the two has a thread, because the share may hang, and a dead host may hold up the first. No method blocks. Not
 * thread-safe.
 */
final class WitnessDirectory {
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final ExecutorService THREADS = DaemonThreads.growing("nfs-witness");

    private final Path root;
    private final Path directory;
    private final DeadHostLocks deadHosts;
    private final Consumer<String> warnings;

    /** Null while this host has no witness here. */
    private BootWitness witness;

    private Future<?> update = CompletableFuture.completedFuture(null);
    private Future<?> report = update;
    private volatile long nextReportNanos = System.nanoTime();

    WitnessDirectory(Path root, Path directory, DeadHostLocks deadHosts, Consumer<String> warnings) {
        this.root = root;
        this.directory = directory;
        this.deadHosts = deadHosts;
        this.warnings = warnings;
    }

    void keepWitness(Optional<String> incarnation, String ending) {
        if (witness == null) {
            witness = new BootWitness(root, directory, ending, warnings);
        }
        BootWitness kept = witness;
        if (update.isDone()) {
            update = THREADS.submit(() -> kept.update(incarnation, System.nanoTime()));
        }
    }

    void dropWitness() {
        if (witness != null) {
            witness.close();
            witness = null;
        }
    }

    /** Returns the client for which this host has a witness here. */
    Optional<NfsClient> client() {
        return witness == null ? Optional.empty() : witness.client();
    }

    void report(List<String> dead) {
        if (report.isDone() && System.nanoTime() - nextReportNanos >= 0 && deadHosts.isDue(dead)) {
            report = THREADS.submit(() -> {
                if (!deadHosts.release()) {
                    nextReportNanos = System.nanoTime() + RETRY_NANOS;
                }
            });
        }
    }
}
