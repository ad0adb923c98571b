package dev.liveset.runtime.net;

import dev.liveset.HostSet;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Finds the hosts that are heard on one network but not on another. The agent's thread records the datagrams, and any
 * thread may ask.
 */
public final class NetworkWatch {
    private static final long NEVER = Long.MIN_VALUE;

    private final int networks;
    private final int hosts;
    private final long timeoutNanos;
    /** When each host was last heard on any network. */
    private final AtomicLongArray heardNanos;
    /** By network and then by host: the last datagram on that network, or the host's return after a total silence. */
    private final AtomicLongArray heardOnNanos;

    public NetworkWatch(int networks, int hosts, long timeoutNanos) {
        this.networks = networks;
        this.hosts = hosts;
        this.timeoutNanos = timeoutNanos;
        heardNanos = new AtomicLongArray(hosts);
        heardOnNanos = new AtomicLongArray(networks * hosts);
        for (int host = 0; host < hosts; host++) {
            heardNanos.set(host, NEVER);
        }
    }

    public void onHeard(int network, int host, long nowNanos) {
        boolean isBack = !isHeard(host, nowNanos);
        for (int each = 0; each < networks; each++) {
            if (each == network || isBack) {
                heardOnNanos.setRelease(each * hosts + host, nowNanos);
            }
        }
        heardNanos.setRelease(host, nowNanos);
    }

    private boolean isHeard(int host, long nowNanos) {
        long heard = heardNanos.get(host);
        return heard != NEVER && nowNanos - heard <= timeoutNanos;
    }

    /** Returns the hosts that have been heard only on other networks for longer than the timeout. */
    public long silentOn(int network, long nowNanos) {
        long silent = HostSet.EMPTY;
        for (int host = 0; host < hosts; host++) {
            if (isHeard(host, nowNanos)
                    && heardNanos.get(host) - heardOnNanos.get(network * hosts + host) > timeoutNanos) {
                silent = HostSet.with(silent, host);
            }
        }
        return silent;
    }
}
