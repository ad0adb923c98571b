package dev.liveset.io.libvirt.checks;

import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.LibvirtException;
import dev.liveset.io.libvirt.binding.LibvirtLinks;
import dev.liveset.io.libvirt.binding.Volumes;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.DiskImages;
import dev.liveset.io.libvirt.files.LibvirtPaths;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.runtime.files.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Starts a domain's storage pools that have autostart. libvirt tries that once for each boot, possibly before the storage
 * is there. One that has been running since the boot was stopped on purpose, and is left alone.
 * The start check reports the disks that stay missing.
 */
final class StoragePools {
    private static final String HAS_RUN = ".liveset";

    private StoragePools() {}

    static void start(LibvirtHost host, Xml domain) throws IOException, InterruptedException {
        LibvirtLinks libvirtd = host.libvirtd;
        List<String> haveRun = noteRunning(host.paths);
        List<Xml> sources = Disk.of(domain).stream()
                .flatMap(disk -> DiskImages.listed(disk).stream())
                .map(DiskImages.Image::source)
                .filter(source -> !source.attribute("pool").isEmpty()
                        || path(source).filter(Files::notExists).isPresent())
                .toList();
        if (sources.isEmpty()) {
            return;
        }
        try {
            for (Xml pool : Volumes.stoppedPools(libvirtd)) {
                String name = pool.child("name").content();
                if (!haveRun.contains(name)
                        && sources.stream().anyMatch(source -> wouldProvide(pool, source))
                        && !isServerDown(pool)) {
                    Volumes.startPool(libvirtd, name);
                    noteRunning(host.paths);
                }
            }
        } catch (LibvirtException e) {
            if (e.outcome() != LibvirtException.Outcome.REFUSED) {
                throw e;
            }
        }
    }

    /**
     * Returns the pools that were seen running before. libvirt has a file for each running pool, and the notes next to these
     * last exactly as long as its own memory of the autostart.
     */
    private static List<String> noteRunning(LibvirtPaths paths) {
        File states = paths.root().resolve("run/libvirt/storage").toFile();
        String[] names = paths.isSession() || paths.driver().equals("test") ? null : states.list();
        List<String> haveRun = new ArrayList<>();
        for (String name : names == null ? new String[0] : names) {
            String pool = name.substring(0, Math.max(0, name.lastIndexOf('.')));
            try {
                if (name.endsWith(HAS_RUN)) {
                    haveRun.add(pool);
                } else if (name.endsWith(".xml") && !List.of(names).contains(pool + HAS_RUN)) {
                    PrivateFiles.write(Path.of(states.getPath(), pool + HAS_RUN), "");
                }
            } catch (IOException | InvalidPathException e) {
                // Without the note, the pool counts as one whose autostart has failed.
            }
        }
        return haveRun;
    }

    private static Optional<Path> path(Xml source) {
        return DiskImages.path(source.attribute("file") + source.attribute("dev"));
    }

    /** Most tools name a volume by its path, and not by its pool. */
    static boolean wouldProvide(Xml pool, Xml source) {
        boolean isDirectory = pool.attribute("type").equals("dir");
        if (source.attribute("pool").equals(pool.child("name").content())) {
            return !isDirectory || Volumes.isInDirectory(pool, source);
        }
        return !isDirectory
                && DiskImages.path(pool.child("target").child("path").content())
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
