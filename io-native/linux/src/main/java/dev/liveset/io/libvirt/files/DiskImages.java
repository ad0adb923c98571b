package dev.liveset.io.libvirt.files;

import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.Xml;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The one walk of a disk's layers, so that all checks agree on the images that a VM needs. */
public final class DiskImages {
    /**
     * One layer of a disk.
     *
     * @param source its {@code <source>}, which is made up for a backing file that only an image's header names
     * @param path empty for a network disk, and for a volume that was not found
     */
    public record Image(Xml source, Optional<Path> path, boolean isTop) {
        /** The name of its storage pool, or an empty string. */
        public String pool() {
            return source.attribute("pool");
        }
    }

    private DiskImages() {}

    /** Returns the layers that the XML lists, from the top down. It touches no storage, and finds no volume. */
    public static List<Image> listed(Disk disk) {
        List<Image> images = new ArrayList<>();
        for (Xml layer : disk.layers()) {
            images.add(new Image(layer.child("source"), path(Disk.imageOf(layer)), images.isEmpty()));
        }
        return images;
    }

    /**
     * Returns all layers from the top down, whether their files exist or not.
     *
     * @param volumes finds the volume that a {@code <source>} names
     */
    public static List<Image> of(Disk disk, Function<Xml, Optional<Path>> volumes) throws Shares.HangException {
        List<Image> images = listed(disk);
        images.replaceAll(image ->
                image.pool().isEmpty() ? image : new Image(image.source, volumes.apply(image.source), image.isTop));
        Set<Path> seen = new HashSet<>();
        images.forEach(image -> image.path.ifPresent(seen::add));
        Shares.requireAnswers(seen);
        int last = images.size() - 1;
        if (last >= 0 && Disk.continuesInImage(disk.layers().get(last))) {
            Optional<Path> next = images.get(last).path.flatMap(Overlays::backingOf);
            while (next.isPresent() && seen.add(next.get().normalize())) {
                Shares.requireAnswers(List.of(next.get()));
                images.add(new Image(
                        Xml.named("source").with("file", next.get().normalize().toString()), next, false));
                next = Overlays.backingOf(next.get());
            }
        }
        return images;
    }

    /** Returns empty if the image is not a file or device, or if this process cannot encode its name. */
    public static Optional<Path> path(String image) {
        try {
            return Optional.of(Path.of(image)).filter(path -> path.isAbsolute() && path.getParent() != null);
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }

    /** A file does not count as deleted if its whole directory is missing, because the storage may not be mounted. */
    static boolean isDeleted(String image) {
        return path(image)
                .filter(file -> Shares.answers(file) && Files.notExists(file) && Files.isDirectory(file.getParent()))
                .isPresent();
    }

    static boolean isOfDevices(Path path) {
        return path.startsWith("/dev") && !path.startsWith("/dev/shm");
    }
}
