package dev.liveset.io.libvirt.checks;

import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.LibvirtException;
import dev.liveset.io.libvirt.binding.LibvirtLinks;
import dev.liveset.io.libvirt.binding.Volumes;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.StaleDisks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Starts a domain's storage pools that have autostart. libvirt tries that once for each boot, possibly before the storage
 * is there. The start check reports the disks that stay missing.
 */
final class StoragePools {
    private StoragePools() {}

    static void start(LibvirtLinks libvirtd, Xml domain) throws IOException, InterruptedException {
        List<Xml> sources = Disk.of(domain).stream()
                .flatMap(disk -> disk.layers().stream())
                .map(layer -> layer.child("source"))
                .filter(source -> !source.attribute("pool").isEmpty()
                        || path(source).filter(Files::notExists).isPresent())
                .toList();
        if (sources.isEmpty()) {
            return;
        }
        try {
            for (Xml pool : Volumes.stoppedPools(libvirtd)) {
                if (sources.stream().anyMatch(source -> wouldProvide(pool, source)) && !isServerDown(pool)) {
                    Volumes.startPool(libvirtd, pool.child("name").content());
                }
            }
        } catch (LibvirtException e) {
            if (e.outcome() != LibvirtException.Outcome.REFUSED) {
                throw e;
            }
        }
    }

    private static Optional<Path> path(Xml source) {
        return StaleDisks.path(source.attribute("file") + source.attribute("dev"));
    }

    /** Most tools name a volume by its path, and not by its pool. */
    static boolean wouldProvide(Xml pool, Xml source) {
        boolean isDirectory = pool.attribute("type").equals("dir");
        if (source.attribute("pool").equals(pool.child("name").content())) {
            return !isDirectory || Volumes.isInDirectory(pool, source);
        }
        return !isDirectory
                && StaleDisks.path(pool.child("target").child("path").content())
                        .flatMap(target -> path(source).filter(image -> image.startsWith(target)))
                        .isPresent();
    }

    /** A mount would wait minutes for such a server, and hold up libvirtd's answers about its storage. */
    static boolean isServerDown(Xml pool) {
        Xml source = pool.child("source");
        boolean isNfs = pool.attribute("type").equals("netfs")
                && List.of("auto", "nfs").contains(source.child("format").attribute("type"));
        try {
            if (isNfs || pool.attribute("type").startsWith("iscsi")) {
                DiskAccess.connect(isNfs ? "nfs" : "iscsi", source.child("host"));
            }
            return false;
        } catch (IOException e) {
            return true;
        }
    }
}
