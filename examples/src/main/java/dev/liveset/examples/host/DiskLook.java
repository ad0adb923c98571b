package dev.liveset.examples.host;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolCodec;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.RegionContent;
import dev.liveset.codec.StatefileStore;
import dev.liveset.examples.PoolFile;
import dev.liveset.examples.StatefileDisk;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.RegionKind;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads the manifests of all hosts from the heartbeat disk, to answer an operator. A disk that hangs blocks one thread,
 * but the answer still comes.
 */
final class DiskLook {
    private static final long LIMIT_MILLIS = 2_000;

    private final PoolFile file;
    private final int self;
    private final PoolKeys keys;
    private CompletableFuture<List<Manifest>> underWay;

    DiskLook(PoolFile file, int self, PoolKeys keys) {
        this.file = file;
        this.self = self;
        this.keys = keys;
    }

    /** By host index, null for a host that cannot be read; empty when the disk does not answer in time. */
    List<Manifest> manifests() {
        CompletableFuture<List<Manifest>> found = look();
        try {
            return found.get(LIMIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    /** Returns the read under way, or starts one. Requests that come at the same time share a read. */
    private synchronized CompletableFuture<List<Manifest>> look() {
        if (underWay == null || underWay.isDone()) {
            CompletableFuture<List<Manifest>> next = new CompletableFuture<>();
            underWay = next;
            Thread thread = new Thread(
                    () -> {
                        try {
                            next.complete(read());
                        } catch (IOException | RuntimeException e) {
                            next.completeExceptionally(e);
                        }
                    },
                    "disk-look");
            thread.setDaemon(true);
            thread.start();
        }
        return underWay;
    }

    /** Throws {@link LivesetException} too, when the disk is not there. */
    private List<Manifest> read() throws IOException {
        PoolConfig pool = file.pool();
        List<Manifest> manifests = new ArrayList<>();
        try (StatefileVdi vdi = StatefileDisk.open(file.statefile());
                StatefileStore store = new StatefileStore(new PoolCodec(pool, self, keys), 0, vdi)) {
            for (int host = 0; host < pool.hostCount(); host++) {
                RegionContent content = store.readRegion(host, RegionKind.MANIFEST);
                manifests.add(content.status().isValid() ? (Manifest) content.content() : null);
            }
        }
        return manifests;
    }
}
