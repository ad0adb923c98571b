package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;

/**
 * Decides when heartbeats are sent. The normal interval is t1. A change that peers are waiting for triggers a burst of
 * three, 100 ms apart. While packets are being lost, the interval is T1/40 (PROTOCOL.md §2, <i>Lost packets</i>).
 */
final class HeartbeatSchedule {
    private static final long BURST_NANOS = 100_000_000L;
    private static final int BURST_BEATS = 3;
    /**
     * Heartbeats per T1 while packets are being lost. At 60% loss, the chance of losing all of them is about 1 in 10^9.
     */
    private static final int BEATS_AGAINST_LOSS = 40;

    private final long intervalNanos;
    private final long lossyIntervalNanos;
    private final Effect.SendHeartbeat send = new Effect.SendHeartbeat();
    private long regularNanos = Long.MIN_VALUE / 4;
    private long burstNanos;
    private int burstsSeen;
    private int burstLeft;

    HeartbeatSchedule(PoolConfig pool, long allHosts, int self) {
        intervalNanos = pool.paceNanos(Timings::heartbeatIntervalNanos);
        lossyIntervalNanos =
                Math.min(intervalNanos, pool.paceNanos(Timings::heartbeatTimeoutNanos) / BEATS_AGAINST_LOSS);
        send.destinations = HostSet.without(allHosts, self);
    }

    /** Whether a heartbeat would be due if packets were being lost. */
    boolean dueAgainstLoss(long nowNanos) {
        return nowNanos - regularNanos >= lossyIntervalNanos;
    }

    /**
     * Whether a heartbeat is due.
     *
     * @param bursts a counter; every change starts a burst
     * @param lossy whether packets are being lost
     */
    boolean due(long nowNanos, int bursts, boolean lossy) {
        if (bursts != burstsSeen) {
            burstsSeen = bursts;
            burstLeft = BURST_BEATS;
            burstNanos = nowNanos;
        }
        boolean burst = burstLeft > 0 && nowNanos >= burstNanos;
        if (burst) {
            burstLeft--;
            burstNanos = nowNanos + BURST_NANOS;
        }
        boolean regular = nowNanos - regularNanos >= (lossy ? lossyIntervalNanos : intervalNanos);
        if (regular) {
            regularNanos = nowNanos;
        }
        return burst || regular;
    }

    /** Returns when the last regular heartbeat was sent. */
    long regularNanos() {
        return regularNanos;
    }

    /** Returns the heartbeat to fill in. The same object is reused every time. */
    Effect.SendHeartbeat send() {
        return send;
    }
}
