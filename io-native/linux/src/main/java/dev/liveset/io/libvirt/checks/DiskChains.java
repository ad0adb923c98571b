package dev.liveset.io.libvirt.checks;

import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.LibvirtException;
import dev.liveset.io.libvirt.binding.Volumes;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.Overlays;
import dev.liveset.io.libvirt.files.StaleDisks;
import dev.liveset.io.libvirt.home.LibvirtHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The files and devices behind a domain's disks on this host, with their backing files. */
public final class DiskChains {
    private final LibvirtHost host;
    private final GuardedDisks guarded;
    private final Map<Disk, List<Path>> chains = new LinkedHashMap<>();
    private final List<String> missingVolumes = new ArrayList<>();

    private DiskChains(LibvirtHost host, String name) {
        this.host = host;
        guarded = new GuardedDisks(name);
    }

    public static DiskChains of(LibvirtHost host, Xml domain) throws IOException, InterruptedException {
        DiskChains found = new DiskChains(host, domain.child("name").content());
        for (Disk disk : Disk.of(domain)) {
            found.chains.put(disk, found.guard(disk));
        }
        return found;
    }

    static boolean mayBeMissing(Disk disk) {
        return disk.xml().child("source").attribute("startupPolicy").equals("optional");
    }

    /** Adds the disk's images to those that are guarded, and returns them. */
    List<Path> guard(Disk disk) throws IOException, InterruptedException {
        if (mayBeMissing(disk) && disk.isRemovable()) {
            return List.of();
        }
        Set<Path> chain = new LinkedHashSet<>();
        boolean isTop = true;
        for (Xml layer : disk.layers()) {
            guarded.add(disk, layer.child("source"), isTop);
            Optional<Path> image = locate(layer.child("source"));
            if (image.isPresent()) {
                guarded.add(disk, image.get(), isTop);
            }
            while (image.isPresent() && chain.add(image.get().normalize()) && Disk.continuesInImage(layer)) {
                image = Overlays.backingOf(image.get());
                image.ifPresent(backing -> guarded.add(disk, backing, false));
            }
            isTop = false;
        }
        return List.copyOf(chain);
    }

    private Optional<Path> locate(Xml source) throws IOException, InterruptedException {
        if (source.attribute("pool").isEmpty()) {
            return StaleDisks.path(source.attribute("file")
                    + source.attribute("dev")
                    + source.attribute("dir")
                    + source.attribute("path"));
        }
        Optional<String> path = Optional.empty();
        try {
            path = Volumes.path(host.libvirtd, source);
        } catch (LibvirtException e) {
            if (e.outcome() != LibvirtException.Outcome.REFUSED) {
                throw e;
            }
        }
        if (path.isEmpty()) {
            missingVolumes.add(source.attribute("pool") + "/" + source.attribute("volume"));
        }
        return path.flatMap(StaleDisks::path);
    }

    List<String> missingVolumes() {
        return missingVolumes;
    }

    List<Path> chain(Disk disk) {
        return chains.get(disk);
    }

    GuardedDisks guarded() {
        return guarded;
    }

    /** Returns the images that the guest writes to, and that only this host has. */
    public List<String> local() {
        return chains.keySet().stream()
                .filter(Disk::keepsWrites)
                .flatMap(disk -> chain(disk).stream().limit(1))
                .filter(image -> Files.isRegularFile(image) && host.firmware.isLeftBehind(image))
                .map(Path::toString)
                .toList();
    }
}
