package dev.liveset.heartbeat.messages;

import dev.liveset.HostSet;

/**
 * Filters out duplicate and reordered heartbeats; see <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>. A packet
 * with a Liveset trailer is new if it has a later incarnation, or the same incarnation and a higher sequence number.
 *
 * <p>Packets from xhad have no trailer, so their 32-bit sequence number is used instead. It is forgotten after a
 * heartbeat timeout without an accepted packet. If a host's packets normally have a trailer, one without a trailer is
 * treated as forged until no packet with a trailer has been accepted for a heartbeat timeout.
 */
public final class PacketGate {
    private final long[] incarnation = new long[HostSet.MAX_HOSTS];
    private final long[] longSequence = new long[HostSet.MAX_HOSTS];
    private final int[] sequence = new int[HostSet.MAX_HOSTS];
    private final long[] acceptedNanos = new long[HostSet.MAX_HOSTS];
    private final long forgetNanos;
    /** The hosts whose last accepted packet had a trailer, with or without an HMAC. */
    private long signed;

    private long refused;

    /** Creates a filter for the given heartbeat timeout (T1). */
    public PacketGate(long forgetNanos) {
        this.forgetNanos = forgetNanos;
    }

    /**
     * Returns true, and remembers the packet, if it is the newest from its sender. Returns false if it is late or a
     * duplicate.
     */
    public boolean accept(long nowNanos, HeartbeatMessage message) {
        int host = message.hostIndex;
        boolean newer;
        if (message.trailer) {
            newer = message.incarnation > incarnation[host]
                    || (message.incarnation == incarnation[host] && message.longSequence > longSequence[host]);
        } else {
            boolean forgotten = nowNanos - acceptedNanos[host] >= forgetNanos;
            newer = forgotten || !HostSet.contains(signed, host) && newerBy32Bits(message.sequence, sequence[host]);
        }
        if (newer) {
            if (message.trailer) {
                incarnation[host] = message.incarnation;
                longSequence[host] = message.longSequence;
            }
            signed = message.trailer ? HostSet.with(signed, host) : HostSet.without(signed, host);
            sequence[host] = message.sequence;
            acceptedNanos[host] = nowNanos;
        } else {
            refused++;
        }
        return newer;
    }

    /** Returns the number of packets that were rejected because they were not the newest from their sender. */
    public long refused() {
        return refused;
    }

    private static boolean newerBy32Bits(int received, int stored) {
        long from = Integer.toUnsignedLong(received);
        long old = Integer.toUnsignedLong(stored);
        return from > old || old - from > (1L << 31);
    }
}
