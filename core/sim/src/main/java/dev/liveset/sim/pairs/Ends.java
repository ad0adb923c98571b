package dev.liveset.sim.pairs;

import dev.liveset.Timings;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** When hosts, and the pool as a whole, really stopped. */
final class Ends {
    private static final long SLACK_NANOS = 10 * Pace.SECOND;

    /** @param isLast whether no other host was online */
    private record End(SimHost host, long nanos, boolean isLast) {}

    private final SimPool pool;
    private final long errorNanos;
    private final List<End> ends = new ArrayList<>();

    Ends(SimPool pool, Timings timings) {
        this.pool = pool;
        // A host's last sign of life can precede its reset by this much.
        errorNanos = timings.watchdogTimeoutNanos() + SLACK_NANOS;
    }

    void add(SimHost host) {
        ends.add(new End(
                host, pool.queue().now(), pool.hosts().stream().noneMatch(other -> other != host && other.isOnline())));
    }

    long count(SimHost host) {
        return ends.stream().filter(end -> end.host == host).count();
    }

    boolean hasEnded(SimHost host, Duration ago) {
        return ends.stream().anyMatch(end -> end.host == host && isAt(end, ago));
    }

    boolean hasPoolEnded(Duration ago) {
        return ends.stream().anyMatch(end -> end.isLast && isAt(end, ago));
    }

    private boolean isAt(End end, Duration ago) {
        return Math.abs(pool.queue().now() - ago.toNanos() - end.nanos) <= errorNanos;
    }
}
