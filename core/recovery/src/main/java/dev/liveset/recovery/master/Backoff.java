package dev.liveset.recovery.master;

import dev.liveset.HostSet;

/** The hosts that have been tried for a VM in the current round. The pause after a round doubles each time. */
final class Backoff {
    private static final int MOST_DOUBLINGS = 12;

    private final String name;
    private final long firstPauseNanos;
    private final long longestPauseNanos;
    private long hosts;
    private int doublings;
    private long lastNanos;

    /** @param name identifies this part of a {@link FailureRecord} on the statefile */
    Backoff(String name, long firstPauseSeconds, long longestPauseSeconds) {
        this.name = name;
        firstPauseNanos = firstPauseSeconds * 1_000_000_000L;
        longestPauseNanos = longestPauseSeconds * 1_000_000_000L;
    }

    void add(int host, long nowNanos) {
        hosts = HostSet.with(hosts, host);
        lastNanos = nowNanos;
    }

    long hosts() {
        return hosts;
    }

    /** Returns the hosts while the pause lasts, and none afterwards. */
    long barred(long nowNanos) {
        return nowNanos - pauseEndsNanos() < 0 ? hosts : HostSet.EMPTY;
    }

    long pauseEndsNanos() {
        return lastNanos + Math.min(longestPauseNanos, firstPauseNanos << doublings);
    }

    /** Begins the next round if the pause is over. */
    void renew(long nowNanos) {
        if (hosts != barred(nowNanos)) {
            hosts = HostSet.EMPTY;
            doublings = Math.min(MOST_DOUBLINGS, doublings + 1);
        }
    }

    void remove(long others) {
        hosts &= ~others;
    }

    void clear() {
        hosts = HostSet.EMPTY;
        doublings = 0;
    }

    boolean isEmpty() {
        return hosts == HostSet.EMPTY && doublings == 0;
    }

    String format() {
        return name + ":" + Long.toHexString(hosts) + ":" + doublings;
    }

    /** Ignores an entry of another name or form. Hosts share no clock, so the pause begins again. */
    void restore(String entry, long nowNanos) {
        if (entry.matches(name + ":[0-9a-f]{1,16}:[0-9]{1,2}")) {
            String[] fields = entry.split(":", -1);
            hosts = Long.parseUnsignedLong(fields[1], 16);
            doublings = Math.min(MOST_DOUBLINGS, Integer.parseInt(fields[2]));
            lastNanos = nowNanos;
        }
    }
}
