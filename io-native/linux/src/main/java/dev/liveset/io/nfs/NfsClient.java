package dev.liveset.io.nfs;

import dev.liveset.runtime.files.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How Linux's NFS client introduces this machine to the server of a mount.
 *
 * @param name the client's owner id, by which the server recognizes the machine after a reboot
 * @param server the server's numeric address
 */
record NfsClient(String name, String server, int port) {
    private static final int USUAL_PORT = 2049;

    /** The kernel cuts a longer identifier short. */
    private static final int LONGEST_UNIQUIFIER = 63;

    private static final String NAME_PREFIX = "Linux NFSv4.";

    /** Returns the mounts whose locks have a lease, oldest first. */
    static List<MountTable.Entry> mounts(Path root) {
        return allMounts(root).stream().filter(MountTable.Entry::isNfs4).toList();
    }

    private static List<MountTable.Entry> allMounts(Path root) {
        return MountTable.read(root.resolve("proc/self/mountinfo"));
    }

    /** Returns the mount of a path without links, if its locks have a lease. */
    static Optional<MountTable.Entry> mountOf(Path root, Path realPath) {
        return MountTable.containing(realPath, allMounts(root)).filter(MountTable.Entry::isNfs4);
    }

    /** Returns the client behind a path without links, if a survivor could report it. */
    static Optional<NfsClient> at(Path root, Path realPath) {
        Optional<MountTable.Entry> mount = mountOf(root, realPath);
        try {
            return mount.isPresent() ? Optional.of(of(root, mount.get())) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // ReportObstacles explains that to the operator.
        }
    }

    /**
     * Derives the name as the kernel does, which shows it nowhere.
     *
     * @param root the directory that holds {@code proc}, {@code sys} and {@code etc}
     * @throws IOException if no other host may use the name; the message is a clause that says why
     */
    static NfsClient of(Path root, MountTable.Entry mount) throws IOException {
        String version = mount.option("vers");
        if (!version.matches("4\\.[1-9]")) {
            throw new IOException(mount.point() + " uses an NFS version before 4.1");
        } else if (!mount.option("sec").equals("sys")
                || !mount.option("proto").startsWith("tcp")
                || !Set.of("", "none").contains(mount.option("xprtsec"))) {
            throw new IOException(mount.point() + " uses Kerberos, TLS or RDMA");
        } else if (!Set.of("", "none").contains(mount.option("local_lock"))) {
            throw new IOException(mount.point() + " has the option local_lock");
        }
        String uniquifier = Stream.of(
                        "sys/fs/nfs/net/nfs_client/identifier", "sys/module/nfs/parameters/nfs4_unique_id")
                .map(file -> firstLine(root.resolve(file)))
                .filter(text -> !text.isEmpty() && !text.equals("(null)"))
                .map(text -> text.substring(0, Math.min(text.length(), LONGEST_UNIQUIFIER)) + "/")
                .findFirst()
                .orElse("");
        String port = mount.option("port");
        return new NfsClient(
                "Linux NFSv" + version + " " + uniquifier + hostName(root),
                mount.option("addr"),
                port.matches("[1-9][0-9]{0,4}") ? Integer.parseInt(port) : USUAL_PORT);
    }

    /** The kernel keeps the name that the machine had at its first mount. A later one may be another machine's. */
    private static String hostName(Path root) throws IOException {
        String name = firstLine(root.resolve("proc/sys/kernel/hostname"));
        Path file = root.resolve("etc/hostname");
        long bootSeconds = MountTable.lines(root.resolve("proc/stat")).stream()
                .filter(line -> line.startsWith("btime "))
                .mapToLong(line -> Long.parseLong(line.substring("btime ".length())))
                .findFirst()
                .orElse(0);
        if (name.matches("|\\(none\\)|localhost(\\..*)?")) {
            throw new IOException("the host has no name of its own");
        } else if (!name.equals(firstLine(file))
                || Files.getLastModifiedTime(file).toInstant().getEpochSecond() >= bootSeconds) {
            throw new IOException("the host's name is not in /etc/hostname, or was set after the last boot");
        }
        return name;
    }

    private static String firstLine(Path file) {
        return MountTable.lines(file).stream()
                .filter(line -> !line.startsWith("#"))
                .findFirst()
                .orElse("");
    }

    /** One line, in which the name comes last because it has spaces. */
    String text() {
        return server + " " + port + " " + name;
    }

    /** Returns the client of that line if it has the same server as this one, and is of another machine. */
    Optional<NfsClient> peer(String text) {
        String prefix = server + " " + port + " ";
        if (!text.matches(Pattern.quote(prefix + NAME_PREFIX) + "[1-9] .+")) {
            return Optional.empty();
        }
        NfsClient other = new NfsClient(text.substring(prefix.length()), server, port);
        return other.machine().equals(machine()) ? Optional.empty() : Optional.of(other);
    }

    /** Returns a client of the same server and version, with a name that no machine has. */
    NfsClient madeUp() {
        return new NfsClient(NAME_PREFIX + minorVersion() + " liveset-trial-" + UUID.randomUUID(), server, port);
    }

    String address() {
        return server + " port " + port;
    }

    int minorVersion() {
        return name.charAt(NAME_PREFIX.length()) - '0';
    }

    /** The part of the name that all clients of a machine share. */
    private String machine() {
        return name.substring(NAME_PREFIX.length() + 1);
    }
}
