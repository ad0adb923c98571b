package dev.liveset.io.libvirt.checks;

import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.LibvirtException;
import dev.liveset.io.libvirt.binding.Volumes;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.DiskImages;
import dev.liveset.io.libvirt.files.Shares;
import dev.liveset.io.libvirt.home.LibvirtHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The files and devices behind a domain's disks on this host, with their backing files. */
final class DiskChains {
    private final LibvirtHost host;
    private final GuardedDisks guarded;
    private final Map<Disk, List<DiskImages.Image>> chains = new LinkedHashMap<>();

    private DiskChains(LibvirtHost host, String name) {
        this.host = host;
        guarded = new GuardedDisks(name);
    }

    static DiskChains of(LibvirtHost host, Xml domain) throws IOException, InterruptedException {
        DiskChains found = new DiskChains(host, domain.child("name").content());
        for (Disk disk : Disk.of(domain)) {
            found.chains.put(disk, found.guard(disk));
        }
        return found;
    }

    static boolean mayBeMissing(Disk disk) {
        return disk.xml().child("source").attribute("startupPolicy").equals("optional");
    }

    /** Adds the disk's images to those that are guarded, and returns them. On a share that hangs, only names count. */
    List<DiskImages.Image> guard(Disk disk) throws IOException, InterruptedException {
        if (mayBeMissing(disk) && disk.isRemovable()) {
            return List.of();
        }
        try {
            List<DiskImages.Image> images = images(host, disk);
            for (DiskImages.Image image : images) {
                guarded.add(disk, image.source(), image.isTop());
                image.path().ifPresent(path -> guarded.add(disk, path, image.isTop()));
            }
            return images;
        } catch (Shares.HangException e) {
            guarded.addUnreachable(disk);
            return List.of();
        }
    }

    /** Walks the disk with the volumes that libvirtd knows. */
    static List<DiskImages.Image> images(LibvirtHost host, Disk disk) throws IOException, InterruptedException {
        Map<Xml, Optional<Path>> volumes = new HashMap<>();
        for (DiskImages.Image image : DiskImages.listed(disk)) {
            if (!image.pool().isEmpty()) {
                volumes.put(image.source(), volume(host, image.source()));
            }
        }
        return DiskImages.of(disk, volumes::get);
    }

    private static Optional<Path> volume(LibvirtHost host, Xml source) throws IOException, InterruptedException {
        Shares.requireAnswers(host.paths.volume(source).stream().toList());
        try {
            return Volumes.path(host.libvirtd, source).flatMap(DiskImages::path);
        } catch (LibvirtException e) {
            if (e.outcome() != LibvirtException.Outcome.REFUSED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    boolean lacksVolume() {
        return chains.values().stream()
                .flatMap(List::stream)
                .anyMatch(image -> !image.pool().isEmpty() && image.path().isEmpty());
    }

    List<DiskImages.Image> chain(Disk disk) {
        return chains.get(disk);
    }

    GuardedDisks guarded() {
        return guarded;
    }

    /** Returns the images that the guest writes to, and that only this host has. */
    List<String> local() {
        return localAmong(written());
    }

    /** Like {@link #local}, with templates and read-only disks. */
    List<String> allLocal() {
        return localAmong(chains.values().stream().flatMap(List::stream));
    }

    private Stream<DiskImages.Image> written() {
        return chains.keySet().stream()
                .filter(Disk::keepsWrites)
                .flatMap(disk -> chain(disk).stream().limit(1));
    }

    private List<String> localAmong(Stream<DiskImages.Image> images) {
        return images.flatMap(image -> image.path().stream())
                .filter(image -> Files.isRegularFile(image) && host.firmware.isLeftBehind(image))
                .map(image -> image.normalize().toString())
                .toList();
    }
}
