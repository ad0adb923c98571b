package dev.liveset.io.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A Ceph image that the kernel has mapped, with its directory in sysfs. */
record RbdImage(Path directory) {
    private static final long EXCLUSIVE_LOCK = 1 << 2;

    static List<RbdImage> among(List<BlockLayer> layers, Path root) {
        return layers.stream()
                .flatMap(layer -> layer.rbdId().stream())
                .map(id -> new RbdImage(root.resolve("sys/bus/rbd/devices").resolve(id)))
                .toList();
    }

    /** The name as the {@code rbd} command takes it. */
    String name() throws IOException {
        String namespace = text("pool_ns");
        return text("pool") + "/" + (namespace.isEmpty() ? "" : namespace + "/") + text("name");
    }

    boolean hasExclusiveLock() throws IOException {
        String features = text("features");
        return features.matches("0x\\p{XDigit}{1,16}")
                && (Long.parseUnsignedLong(features.substring(2), 16) & EXCLUSIVE_LOCK) != 0;
    }

    /** This machine's address on Ceph's network. */
    String localAddress() throws IOException {
        return text("client_addr").replaceFirst(":\\d+/\\d+$", "");
    }

    private String text(String name) throws IOException {
        return Sysfs.text(directory.resolve(name));
    }
}
