package dev.liveset.io.libvirt;

import dev.liveset.member.Pool;
import dev.liveset.member.PoolView;
import dev.liveset.member.ViewWatch;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Takes a view that can be relied on. A host that has just joined has not read the pool's VMs yet, and a busy one may be
 * slow to answer, so the stale view of a host that is online is worth a wait.
 */
final class FreshView {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private FreshView() {}

    static PoolView of(Pool pool) throws IOException {
        PoolView view;
        try {
            view = pool.view().join();
        } catch (CompletionException e) {
            throw new IOException("this host is not online", e.getCause());
        }
        if (!view.isOnline()) {
            throw new IOException("this host is not online");
        }
        return view.isStale() ? awaitFresh(pool, view.whyStale().orElseThrow()) : view;
    }

    private static PoolView awaitFresh(Pool pool, String whyStale) throws IOException {
        try (ViewWatch watch = pool.watch(PATIENCE, (before, after) -> {})) {
            return watch.synced().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("this host has no current view of the pool. " + whyStale.replaceFirst("\\.$", ""), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
