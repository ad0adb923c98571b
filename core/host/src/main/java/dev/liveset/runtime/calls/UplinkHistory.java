package dev.liveset.runtime.calls;

import dev.liveset.recovery.moves.UplinkNote.State;
import java.util.Optional;

/** What one uplink of this host has done lately. It hides a short drop, and joins the drops of a flapping link. */
final class UplinkHistory {
    /** A card renegotiates its link faster than this. */
    private static final long BLIP_NANOS = 5_000_000_000L;

    private static final long STEADY_NANOS = 60_000_000_000L;

    private final long watchedNanos;

    /** The first and the last time that it was down, in a series without a steady minute. Null outside of a series. */
    private Long firstDownNanos;

    private long lastDownNanos;

    /** @param known the uplink's state when this host begins to watch it */
    UplinkHistory(State known, long nowNanos) {
        watchedNanos = nowNanos;
        if (known != State.UP) {
            lastDownNanos = known == State.DOWN ? nowNanos : nowNanos - BLIP_NANOS;
            firstDownNanos = lastDownNanos - BLIP_NANOS;
        }
    }

    void onDown(long nowNanos) {
        if (!isInSeries(nowNanos)) {
            firstDownNanos = nowNanos;
        }
        lastDownNanos = nowNanos;
    }

    /** Returns empty if the uplink works, but has not been watched for a minute. */
    Optional<State> state(long nowNanos) {
        if (isInSeries(nowNanos) && lastDownNanos - firstDownNanos >= BLIP_NANOS) {
            return Optional.of(nowNanos - lastDownNanos < BLIP_NANOS ? State.DOWN : State.UNSTEADY);
        }
        return nowNanos - watchedNanos >= STEADY_NANOS ? Optional.of(State.UP) : Optional.empty();
    }

    private boolean isInSeries(long nowNanos) {
        return firstDownNanos != null && nowNanos - lastDownNanos < STEADY_NANOS;
    }
}
