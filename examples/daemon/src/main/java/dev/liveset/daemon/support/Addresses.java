package dev.liveset.daemon.support;

import dev.liveset.LivesetException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** Reads and writes heartbeat addresses. */
public final class Addresses {
    private Addresses() {}

    /** Adds the port to an address that has none. */
    public static String withPort(String word, int port) {
        boolean hasPort = word.matches("(\\[.*]|[^:]*):[0-9]+");
        boolean isBareIpv6 = word.contains(":") && !word.startsWith("[");
        return hasPort ? word : (isBareIpv6 ? "[" + word + "]" : word) + ":" + port;
    }

    /** Returns the form that {@link #parse} reads. */
    public static String text(InetSocketAddress address) {
        String host = address.getHostString();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    public static InetSocketAddress[] parse(List<String> words) {
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (String word : words) {
            int colon = word.lastIndexOf(':');
            if (colon < 1
                    || !word.substring(colon + 1).matches("[0-9]{1,5}")
                    || Integer.parseInt(word.substring(colon + 1)) > 65_535) {
                throw new LivesetException(
                        LivesetException.Code.INVALID_CONFIG,
                        "'" + word + "' is not an address; write address:port, for example 10.0.0.4:21694.");
            }
            addresses.add(new InetSocketAddress(word.substring(0, colon), Integer.parseInt(word.substring(colon + 1))));
        }
        if (addresses.isEmpty() || addresses.stream().anyMatch(InetSocketAddress::isUnresolved)) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "Give the machine's heartbeat address, for example 10.0.0.4:21694.");
        }
        return addresses.toArray(InetSocketAddress[]::new);
    }
}
