package dev.liveset.recovery.table;

import dev.liveset.HostSet;

/**
 * The newest statefile content that one host has seen. It is kept across restarts and reboots, because a statefile that
 * was restored from a snapshot would otherwise look valid. The recovery updates it, and the host saves a {@link #copy}
 * whenever its {@link #version} changes. Not thread-safe.
 */
public final class HighWaterMark {
    private final long[] incarnations = new long[HostSet.MAX_HOSTS];
    private final long[] sequences = new long[HostSet.MAX_HOSTS];
    private Manifest manifest;
    private PoolTable table = PoolTable.EMPTY;
    private long version;

    /** Returns the incarnation that wrote the newest known manifest of another host, or 0 if none is known. */
    public long incarnation(int host) {
        return incarnations[host];
    }

    /** Returns the sequence number of the newest known manifest of another host. */
    public long sequence(int host) {
        return sequences[host];
    }

    /** Returns this host's last durable manifest, a blank one that only keeps a promise, or null. */
    public Manifest manifest() {
        return manifest;
    }

    /** Returns the pool table that this host last followed. */
    public PoolTable table() {
        return table;
    }

    /** Returns a counter that increases whenever the content changes. */
    public long version() {
        return version;
    }

    /** Returns whether the given manifest of the host is newer than the newest known one. */
    public boolean isBefore(int host, long incarnation, long sequence) {
        return incarnations[host] < incarnation || incarnations[host] == incarnation && sequences[host] < sequence;
    }

    public void note(int host, long incarnation, long sequence) {
        if (incarnations[host] != incarnation || sequences[host] != sequence) {
            incarnations[host] = incarnation;
            sequences[host] = sequence;
            version++;
        }
    }

    public void note(Manifest own) {
        manifest = own;
        version++;
    }

    public void note(PoolTable followed) {
        table = followed;
        version++;
    }

    /** Resets the mark to empty. */
    public void clear() {
        for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
            note(host, 0, 0);
        }
        manifest = null;
        note(PoolTable.EMPTY);
    }

    public HighWaterMark copy() {
        HighWaterMark copy = new HighWaterMark();
        System.arraycopy(incarnations, 0, copy.incarnations, 0, incarnations.length);
        System.arraycopy(sequences, 0, copy.sequences, 0, sequences.length);
        copy.manifest = manifest;
        copy.table = table;
        return copy;
    }
}
