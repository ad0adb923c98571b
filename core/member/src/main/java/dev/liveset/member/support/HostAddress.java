package dev.liveset.member.support;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A host that is given as {@code host[:port]}, from which its name and its id follow. */
public record HostAddress(String host, int port) {
    private static final Pattern WITH_PORT = Pattern.compile("(?:([\\w.-]+)|\\[([\\w:.%]+)])(?::([1-9][0-9]{0,4}))?");
    private static final Pattern BARE_IPV6 = Pattern.compile("\\p{XDigit}*:\\p{XDigit}*:[\\w:.%]*");

    /** Throws {@link IllegalArgumentException} for any other text. */
    public static HostAddress parse(String text) {
        Matcher parts = WITH_PORT.matcher(text);
        if (BARE_IPV6.matcher(text).matches()) {
            return new HostAddress(text, HostConfig.DEFAULT_PORT);
        } else if (parts.matches()) {
            int port = parts.group(3) == null ? HostConfig.DEFAULT_PORT : Integer.parseInt(parts.group(3));
            if (port <= 0xffff) {
                return new HostAddress(parts.group(1) == null ? parts.group(2) : parts.group(1), port);
            }
        }
        throw new IllegalArgumentException("'" + text
                + "' is not a host; write its name or address, and :port unless that is " + HostConfig.DEFAULT_PORT);
    }

    public String name() {
        return port == HostConfig.DEFAULT_PORT ? host : (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    public HostId id() {
        return HostId.of(UUID.nameUUIDFromBytes(name().getBytes(StandardCharsets.UTF_8)));
    }

    /** Looks the host up, which may block. */
    public HostConfig resolve() {
        InetSocketAddress address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "The host name '" + host + "' is unknown. Correct it, or give the host's address.");
        }
        return new HostConfig(id(), name(), List.of(address));
    }
}
