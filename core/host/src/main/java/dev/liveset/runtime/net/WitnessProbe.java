package dev.liveset.runtime.net;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;

/**
 * Tests whether an address is reachable. It connects from this host's heartbeat addresses, so that a different network
 * cannot mask their failure. Both an accepted and a refused connection count as reachable.
 */
public final class WitnessProbe {
    /** A name server may be slow, which must not delay the report that the witness is lost. */
    private static final int MISSES_TO_RESOLVE = 2;

    private final List<InetAddress> from;
    private final int timeoutMillis;
    private InetSocketAddress witness;
    private int misses;

    /**
     * @param timeoutMillis the total timeout for all of this host's addresses
     */
    public WitnessProbe(InetSocketAddress witness, List<InetAddress> from, int timeoutMillis) {
        this.witness = witness;
        this.from = from;
        this.timeoutMillis = Math.max(1, timeoutMillis / Math.max(1, from.size()));
    }

    /**
     * Returns whether the witness is reachable from any of this host's addresses. Blocks for at most the timeout, unless
     * the witness is lost already: its name is then resolved again.
     */
    public boolean reached() {
        if (misses >= MISSES_TO_RESOLVE) {
            InetSocketAddress resolved = new InetSocketAddress(witness.getHostString(), witness.getPort());
            witness = resolved.isUnresolved() ? witness : resolved;
        }
        boolean reached = from.stream().anyMatch(this::reachedFrom);
        misses = reached ? 0 : Math.min(MISSES_TO_RESOLVE, misses + 1);
        return reached;
    }

    private boolean reachedFrom(InetAddress own) {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(own, 0));
            socket.connect(witness, timeoutMillis);
            return true;
        } catch (ConnectException e) {
            return true; // refused; the kernel's timeout also throws this, but ours expires first
        } catch (IOException e) {
            return false;
        }
    }
}
