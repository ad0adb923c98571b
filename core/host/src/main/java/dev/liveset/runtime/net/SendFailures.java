package dev.liveset.runtime.net;

import dev.liveset.PoolConfig;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Reports each distinct reason why heartbeats cannot be sent, once. The agent's thread only records the failure, which
 * costs nothing while sending works. A separate thread calls the listener, which may block.
 */
public final class SendFailures implements AutoCloseable {
    private static final long INTERVAL_MILLIS = 500;
    /** A single heartbeat can fail briefly, for example when a buffer is full. */
    private static final int REPEATED = 3;
    /** After this many checks without a failure, the next failure is reported again. */
    private static final int OVER = 20;

    private final PoolConfig pool;
    private final int self;
    private final Consumer<String> listener;
    private final Thread thread;
    private volatile boolean closed;

    /** By network and then by host: how many heartbeats in a row could not be sent. Only the agent's thread uses this. */
    private final int[] failures;

    private final AtomicReferenceArray<String> causes;

    /** The reasons reported for each path since it last worked. */
    private final List<Set<String>> told = new ArrayList<>();

    private final int[] well;

    public SendFailures(PoolConfig pool, int self, Consumer<String> listener) {
        this.pool = pool;
        this.self = self;
        this.listener = listener;
        int paths = pool.hostCount() * pool.host(self).addresses().size();
        failures = new int[paths];
        causes = new AtomicReferenceArray<>(paths);
        for (int path = 0; path < paths; path++) {
            told.add(new HashSet<>());
        }
        well = new int[paths];
        thread = DaemonThreads.start("liveset-send-" + pool.host(self).name(), this::watch);
    }

    public void sent(int network, int host) {
        int path = network * pool.hostCount() + host;
        if (failures[path] != 0) {
            failures[path] = 0;
            causes.set(path, null);
        }
    }

    public void failed(int network, int host, IOException trouble) {
        int path = network * pool.hostCount() + host;
        if (++failures[path] >= REPEATED) {
            failures[path] = REPEATED;
            causes.set(path, String.valueOf(trouble.getMessage()));
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    private void watch() {
        while (!closed) {
            try {
                Thread.sleep(INTERVAL_MILLIS);
                look();
            } catch (InterruptedException e) {
                // Either the channel was closed, which the loop detects, or the interrupt can be ignored.
            } catch (RuntimeException e) {
                LoggerFactory.getLogger("dev.liveset").error("The listener for heartbeat errors has failed.", e);
            }
        }
    }

    /** Reports new failures. Hosts on one network that fail for the same reason share one report. */
    synchronized void look() {
        int hosts = pool.hostCount();
        for (int network = 0; network < told.size() / hosts; network++) {
            Map<String, StringBuilder> news = new LinkedHashMap<>();
            for (int host = 0; host < hosts; host++) {
                int path = network * hosts + host;
                String cause = causes.get(path);
                well[path] = cause == null ? well[path] + 1 : 0;
                if (cause != null && told.get(path).add(cause)) {
                    InetSocketAddress address = pool.host(host).addresses().get(network);
                    StringBuilder names = news.computeIfAbsent(cause, any -> new StringBuilder());
                    names.append(names.isEmpty() ? "" : ", ")
                            .append(pool.host(host).name())
                            .append(" (")
                            .append(address.getAddress().getHostAddress())
                            .append(')');
                } else if (well[path] >= OVER) {
                    told.get(path).clear();
                }
            }
            InetSocketAddress own = pool.host(self).addresses().get(network);
            news.forEach((cause, names) ->
                    listener.accept("Heartbeats from " + own.getAddress().getHostAddress() + " to " + names
                            + " cannot be sent: " + cause + "; " + remedy(cause, own.getPort()) + "."));
        }
    }

    private static String remedy(String cause, int port) {
        return switch (cause) {
            case "Network is unreachable", "No route to host" -> "add a route to that address on this host";
            case "Message too long" -> "raise the MTU of this network to 1500 bytes";
            case "Operation not permitted" -> "let UDP port " + port + " pass this host's own firewall";
            default -> "check that this host can reach that address from its own";
        };
    }
}
