package dev.liveset.observer.protocol;

import dev.liveset.observer.Fate;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Keeps a member that lags behind from presenting an earlier incarnation as a host's newest. An incarnation is
 * forgotten if no member has named it for a while, because the numbers start again if a pool is set up from scratch.
 */
final class NewestIncarnations {
    private static final long KEPT_NANOS = 300_000_000_000L;

    private static final class Seen {
        final long incarnation;
        final long atNanos;

        Seen(long incarnation, long atNanos) {
            this.incarnation = incarnation;
            this.atNanos = atNanos;
        }
    }

    private final Map<UUID, Seen> hosts = new HashMap<>();

    /** Returns the fate, or an unknown one in its place if a later incarnation has already been reported. */
    Fate check(long nowNanos, Fate fate) {
        if (fate.kind() == Fate.Kind.UNKNOWN) {
            return fate;
        }
        hosts.values().removeIf(seen -> nowNanos - seen.atNanos > KEPT_NANOS);
        Seen seen = hosts.get(fate.host());
        if (seen != null && seen.incarnation > fate.incarnation()) {
            return new Fate(
                    fate.host(),
                    seen.incarnation,
                    Fate.Kind.UNKNOWN,
                    "It is unknown whether the host is fenced, because the pool's answer is about an earlier run of that host, incarnation "
                            + fate.incarnation() + ".");
        }
        hosts.put(fate.host(), new Seen(fate.incarnation(), nowNanos));
        return fate;
    }
}
