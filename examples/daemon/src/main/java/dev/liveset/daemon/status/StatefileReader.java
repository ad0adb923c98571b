package dev.liveset.daemon.status;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolCodec;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.RegionContent;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.StatefileStore;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.RegionKind;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads all hosts' manifests or pool tables from the statefile, independently of the agent. The reads run on background
 * threads, so a hanging disk delays a caller only briefly.
 */
public final class StatefileReader {
    private static final long LEAST_LIMIT_MILLIS = 2_000;
    private static final int IOS_PER_LIMIT = 10;

    private final PoolFile file;
    private final int self;
    private final PoolKeys keys;
    private final Map<RegionKind, CompletableFuture<List<Object>>> underWay = new EnumMap<>(RegionKind.class);

    public StatefileReader(PoolFile file, int self, PoolKeys keys) {
        this.file = file;
        this.self = self;
        this.keys = keys;
    }

    /** The location of the statefile, as an operator would write it. */
    public String location() {
        return StatefileDisk.words(file.statefile());
    }

    /** By host index, null for a host that cannot be read; empty when the disk does not answer in time. */
    public List<Manifest> manifests() {
        return manifests(defaultLimitMillis());
    }

    /** Like {@link #manifests()}, but waits no longer than the given time. */
    public List<Manifest> manifests(long limitMillis) {
        return regions(RegionKind.MANIFEST, limitMillis).stream()
                .map(Manifest.class::cast)
                .toList();
    }

    /** Empty when the disk does not answer in time. */
    public Optional<PoolTable> newestTable() {
        return regions(RegionKind.MASTER, defaultLimitMillis()).stream()
                .filter(Objects::nonNull)
                .map(PoolTable.class::cast)
                .max(Comparator.comparingLong(PoolTable::sequence));
    }

    /** The number of VMs that the statefile can hold. Empty when the disk does not answer in time. */
    public Optional<Integer> maxVms() {
        return CompletableFuture.supplyAsync(() -> Optional.of(readMaxVms()), task -> {
                    Thread thread = new Thread(task, "disk-look");
                    thread.setDaemon(true);
                    thread.start();
                })
                .orTimeout(defaultLimitMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> Optional.empty())
                .join();
    }

    /** Timings for slow storage get more time. */
    private long defaultLimitMillis() {
        return Math.max(
                LEAST_LIMIT_MILLIS,
                IOS_PER_LIMIT
                        * TimeUnit.NANOSECONDS.toMillis(file.pool().timings().ioBoundNanos()));
    }

    private int readMaxVms() {
        try (StatefileVdi vdi = StatefileDisk.open(file.statefile())) {
            return StatefileMove.maxVms(vdi, file.pool(), keys);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Object> regions(RegionKind kind, long limitMillis) {
        CompletableFuture<List<Object>> found = look(kind);
        try {
            return found.get(limitMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    /** Returns the read under way, or starts one. Requests that come at the same time share a read. */
    private synchronized CompletableFuture<List<Object>> look(RegionKind kind) {
        if (!underWay.containsKey(kind) || underWay.get(kind).isDone()) {
            CompletableFuture<List<Object>> next = new CompletableFuture<>();
            underWay.put(kind, next);
            Thread thread = new Thread(
                    () -> {
                        try {
                            next.complete(read(kind));
                        } catch (IOException | RuntimeException e) {
                            next.completeExceptionally(e);
                        }
                    },
                    "disk-look");
            thread.setDaemon(true);
            thread.start();
        }
        return underWay.get(kind);
    }

    /** Throws {@link LivesetException} too, when the disk is not there. */
    private List<Object> read(RegionKind kind) throws IOException {
        PoolConfig pool = file.pool();
        List<Object> regions = new ArrayList<>();
        try (StatefileVdi vdi = StatefileDisk.open(file.statefile());
                StatefileStore store = new StatefileStore(new PoolCodec(pool, self, keys), 0, vdi)) {
            for (int host = 0; host < pool.hostCount(); host++) {
                RegionContent content = store.readRegion(host, kind);
                regions.add(content.status().isValid() ? content.content() : null);
            }
        }
        return regions;
    }
}
