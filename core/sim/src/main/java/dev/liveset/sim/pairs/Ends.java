package dev.liveset.sim.pairs;

import dev.liveset.Timings;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** When hosts, and the pool as a whole, really stopped. */
final class Ends {
    private static final long SLACK_NANOS = 10 * Pace.SECOND;

    /**
     * @param writtenNanos the last heartbeat on the statefile of a host that hung or was alone, and so may have left no
     *     later sign of life; otherwise its end
     * @param isLast whether no other host was online
     */
    private record End(SimHost host, long nanos, long writtenNanos, boolean isLast) {}

    private final SimPool pool;
    private final long errorNanos;
    private final long begunNanos;
    private final List<End> ends = new ArrayList<>();
    private final Map<SimHost, Long> written = new HashMap<>();
    private final Set<SimHost> hung = new HashSet<>();

    Ends(SimPool pool, Timings timings) {
        this.pool = pool;
        begunNanos = pool.queue().now();
        // A host's last sign of life can precede its reset by this much.
        errorNanos = timings.watchdogTimeoutNanos() + SLACK_NANOS;
    }

    void onSectionWritten(SimHost host) {
        written.put(host, pool.queue().now());
        hung.remove(host);
        pool.hosts().stream().filter(SimHost::standsStill).forEach(hung::add);
    }

    void add(SimHost host) {
        long nowNanos = pool.queue().now();
        boolean isLast = pool.hosts().stream().noneMatch(other -> other != host && other.isOnline());
        boolean isUnheard = hung.remove(host) || isLast;
        ends.add(new End(host, nowNanos, isUnheard ? written.getOrDefault(host, begunNanos) : nowNanos, isLast));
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
        long nanos = pool.queue().now() - ago.toNanos();
        return Math.abs(nanos - end.nanos) <= errorNanos
                || nanos <= end.nanos && nanos >= end.writtenNanos - SLACK_NANOS;
    }
}
