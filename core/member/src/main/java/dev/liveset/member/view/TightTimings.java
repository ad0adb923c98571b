package dev.liveset.member.view;

import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.internal.DelayLimit;
import dev.liveset.internal.PoolSteps;
import dev.liveset.member.Problem;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds that this host's delays keep coming near a limit of the timings. Three close calls within an hour raise the
 * problem, and an hour without one ends it. It outlasts the host's agents, but not a change of the limit. Thread-safe.
 */
final class TightTimings {
    private static final int CLOSE_CALLS = 3;
    private static final long MEMORY_NANOS = TimeUnit.HOURS.toNanos(1);

    /** The delays of one slow moment are one close call. */
    private static final long MOMENT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A delay of more than this multiple of its limit is an outage, which has a problem of its own. */
    private static final int OUTAGE_FACTOR = 2;

    private record CloseCall(long beganNanos, long delayNanos) {}

    /** The last hour's close calls for one limit. */
    private static final class History {
        private final DelayLimit kind;
        private final long limitNanos;
        private final Deque<CloseCall> calls = new ArrayDeque<>();
        private boolean isTight;

        History(DelayLimit kind, Timings timings) {
            this.kind = kind;
            limitNanos = kind.nanos(timings);
        }

        void update(long nowNanos, long delayNanos) {
            calls.removeIf(call -> nowNanos - call.beganNanos > MEMORY_NANOS);
            if (DelayLimit.isNear(delayNanos, limitNanos) && delayNanos <= OUTAGE_FACTOR * limitNanos) {
                add(nowNanos, delayNanos);
            }
            isTight = calls.size() >= (isTight ? 1 : CLOSE_CALLS);
        }

        private void add(long nowNanos, long delayNanos) {
            CloseCall last = calls.peekLast();
            if (last == null || nowNanos - last.beganNanos >= MOMENT_NANOS) {
                calls.add(new CloseCall(nowNanos, delayNanos));
            } else if (delayNanos > last.delayNanos) {
                calls.removeLast();
                calls.add(new CloseCall(last.beganNanos, delayNanos));
            }
        }

        long longestNanos() {
            return calls.stream().mapToLong(CloseCall::delayNanos).max().orElse(0);
        }

        boolean isEasedBy(Timings slower) {
            long nanos = kind.nanos(slower);
            return nanos > limitNanos && nanos >= longestNanos();
        }

        String sentence() {
            String what = switch (kind) {
                case PAUSE -> "its process has paused";
                case NETWORK -> "the network has lost a peer's heartbeats to it";
                case STORAGE -> "the statefile has not answered it";
            };
            return String.format(
                    Locale.ROOT,
                    "In the last hour, %s for up to %.1f s, and the limit is %.1f s.",
                    what,
                    longestNanos() / 1e9,
                    limitNanos / 1e9);
        }

        String suspect() {
            return switch (kind) {
                case PAUSE -> "the host's load";
                case NETWORK -> "the network";
                case STORAGE -> "the storage";
            };
        }
    }

    private List<History> histories = List.of();

    /** The timings for which the limits were computed. Null before the first call. */
    private Timings timings;

    /**
     * Takes the longest delays since the last call, and returns the problem if it exists and a slower preset would help.
     *
     * @param delayNanos may lack any kind
     */
    synchronized Optional<Problem> update(long nowNanos, PoolConfig pool, int self, Map<DelayLimit, Long> delayNanos) {
        follow(pool.timings());
        histories.forEach(history -> history.update(nowNanos, delayNanos.getOrDefault(history.kind, 0L)));
        List<History> tight =
                histories.stream().filter(history -> history.isTight).toList();
        if (tight.isEmpty()) {
            return Optional.empty();
        }
        String message = "The timings are tight for " + pool.host(self).name() + ". "
                + tight.stream().map(History::sentence).collect(Collectors.joining(" "));
        Optional<String> advice = SlowerTimings.advice(
                "Check " + tight.stream().map(History::suspect).collect(Collectors.joining(" and ")),
                pool,
                slower -> tight.stream().allMatch(history -> history.isEasedBy(slower)));
        return advice.map(
                text -> Finding.of(Problem.Code.TIMINGS_TIGHT, message, text).about(pool.host(self)));
    }

    private void follow(Timings current) {
        if (timings == null || !PoolSteps.isSame(timings, current)) {
            timings = current;
            histories = Stream.of(DelayLimit.values())
                    .map(kind -> new History(kind, current))
                    .toList();
        }
    }
}
