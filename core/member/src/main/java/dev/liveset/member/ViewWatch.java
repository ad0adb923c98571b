package dev.liveset.member;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * The view of a pool, kept up to date; see {@link Pool#watch}. Thread-safe. Only Liveset implements this interface, and
 * later releases may add methods.
 */
@NullMarked
public interface ViewWatch extends AutoCloseable {
    /**
     * Returns the newest view that was not stale when it was taken, or empty before the first. It stays while no newer
     * one can be had, and its {@link PoolView#time} then shows its age.
     */
    Optional<PoolView> latest();

    /** Returns a future that completes when the listener has handled its first view. It fails if the watch ends first. */
    CompletableFuture<PoolView> synced();

    /**
     * Returns why the last attempt has failed: no host answered, the view was stale, or the listener threw. It also reports
     * that the member or client has ended, and the watch with it.
     */
    Optional<String> problem();

    /** Ends the watch. A view that is being delivered may still reach the listener. */
    @Override
    void close();
}
