package dev.liveset.io.nfs;

import dev.liveset.runtime.files.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How Linux's NFS client introduces this machine to the server of a mount.
 *
 * @param name the client's owner id, by which the server recognizes the machine after a reboot
 * @param server the server's numeric address
 */
public record NfsClient(String name, String server, int port) {
    private static final int USUAL_PORT = 2049;

    /** Returns the mount of a path without links, if its locks have a lease. */
    static Optional<MountTable.Entry> mountOf(Path root, Path realPath) {
        return MountTable.containing(realPath, MountTable.read(root.resolve("proc/self/mountinfo")))
                .filter(mount ->
                        mount.type().startsWith("nfs") && mount.option("vers").startsWith("4"));
    }

    /**
     * Derives the name as the kernel does, which shows it nowhere.
     *
     * @param root the directory that holds {@code proc}, {@code sys} and {@code etc}
     * @throws IOException if no other host may use the name; the message is a clause that says why
     */
    public static NfsClient of(Path root, MountTable.Entry mount) throws IOException {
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
                .map(text -> text + "/")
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

    /** Returns the client of that line if it has the same server as this one, and another name. */
    Optional<NfsClient> peer(String text) {
        String prefix = server + " " + port + " ";
        return text.startsWith(prefix + "Linux NFSv4.") && !text.equals(text())
                ? Optional.of(new NfsClient(text.substring(prefix.length()), server, port))
                : Optional.empty();
    }
}
