package dev.liveset.member.support;

import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolCodec;
import dev.liveset.codec.RegionContent;
import dev.liveset.codec.StatefileStore;
import dev.liveset.member.MemberWorld;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.PoolIntent;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.RegionKind;
import dev.liveset.recovery.RegionStatus;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Reads the statefile without an agent. Callers share a read that is under way, so a hanging disk blocks few threads. */
public final class RegionReader {
    private static final long LEAST_LIMIT_NANOS = 2_000_000_000L;
    private static final int IOS_PER_LIMIT = 10;
    private static final int TABLES = -1;
    private static final int MANIFESTS = -2;
    private static final int ROOM = -3;

    private interface Read {
        Object from(StatefileStore store) throws IOException;
    }

    private final MemberSettings settings;
    private final MemberWorld world;
    private final Tasks tasks;
    /** By the index of the manifest's host, or one of the negative constants. */
    private final Map<Integer, CompletableFuture<Object>> underWay = new HashMap<>();

    public RegionReader(MemberSettings settings, MemberWorld world) {
        this.settings = settings;
        this.world = world;
        tasks = new Tasks(world);
    }

    /** Completes with the intent of the newest table, or with null if the disk does not answer in time. */
    public CompletableFuture<PoolIntent> intent(PoolConfig pool, int self) {
        return table(pool, self).thenApply(table -> table == null ? null : table.intent());
    }

    /** Completes with the newest table, or with null if the disk does not answer in time. */
    public CompletableFuture<PoolTable> table(PoolConfig pool, int self) {
        return read(pool, self, TABLES, store -> newestTable(store, pool)).thenApply(PoolTable.class::cast);
    }

    /** Completes with the number of VMs that the statefile can hold, which has no limit if it does not answer. */
    public CompletableFuture<Integer> maxVms(PoolConfig pool, int self) {
        return read(pool, self, ROOM, StatefileStore::maxVms)
                .thenApply(room -> room instanceof Integer vms && vms > 0 ? vms : Integer.MAX_VALUE);
    }

    private static PoolTable newestTable(StatefileStore store, PoolConfig pool) throws IOException {
        PoolTable newest = PoolTable.EMPTY;
        boolean isRead = false;
        for (int host = 0; host < pool.hostCount(); host++) {
            RegionContent region = store.readRegion(host, RegionKind.MASTER);
            isRead |= region.status() != RegionStatus.UNREADABLE;
            if (content(region) instanceof PoolTable table && table.sequence() > newest.sequence()) {
                newest = table;
            }
        }
        return isRead ? newest : null;
    }

    /** Completes with null if the manifest cannot be read in time. */
    public CompletableFuture<Manifest> manifest(PoolConfig pool, int self, int host) {
        return read(pool, self, host, store -> content(store.readRegion(host, RegionKind.MANIFEST)))
                .thenApply(Manifest.class::cast);
    }

    /** Completes with the manifests by host index, or with none if the disk does not answer in time. */
    public CompletableFuture<List<Manifest>> manifests(PoolConfig pool, int self) {
        return read(pool, self, MANIFESTS, store -> {
                    Manifest[] all = new Manifest[pool.hostCount()];
                    for (int host = 0; host < all.length; host++) {
                        all[host] = (Manifest) content(store.readRegion(host, RegionKind.MANIFEST));
                    }
                    return all;
                })
                .thenApply(all ->
                        all == null ? List.of() : Arrays.asList(Arrays.copyOf((Manifest[]) all, pool.hostCount())));
    }

    private static Object content(RegionContent region) {
        return region.status().isValid() ? region.content() : null;
    }

    private synchronized CompletableFuture<Object> read(PoolConfig pool, int self, int key, Read read) {
        if (self < 0) {
            return CompletableFuture.completedFuture(null);
        }
        if (!underWay.containsKey(key) || underWay.get(key).isDone()) {
            underWay.put(
                    key,
                    world.read(() -> tasks.call(() -> {
                        try (StatefileVdi disk = settings.open(
                                        world, pool.edition().statefile().disk());
                                StatefileStore store =
                                        new StatefileStore(new PoolCodec(pool, self, settings.keys()), 0, disk)) {
                            return read.from(store);
                        }
                    })));
        }
        long limitNanos =
                Math.max(LEAST_LIMIT_NANOS, IOS_PER_LIMIT * pool.timings().ioBoundNanos());
        // The agent reports a statefile that cannot be read.
        return tasks.within(underWay.get(key).exceptionally(failure -> null), limitNanos, null);
    }
}
