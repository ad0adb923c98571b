package dev.liveset.io.libvirt.files;

import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.Xml;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Shows that a path means the same storage as on the VM's last host, which the type of a file system cannot. The host that
 * runs the VM writes a random stamp next to its disks, UEFI variables and TPM state, and into the {@link RunRecord}. A host
 * that finds another stamp refuses to start the VM.
 */
public final class Stamps {
    private static final String DISKS = "disks";

    private static final int MOST_LINKS = 40;

    /**
     * The location of some state.
     *
     * @param what names it in messages
     * @param key names it in the record, and is the same on every host
     */
    record Place(String what, String key, Path path, Path stampFile) {
        Place(String what, Path path, Path stampFile) {
            this(what, path.toString(), path, stampFile);
        }
    }

    private final LibvirtPaths paths;
    private final String vm;

    /** Each place with its images. A directory has one stamp, because every snapshot brings a new file. */
    private final Map<Place, List<Path>> places = new LinkedHashMap<>();

    /** The other places have only backing files. They get no first stamp, since each host may have its own template. */
    private final Set<Place> written = new HashSet<>();

    /** A storage pool can be removed under a running VM, and must not lose its stamp by that. */
    private final Set<String> poolKeys = new HashSet<>();

    public Stamps(FirmwareState firmware, LibvirtPaths paths, Xml domain) {
        this.paths = paths;
        vm = domain.child("uuid").content().toLowerCase(Locale.ROOT);
        firmware.places(domain).forEach(place -> places.put(place, List.of()));
        written.addAll(places.keySet());
        Disk.of(domain).stream().filter(Disk::keepsWrites).forEach(this::addChain);
    }

    private void addChain(Disk disk) {
        boolean isTop = true;
        for (Xml layer : disk.layers()) {
            Optional<Path> image = addSource(layer.child("source"), isTop);
            isTop = false;
            Set<Path> seen = new HashSet<>();
            while (Disk.continuesInImage(layer) && image.isPresent() && seen.add(image.get())) {
                image = Overlays.backingOf(image.get()).map(Path::normalize);
                image.ifPresent(backing -> addImage(String.valueOf(backing.getParent()), backing, false));
            }
        }
    }

    private Optional<Path> addSource(Xml source, boolean isWritten) {
        String pool = source.attribute("pool");
        if (pool.isEmpty()) {
            Optional<Path> file = StaleDisks.path(source.attribute("file"));
            file.ifPresent(image -> addImage(image.getParent().toString(), image, isWritten));
            return file;
        }
        String key = "pool:" + pool;
        poolKeys.add(key);
        Optional<Path> volume = paths.poolDirectory(pool)
                .flatMap(directory -> StaleDisks.path(directory + "/" + source.attribute("volume")));
        volume.ifPresent(image -> addImage(key, image, isWritten));
        return volume;
    }

    /** The stamp lies with the data, because a link to shared storage may be local to each host. */
    private void addImage(String directoryKey, Path image, boolean isWritten) {
        Path directory = target(image).getParent();
        if (directory != null && !StaleDisks.isOfDevices(directory.normalize())) {
            String key = directory.equals(image.getParent()) ? directoryKey : directoryKey + "/" + image.getFileName();
            // Two keys may lead to one directory.
            Place place =
                    new Place(DISKS, key, directory, directory.resolve(".liveset-" + HomeRecord.digest(vm + key)));
            places.computeIfAbsent(place, any -> new ArrayList<>()).add(image);
            if (isWritten) {
                written.add(place);
            }
        }
    }

    /** Unlike a real path, this also follows a link whose storage is missing. */
    private static Path target(Path image) {
        Path target = image;
        try {
            for (int links = 0; links < MOST_LINKS && Files.isSymbolicLink(target); links++) {
                target = target.resolveSibling(Files.readSymbolicLink(target));
            }
        } catch (IOException e) {
            // The link has just been removed.
        }
        return target;
    }

    /** Throws if this host does not see the copy that the VM used last. */
    public void check(RunRecord record, Path recordFile) throws IOException {
        for (Place place : places.keySet()) {
            String stamp = record.stamps().get(place.key);
            if (stamp != null && !has(place, stamp)) {
                throw new IOException("this host does not see the " + place.what + " that the VM has used last in "
                        + place.path + "; mount that storage as on the other hosts. If the data has moved, bring "
                        + place.stampFile.getFileName() + " along, or delete " + recordFile
                        + " to start with what this host has");
            }
        }
    }

    /**
     * Stamps what the running domain uses, and returns the stamps to record. A stamp file keeps the recorded stamp as well
     * as the new one, because this host may die before it records the new one.
     *
     * @param isNewHere whether the domain has just arrived on this host, where the state may be a copy that carries the
     *     recorded stamp
     */
    public Map<String, String> write(Map<String, String> recorded, boolean isNewHere) {
        Map<String, String> stamps = new TreeMap<>(recorded);
        stamps.keySet().retainAll(poolKeys);
        for (Place place : places.keySet()) {
            String former = recorded.getOrDefault(place.key, "");
            if (!place.what.equals(DISKS) && !has(place, former)) {
                former = ""; // A migration brings firmware state along, so the copy here is the latest.
            }
            // A running VM keeps its open files when their mount goes, so what the path shows then must not be stamped.
            if (!former.isEmpty() && (!isNewHere || !has(place, former))) {
                stamps.put(place.key, former);
            } else if ((written.contains(place) || !former.isEmpty()) && Files.exists(place.path)) {
                String stamp = UUID.randomUUID().toString();
                try {
                    DurableFile.replace(place.stampFile, stamp + "\n" + former + "\n");
                    stamps.put(place.key, stamp);
                } catch (IOException e) {
                    stamps.put(place.key, former); // The storage is full, or only libvirtd may write there.
                }
            }
        }
        stamps.values().removeIf(String::isEmpty);
        return stamps;
    }

    /** Puts a deleted stamp back next to images that the VM has open. libvirt lists it as a volume, which invites that. */
    public void restore(RunRecord record, Predicate<Path> isOpen) throws IOException {
        for (Place place : places.keySet()) {
            String stamp = record.stamps().get(place.key);
            if (stamp != null
                    && place.what.equals(DISKS)
                    && Files.notExists(place.stampFile)
                    && places.get(place).stream().allMatch(isOpen)) {
                DurableFile.replace(place.stampFile, stamp + "\n");
            }
        }
    }

    /** A stamp that cannot be deleted does no harm. */
    public void remove() {
        places.keySet().forEach(place -> place.stampFile.toFile().delete());
    }

    private static boolean has(Place place, String stamp) {
        DomainFile.refresh(place.stampFile.getParent());
        try {
            return Files.readAllLines(place.stampFile, StandardCharsets.ISO_8859_1)
                    .contains(stamp);
        } catch (IOException e) {
            return false;
        }
    }
}
