package org.example.kubernetes;

import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.codec.PoolKeys;
import dev.liveset.member.Member;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/** The agent's configuration; {@code deploy/agent.properties} explains it. The key, token and CA are beside the file. */
record Settings(
        Path directory,
        String node,
        String founder,
        String statefile,
        String apiServer,
        Timings timings,
        Map<String, InetSocketAddress> hosts,
        Set<String> removed) {
    private static final String HOST = "host.";
    private static final List<String> KEYS = List.of("node", "founder", "statefile", "api-server", "timings");

    static UUID hostId(String node) {
        return UUID.nameUUIDFromBytes(node.getBytes(StandardCharsets.UTF_8));
    }

    static Settings read(Path file) throws IOException {
        Properties lines = new Properties();
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        require(!text.contains("\uFFFD") && !text.contains("\0"), file + " is not UTF-8 text. Save it as UTF-8.");
        lines.load(new StringReader(text.replace("\uFEFF", "")));
        UnaryOperator<String> value = key -> lines.getProperty(key, "").strip();
        Map<String, InetSocketAddress> hosts = new TreeMap<>();
        Set<String> removed = new TreeSet<>();
        for (String key : lines.stringPropertyNames()) {
            if (!key.startsWith(HOST)) {
                require(KEYS.contains(key), "'" + key + "' is not a setting. Use host.NAME or one of " + KEYS + ".");
            } else if (value.apply(key).equals("removed")) {
                removed.add(key.substring(HOST.length()));
            } else {
                hosts.put(key.substring(HOST.length()), address(key, value.apply(key)));
            }
        }
        KEYS.forEach(key -> require(!value.apply(key).isEmpty(), "Set '" + key + "'."));
        String node = value.apply("node");
        String founder = value.apply("founder");
        require(hosts.containsKey(node), "Set " + HOST + node + " to this node's ADDRESS:PORT.");
        require(lines.containsKey(HOST + founder), "The founder '" + founder + "' must be one of the hosts.");
        require(value.apply("api-server").startsWith("https://"), "'api-server' must begin with https://.");
        return new Settings(
                file.toAbsolutePath().getParent(),
                node,
                founder,
                value.apply("statefile"),
                value.apply("api-server"),
                TimingPresets.named(value.apply("timings")),
                hosts,
                removed);
    }

    private static InetSocketAddress address(String key, String text) {
        Matcher parts = Pattern.compile("(.+):([1-9]\\d{0,4})").matcher(text);
        require(parts.matches(), key + " must be ADDRESS:PORT or 'removed', not '" + text + "'.");
        return new InetSocketAddress(parts.group(1), Integer.parseInt(parts.group(2)));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    Member.Builder configure(Member.Builder member) {
        member.statefile(statefile).keys(PoolKeys.read(directory.resolve("key")));
        if (hosts.get(node).isUnresolved()) {
            // The name server may run on these nodes. An existing pool has the addresses on its statefile.
            LoggerFactory.getLogger(Settings.class)
                    .warn(
                            "The address of {}{} cannot be resolved, so this node can only join an existing pool.",
                            HOST,
                            node);
            return member.self(hostId(node), node);
        }
        member.self(hostId(node), node, hosts.get(node));
        return node.equals(founder) ? member.createIfMissing("kubernetes", timings, 1) : member;
    }

    Cluster connect() {
        return new ApiServer(ApiServer.connect(apiServer, directory.resolve("ca.crt"), directory.resolve("token")));
    }
}
