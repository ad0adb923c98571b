package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.LocalDomain;
import dev.liveset.io.libvirt.binding.RestorePoint;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.DiskImages;
import dev.liveset.io.libvirt.files.Shares;
import dev.liveset.io.libvirt.home.LibvirtHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Recognizes the usual backup script, which takes an external snapshot, copies the base image, and commits the overlay.
 * libvirt has no job during the copy, but the commit would fail if the VM left this host.
 */
final class BackupScripts {
    /** Covers a copy that this host cannot see, such as one on the storage server. */
    private static final long RECENT_NANOS = 600_000_000_000L;

    private final LibvirtHost host;

    /** When each overlay of a VM's present run was made, at the latest. */
    private final Map<VmId, Map<String, Long>> madeNanos = new ConcurrentHashMap<>();

    BackupScripts(LibvirtHost host) {
        this.host = host;
    }

    /**
     * Says what a script is doing with the VM; empty for nothing.
     *
     * @param isAboutToMove whether to look at overlays from before this run too. Every linked clone has one, so that is
     *     too costly for a survey.
     */
    String activity(VmId vm, Xml running, boolean isAboutToMove) throws IOException, InterruptedException {
        Map<String, Long> overlays = noteOverlays(vm, running);
        List<String> recent = new ArrayList<>();
        List<Path> bases = new ArrayList<>();
        for (Disk disk : Disk.of(running)) {
            Long made = overlays.get(key(running, disk.xml()));
            if (made != null && isRecent(made)) {
                recent.add(disk.image());
            }
            if (made != null || isAboutToMove && disk.keepsWrites()) {
                DiskImages.listed(disk).stream()
                        .skip(1)
                        .limit(made != null ? Long.MAX_VALUE : 1)
                        .flatMap(image -> image.path().or(() -> host.paths.volume(image.source())).stream())
                        .filter(Shares::answers)
                        .forEach(bases::add);
            }
        }
        if (!recent.isEmpty() && !overlaysOfSnapshots(vm).containsAll(recent)) {
            return "a recent snapshot without metadata looks like a backup";
        }
        return host.paths
                .otherReader(bases)
                .map(process -> process + " has its base image open")
                .orElse("");
    }

    /** Whether a copy may yet begin, or the metadata go, without a sign from libvirt. */
    boolean hasRecentOverlay(VmId vm) {
        return madeNanos.getOrDefault(vm, Map.of()).values().stream().anyMatch(BackupScripts::isRecent);
    }

    private static boolean isRecent(long nanos) {
        return System.nanoTime() - nanos < RECENT_NANOS;
    }

    /** libvirt numbers a chain from the top when QEMU starts, so a higher number above a lower one was added later. */
    private Map<String, Long> noteOverlays(VmId vm, Xml running) {
        Map<String, Long> known = madeNanos.getOrDefault(vm, Map.of());
        Map<String, Long> overlays = new HashMap<>();
        for (Disk disk : Disk.of(running)) {
            List<Xml> layers = disk.keepsWrites() ? disk.layers() : List.of();
            for (int at = 0; at + 1 < layers.size(); at++) {
                if (index(layers.get(at)) > index(layers.get(at + 1))) {
                    String key = key(running, layers.get(at));
                    overlays.put(key, known.containsKey(key) ? known.get(key) : lastChangeNanos(running));
                }
            }
        }
        madeNanos.compute(vm, (id, former) -> overlays.isEmpty() ? null : overlays);
        return overlays;
    }

    /** A snapshot saves the status file, whose time outlasts a restart of this process. */
    private long lastChangeNanos(Xml running) {
        return System.nanoTime()
                - host.paths.statusAge(running.child("name").content()).toNanos();
    }

    private static String key(Xml running, Xml layer) {
        return running.attribute("id") + " " + index(layer) + " " + Disk.imageOf(layer);
    }

    private static long index(Xml layer) {
        String index = layer.has("target") ? layer.child("source").attribute("index") : layer.attribute("index");
        return index.isEmpty() ? 0 : Long.parseLong(index);
    }

    private List<String> overlaysOfSnapshots(VmId vm) throws IOException, InterruptedException {
        List<String> images = new ArrayList<>();
        for (RestorePoint point : new LocalDomain(host.libvirtd, vm).points()) {
            Xml.parse("a snapshot", point.xml())
                    .child("disks")
                    .all("disk")
                    .forEach(disk -> images.add(Disk.imageOf(disk)));
        }
        return images;
    }
}
