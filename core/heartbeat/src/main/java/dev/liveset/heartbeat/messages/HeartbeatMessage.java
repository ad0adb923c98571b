package dev.liveset.heartbeat.messages;

import dev.liveset.HostSet;

/**
 * The decoded contents of one heartbeat packet; see <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>. Instances
 * are reused: the agent fills one before sending, and the codec fills one on receipt. Copy any value that you need to
 * keep.
 */
public final class HeartbeatMessage {
    /** The maximum length of {@link #errString}, in bytes. */
    public static final int ERR_STRING_BYTES = 100;

    /** The sender's host index. */
    public int hostIndex;
    /** The unsigned 32-bit sequence number that xhad uses. */
    public int sequence;

    public long currentLiveset;
    public long proposedLiveset;
    public long hbdomain;
    public long sfdomain;
    /** For each host, the milliseconds since the sender last received its heartbeat, or -1 for never. */
    public final int[] sinceHeartbeatMillis = new int[HostSet.MAX_HOSTS];
    /** For each host, the milliseconds since the sender last saw its section change, or -1 for never. */
    public final int[] sinceStatefileMillis = new int[HostSet.MAX_HOSTS];
    /**
     * For each host, the {@link #echo} of the latest packet that the sender accepted from it, or 0 if there is none.
     */
    public final int[] heardEcho = new int[HostSet.MAX_HOSTS];
    /** The milliseconds since the first attempt to restart the management agent, or -1 if no restart is in progress. */
    public int sinceAgentRestartMillis = -1;
    /** The number of the sender's {@link dev.liveset.internal.Phase}. */
    public int phase;
    /** The sender's last health check error, in at most 100 ASCII characters; empty if it is healthy. */
    public String errString = "";

    public boolean sfAccess;
    public boolean sfCorrupted;
    public boolean sfAccelerate;
    public boolean fenceRequest;
    public boolean sr2;
    public boolean joining;
    /** Whether the sender is losing packets from a member and asks all members to send heartbeats more often. */
    public boolean wantsMore;
    /** Whether the sender's process has just taken over in a planned restart, which explains the silence before. */
    public boolean handedOver;
    /** Whether this incarnation of the sender has left, and will never act as a member again. */
    public boolean goodbye;
    /** Whether the packet had a valid Liveset trailer. If not, the echoes and all fields below are 0. */
    public boolean trailer;
    /** The sender's incarnation. Each new start of a host has a higher one. */
    public long incarnation;
    /** The packet's sequence number within the incarnation, starting at 1. */
    public long longSequence;
    /**
     * The sequence number of the sender's latest durable region write. A host that is waiting for that write learns of
     * it here without waiting for the sender's section.
     */
    public long regionSequence;
    /**
     * The age of the sender's latest complete list of its VMs, in milliseconds and at least 1. It is measured from the
     * start of the latest listing that the manifest on disk fully includes. A host that has lost track of a VM uses it
     * to decide whether the sender would have found that VM. It is -1 if there is no list yet, and 0 if unknown, as in
     * packets from the first release.
     */
    public int vmsListedMillis;
    /** The {@link dev.liveset.internal.ConfigDigest#inBeats hash} of the sender's configuration, or 0 if unknown. */
    public int configDigest;
    /** A number that is very likely unique to the sender's machine, or 0 if unknown. */
    public int machine;
    /**
     * If the sender is fencing itself, the maximum milliseconds that it can keep running after sending this packet;
     * otherwise 0.
     */
    public int livesAtMostMillis;

    /** Whether the reset that the sender announces is done by a watchdog that stops every VM. */
    public boolean endsEveryVm;

    /**
     * Returns the value by which a receiver acknowledges a packet to its sender. The sender knows when it sent that
     * packet, so the echo gives an exact time, whereas an age reported by a peer would be off by the network delay.
     * Incarnations are spread over the number space, so an echo from an earlier incarnation does not match a recent
     * packet.
     */
    public static int echo(long incarnation, long longSequence) {
        return (int) (incarnation * 0x9E37_79B9_7F4A_7C15L >>> 32) + (int) longSequence;
    }
}
