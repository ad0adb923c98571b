package dev.liveset.observer;

import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Asks a pool about its hosts from the outside, for example from a management server. An observer has no vote and no
 * watchdog, and writes nothing. Every call asks the members again, so an answer is never older than the call.
 *
 * <p>Open one with {@code UdpPoolObserver.open}. Thread-safe. See
 * <a href="{@docRoot}/manual/OBSERVING.html">OBSERVING</a>.
 */
@NullMarked
public interface PoolObserver extends AutoCloseable {
    /**
     * Returns the fate of the host's newest incarnation. Blocks until a member has answered, or for the observer's
     * timeout at most. The fate is {@link Fate.Kind#UNKNOWN} if no member answers, or if the thread is interrupted.
     *
     * <p>A fenced host may reboot and rejoin at any time. To decide about a VM, ask about the incarnation in which the
     * VM was started.
     */
    Fate fate(UUID host);

    /**
     * Like {@link #fate(UUID)}, but for one incarnation. A fenced incarnation stays fenced after the host has rejoined.
     *
     * @throws IllegalArgumentException if the incarnation is not positive
     */
    Fate fate(UUID host, long incarnation);

    /**
     * Returns a future that completes when the incarnation is provably fenced. The observer keeps asking until then,
     * however long the pool is unreachable. An incarnation that leaves cleanly is never fenced, so cancel the future
     * when you no longer need it. Closing the observer cancels it too.
     *
     * <p>All observers share a few threads for callbacks. Run a callback that takes long on an executor of your own.
     *
     * @throws IllegalArgumentException if the incarnation is not positive
     * @throws IllegalStateException if 1024 futures of this observer are already waiting
     */
    CompletableFuture<Fate> whenFenced(UUID host, long incarnation);

    /**
     * Returns the ids and names of the pool's hosts, whether alive or not. Blocks like {@link #fate(UUID)}. The map is
     * empty if no member answers.
     */
    Map<UUID, String> hosts();

    /** Stops asking. From then on, every fate is unknown. */
    @Override
    void close();
}
