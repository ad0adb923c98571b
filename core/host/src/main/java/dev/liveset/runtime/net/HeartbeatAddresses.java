package dev.liveset.runtime.net;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.HostConfig;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import java.net.InetSocketAddress;
import java.util.List;

/** Detects, before the start, addresses with which the hosts of a pool could not reach each other. */
public final class HeartbeatAddresses {
    private HeartbeatAddresses() {}

    /** Throws a {@link LivesetException} that names the first wrong address and says how to correct it. */
    public static void check(PoolConfig pool, int self) {
        int networks = pool.host(self).addresses().size();
        List<HostConfig> hosts =
                pool.hosts().stream().filter(host -> !host.isVacant()).toList();
        for (HostConfig host : hosts) {
            if (host.addresses().isEmpty() || host.addresses().size() != networks) {
                throw invalid("The host " + host.name() + " has "
                        + host.addresses().size() + " heartbeat addresses and "
                        + pool.host(self).name() + " has " + networks + "; give every host one for each network.");
            }
            for (InetSocketAddress address : host.addresses()) {
                if (address.isUnresolved()) {
                    throw invalid("The heartbeat address " + address.getHostString() + " of host " + host.name()
                            + " cannot be resolved; give an IP address.");
                }
            }
        }
        for (int network = 0; network < networks; network++) {
            checkLoopback(hosts, network);
        }
    }

    /** Many systems map a machine's own name to 127.0.1.1, which no other machine can reach. */
    private static void checkLoopback(List<HostConfig> hosts, int network) {
        HostConfig inside = null;
        HostConfig outside = null;
        for (HostConfig host : hosts) {
            if (host.addresses().get(network).getAddress().isLoopbackAddress()) {
                inside = inside == null ? host : inside;
            } else {
                outside = outside == null ? host : outside;
            }
        }
        if (inside != null && outside != null) {
            throw invalid("The heartbeat address " + text(inside, network) + " of host " + inside.name()
                    + " never leaves its own machine, so the other hosts cannot hear it; write the IP address that it has in"
                    + " the network of " + outside.name() + " (" + text(outside, network)
                    + "), not its name if /etc/hosts gives that such an address.");
        }
    }

    private static String text(HostConfig host, int network) {
        return host.addresses().get(network).getAddress().getHostAddress();
    }
}
