package dev.liveset.daemon.control;

import dev.liveset.LivesetException;
import dev.liveset.daemon.support.Backoff;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.member.HostView;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolView;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** The pool as the command line asks about it: through a {@link PoolClient} of the local daemon, like any application. */
public record LocalPool(Path stateDirectory) {
    /** What the journal names as the origin of an operator's commands. */
    public static final String ORIGIN = "the command line";

    private static final long FIRST_READ_NANOS = 5_000_000_000L;

    /** The caller closes the client. */
    public PoolClient connect() {
        return PoolClient.connect(stateDirectory).as(ORIGIN);
    }

    /** Makes one call, and waits for it. Throws its {@link LivesetException}. */
    public <T> T call(Function<Pool, CompletableFuture<T>> call) {
        try (PoolClient pool = connect()) {
            return call.apply(pool).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof LivesetException failure ? failure : e;
        }
    }

    /** Returns the view of a host that is online. Throws {@link LivesetException} with the reason if it is not. */
    public PoolView onlineView() throws InterruptedException {
        // Only the daemon knows why it is offline, and it waits while its agent is replaced.
        Reply online = ControlClient.ask(stateDirectory, List.of("host", "name"));
        if (online.code() != 0) {
            throw new LivesetException(LivesetException.Code.INVALID_LOCALHOST_STATE, online.text());
        }
        PoolView view = call(Pool::view);
        long begun = System.nanoTime();
        Backoff backoff = new Backoff();
        while (mayLackVms(view) && System.nanoTime() - begun < FIRST_READ_NANOS) {
            backoff.pause();
            view = call(Pool::view);
        }
        if (!view.isOnline()) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_LOCALHOST_STATE,
                    PlainText.of(view.whyStale().orElse("This host is not online.")));
        }
        return view;
    }

    /** A new process is online a moment before it has read the pool's VMs and settings. */
    public static boolean mayLackVms(PoolView view) {
        return view.isStale() && view.vms().isEmpty();
    }

    /** Returns the host that has taken the view. */
    public static HostView here(PoolView view) {
        return view.host(view.observer()).orElseThrow();
    }

    /** Returns the other hosts, in the order of the pool. */
    public static List<HostView> others(PoolView view) {
        return view.hosts().stream()
                .filter(host -> !host.id().equals(view.observer()))
                .toList();
    }
}
