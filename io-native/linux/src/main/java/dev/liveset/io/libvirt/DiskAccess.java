package dev.liveset.io.libvirt;

import dev.liveset.IoReason;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** Checks whether this host can reach a domain's disks, without locking or changing them. */
final class DiskAccess {
    private static final int CONNECT_MILLIS = 3_000;
    private static final Map<String, Integer> DEFAULT_PORTS = Map.of(
            "nbd", 10809, "iscsi", 3260, "rbd", 6789, "gluster", 24007, "nfs", 2049, "http", 80, "https", 443, "ssh",
            22, "ftp", 21);

    private DiskAccess() {}

    /** Throws unless every disk is known to be within reach. */
    static void check(Xml domain) throws IOException {
        for (Disk disk : Disk.of(domain)) {
            boolean isOptional =
                    !disk.xml().child("source").attribute("startupPolicy").isEmpty();
            if (disk.image().isEmpty() && disk.isRemovable() || isOptional) {
                continue;
            }
            for (Xml layer = disk.xml(); layer.has("source"); layer = layer.child("backingStore")) {
                try {
                    checkSource(layer.child("source"));
                } catch (IOException e) {
                    throw new IOException("disk " + disk.target() + " (" + disk.image() + "): " + IoReason.of(e), e);
                }
            }
        }
    }

    private static void checkSource(Xml source) throws IOException {
        String path = source.attribute("file") + source.attribute("dev");
        if (!path.isEmpty()) {
            read(Path.of(path));
            return;
        }
        IOException trouble = new IOException("this kind of disk cannot be checked");
        List<Xml> servers = source.all("host");
        for (Xml server : servers) {
            try {
                connect(source.attribute("protocol"), server);
                return;
            } catch (IOException e) {
                trouble = e;
            }
        }
        throw trouble;
    }

    /** Reads at a random offset, because the page cache could answer a repeated read without the storage. */
    private static void read(Path image) throws IOException {
        try (FileChannel channel = FileChannel.open(image)) {
            long offset = ThreadLocalRandom.current().nextLong(Math.max(1, channel.size()));
            if (channel.read(ByteBuffer.allocate(1), offset) != 1) {
                throw new IOException("it is empty");
            }
        }
    }

    static void connect(String protocol, Xml server) throws IOException {
        if (!server.attribute("socket").isEmpty()) {
            SocketChannel.open(UnixDomainSocketAddress.of(server.attribute("socket")))
                    .close();
            return;
        }
        String given = server.attribute("port");
        int port = given.matches("[0-9]{1,5}") ? Integer.parseInt(given) : DEFAULT_PORTS.getOrDefault(protocol, 0);
        if (port == 0 || port > 0xffff) {
            throw new IOException("its server has no valid port");
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(server.attribute("name"), port), CONNECT_MILLIS);
        }
    }
}
