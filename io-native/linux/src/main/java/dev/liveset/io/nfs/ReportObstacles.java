package dev.liveset.io.nfs;

import dev.liveset.runtime.files.MountTable;
import dev.liveset.runtime.files.SharedFile;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds beforehand why a survivor could not release this host's NFS locks. Each reason is a clause. A call blocks while the
 * share hangs.
 */
public final class ReportObstacles {
    private final Path root;

    /** @param root the directory that holds {@code proc}, {@code sys} and {@code etc} */
    public ReportObstacles(Path root) {
        this.root = root;
    }

    /** Examines an NFS 4 mount that holds images. */
    public Optional<String> ofMount(MountTable.Entry mount) {
        try {
            var unused = NfsClient.of(root, mount);
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
        if (Files.exists(root.resolve("etc/krb5.keytab"))) {
            return Optional.of("it has /etc/krb5.keytab, with which Linux protects the lease if the server allows");
        }
        boolean isClosed = Files.isDirectory(mount.point()) && !Files.isWritable(mount.point());
        if (isClosed && !mount.options().contains("ro") && !hasWitness(mount)) {
            return Optional.of("it may not write its NFS client name to " + mount.point());
        }
        return Optional.empty();
    }

    /** One on any mount of the same client will do. */
    private boolean hasWitness(MountTable.Entry mount) {
        Set<String> devices = LockedMounts.devicesWithFileLocks(root);
        return NfsClient.mounts(root).stream()
                .filter(other -> other.option("addr").equals(mount.option("addr")))
                .filter(other -> other.option("vers").equals(mount.option("vers")))
                .anyMatch(other -> devices.contains(other.device()));
    }

    /**
     * Compares the clients that the pool's hosts have published beside the definitions.
     *
     * @param hosts the name of each host by its id
     */
    public static Optional<String> amongHosts(Path definitions, Map<String, String> hosts) throws IOException {
        Map<String, String> byName = new HashMap<>();
        Set<String> servers = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(NfsFailover.Place.DEFINITIONS.below(definitions))) {
            for (Path file : files) {
                String host = hosts.get(file.getFileName().toString().split("\\.", 2)[0]);
                String[] fields = host == null ? new String[0] : text(file).split(" ", 3);
                if (fields.length < 3) {
                    continue;
                }
                String namesake = byName.put(fields[2], host);
                if (namesake != null && !namesake.equals(host)) {
                    return Optional.of(namesake + " and " + host + " have the same NFS client name, " + fields[2]);
                }
                servers.add(fields[0] + " port " + fields[1]);
            }
        } catch (NoSuchFileException e) {
            return Optional.empty(); // The directory is not on NFS, or a host is just booting.
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return servers.size() > 1
                ? Optional.of(
                        "the hosts mount " + definitions + " from different addresses: " + String.join(", ", servers))
                : Optional.empty();
    }

    private static String text(Path witness) throws IOException {
        try (SharedFile file = SharedFile.open(witness)) {
            return BootWitness.text(file);
        }
    }
}
