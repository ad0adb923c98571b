package dev.liveset.daemon.status;

import dev.liveset.IoReason;
import dev.liveset.PoolConfig;
import dev.liveset.agent.PoolStatus;
import dev.liveset.member.PoolPicture;
import dev.liveset.member.PoolPicture.VmState;
import dev.liveset.recovery.Manifest;
import dev.liveset.runtime.LivesetHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps the {@link PoolHistory} up to date and stores it. Only the manifests show whether a VM is running, so they are
 * read whenever the pool's status changes, and repeatedly while a VM is changing its state.
 */
public final class HistoryWatch implements AutoCloseable {
    /** Every host reads every manifest, so a larger pool is looked at less often. */
    private static final long BUSY_MILLIS_PER_HOST = 60;

    private static final long SHORTEST_MILLIS = 250;
    private static final long IDLE_MILLIS = 30_000;

    /** A VM that is still down after so many looks is not about to start. */
    private static final int BUSY_LOOKS = 120;

    private final PoolConfig pool;
    private final Supplier<LivesetHost> host;
    private final StatefileReader disk;
    private final StatusTimestamps timestamps;
    private final Path stateDirectory;
    private final Consumer<String> warnings;
    private final Thread thread = new Thread(this::run, "history");
    private boolean hasWarned;

    /** @param host supplies the current agent; null before the first start */
    public HistoryWatch(
            PoolConfig pool,
            Supplier<LivesetHost> host,
            StatefileReader disk,
            StatusTimestamps timestamps,
            Path stateDirectory,
            Consumer<String> warnings) {
        this.pool = pool;
        this.host = host;
        this.disk = disk;
        this.timestamps = timestamps;
        this.stateDirectory = stateDirectory;
        this.warnings = warnings;
    }

    /** Starts the thread, and returns this object. */
    public HistoryWatch start() {
        thread.setDaemon(true);
        thread.start();
        return this;
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private void run() {
        try {
            timestamps.history().restore(HistoryFile.read(stateDirectory).entries());
        } catch (IOException e) {
            warn(e);
        }
        long pauseMillis = Math.max(SHORTEST_MILLIS, BUSY_MILLIS_PER_HOST * pool.hostCount());
        try {
            int looksLeft = 0;
            while (true) {
                if (timestamps.awaitChange(looksLeft > 0 ? pauseMillis : IDLE_MILLIS)) {
                    looksLeft = BUSY_LOOKS;
                }
                looksLeft = look() ? looksLeft - 1 : 0;
                TimeUnit.MILLISECONDS.sleep(pauseMillis);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether it is worth looking again soon. */
    private boolean look() {
        LivesetHost agent = host.get();
        PoolStatus status = agent == null || agent.ended().isDone() ? null : agent.status();
        if (status == null
                || !status.online()
                || !status.statefileAccess()
                || status.table().epoch() == 0) {
            return false;
        }
        List<Manifest> manifests = status.table().vms().isEmpty() ? List.of() : disk.manifests();
        PoolPicture picture = new PoolPicture(pool, agent.status(), manifests);
        boolean isComplete =
                picture.hosts().stream().allMatch(one -> !picture.isIn(one) || picture.manifest(one) != null);
        if (!picture.status().online() || !isComplete && !picture.table().vms().isEmpty()) {
            return true; // Without a member's manifest, its VMs would seem to be down.
        }
        if (timestamps.history().observe(picture, one -> agent.why(pool.idOf(one)), System.currentTimeMillis())) {
            try {
                HistoryFile.write(stateDirectory, timestamps.history().content());
                hasWarned = false;
            } catch (IOException e) {
                warn(e);
            }
        }
        return picture.vms().stream().anyMatch(vm -> vm.state() != VmState.RUNS && vm.state() != VmState.OFF);
    }

    private void warn(IOException e) {
        if (!hasWarned && !thread.isInterrupted()) {
            warnings.accept("The history of the VMs cannot be kept in " + stateDirectory + ": " + IoReason.of(e)
                    + ". Check that directory's disk.");
        }
        hasWarned = true;
    }
}
