package dev.liveset.member.support;

import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/** The time and threads for the followers of a pool: a member's world, which may be simulated, or a client's own. */
public interface Background {
    /** Every pool's journal is one, so that work on any {@code Pool} can find its time. */
    interface Source {
        Background background();
    }

    long nanoTime();

    /** Runs the task after the delay, or earlier if this ends meanwhile. A task that blocks delays no other. */
    void schedule(long delayNanos, Runnable task);

    /** Returns whether the member has ended, or the client was closed. */
    boolean hasEnded();

    Logger log();

    /** Reports what the application's code has thrown. */
    default void onThrown(String what, Throwable thrown) {
        log().warn("{}.", what, thrown);
    }

    /** See {@link MemberWorld#forApplication}. */
    default <T> CompletableFuture<T> forApplication(CompletableFuture<T> future) {
        return future;
    }
}
