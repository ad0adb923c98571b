package dev.liveset.daemon.config;

import dev.liveset.HostConfig;
import dev.liveset.PoolConfig;
import dev.liveset.runtime.files.AtomicFiles;
import dev.liveset.runtime.files.PrivateFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Remembers the addresses of the names in a pool file. The name server may be down when a host starts, or be one of the
 * VMs that wait for that start.
 */
public final class HostNames {
    private static final String FILE = "names";

    private HostNames() {}

    /** Gives each name that could not be resolved its last known address, and saves those of the others. */
    public static PoolFile complete(PoolFile file, Path stateDirectory) {
        Map<String, String> before = read(stateDirectory.resolve(FILE));
        Map<String, String> known = new TreeMap<>(before);
        List<HostConfig> hosts = file.pool().hosts().stream()
                .map(host -> new HostConfig(
                        host.id(),
                        host.name(),
                        host.addresses().stream()
                                .map(address -> complete(address, known))
                                .toList()))
                .toList();
        InetSocketAddress witness = file.witness() == null ? null : complete(file.witness(), known);
        if (!known.equals(before)) {
            write(stateDirectory, known);
        }
        return new PoolFile(file.pool().withHosts(hosts), file.statefile(), file.maxVms(), witness);
    }

    private static InetSocketAddress complete(InetSocketAddress address, Map<String, String> known) {
        String name = address.getHostString();
        if (!address.isUnresolved()) {
            if (!name.equals(address.getAddress().getHostAddress())) {
                known.put(name, address.getAddress().getHostAddress());
            }
            return address;
        }
        try {
            return known.containsKey(name)
                    ? new InetSocketAddress(
                            InetAddress.getByAddress(
                                    name, InetAddress.getByName(known.get(name)).getAddress()),
                            address.getPort())
                    : address;
        } catch (IOException e) {
            return address;
        }
    }

    /** Returns whether the pool has names that could not be resolved when it was read, and all of them can be now. */
    public static boolean areResolvableAgain(PoolConfig pool) {
        List<InetSocketAddress> unresolved = pool.hosts().stream()
                .flatMap(host -> host.addresses().stream())
                .filter(InetSocketAddress::isUnresolved)
                .toList();
        return !unresolved.isEmpty()
                && unresolved.stream().noneMatch(old -> new InetSocketAddress(old.getHostString(), 0).isUnresolved());
    }

    private static Map<String, String> read(Path file) {
        try {
            return Files.readAllLines(file).stream()
                    .map(line -> line.split(" ", -1))
                    .filter(words -> words.length == 2)
                    .collect(Collectors.toMap(words -> words[0], words -> words[1], (first, second) -> second));
        } catch (IOException e) {
            return Map.of();
        }
    }

    private static void write(Path stateDirectory, Map<String, String> known) {
        StringBuilder text = new StringBuilder();
        known.forEach((name, address) -> text.append(name + " " + address + "\n"));
        try {
            PrivateFiles.createDirectories(stateDirectory);
            AtomicFiles.replace(stateDirectory.resolve(FILE), text.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            // The agent reports a state directory that cannot be written.
        }
    }
}
