package dev.liveset.io.libvirt.files;

import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.runtime.files.SharedFile;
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
 * that finds another stamp may be looking at an old copy. {@link StampCounts} cover the time between two stamps.
 */
public final class Stamps {
    static final String DISKS = "disks";

    /** libvirt lists every file of a storage pool as a volume, but cannot delete a directory that has files. */
    private static final String DIRECTORY = ".liveset";

    private static final int MOST_LINKS = 40;
    private static final int MOST_BYTES = 1024;

    /**
     * The location of some state.
     *
     * @param what names it in messages
     * @param key names it in the record, and is the same on every host
     * @param stampFiles copies of its stamp, of which any one counts
     */
    record Place(String what, String key, Path path, List<Path> stampFiles) {
        Path countFile() {
            return stampFiles.get(0).resolveSibling(stampFiles.get(0).getFileName() + ".count");
        }
    }

    private final FirmwareState firmware;
    private final String vm;

    /** Each place with its images. A directory has one stamp, because every snapshot brings a new file. */
    private final Map<Place, List<Path>> places = new LinkedHashMap<>();

    /** The other places have only backing files. They get no first stamp, since each host may have its own template. */
    private final Set<Place> written = new HashSet<>();

    /** Each backing file with the image at the top of its chain. */
    private final Map<Path, Path> tops = new LinkedHashMap<>();

    /** Each backing file with the image that is built directly on it. */
    private final Map<Path, Path> overlays = new LinkedHashMap<>();

    /** A storage pool can be removed under a running VM, and must not lose its stamp by that. */
    private final Set<String> poolKeys = new HashSet<>();

    public Stamps(FirmwareState firmware, LibvirtPaths paths, Xml domain) throws Shares.HangException {
        this.firmware = firmware;
        vm = domain.child("uuid").content().toLowerCase(Locale.ROOT);
        Shares.requireAnswers(firmware.paths(domain));
        firmware.places(domain).forEach(place -> places.put(place, List.of(place.path)));
        written.addAll(places.keySet());
        for (Disk disk : Disk.of(domain)) {
            if (disk.keepsWrites()) {
                List<DiskImages.Image> chain = DiskImages.of(disk, paths::volume);
                chain.forEach(this::add);
                addBackingFiles(chain);
            }
        }
    }

    private void addBackingFiles(List<DiskImages.Image> chain) {
        for (int layer = 1; layer < chain.size(); layer++) {
            Optional<Path> top = chain.get(0).path();
            Optional<Path> file = chain.get(layer).path();
            if (top.isPresent() && file.isPresent()) {
                tops.put(file.get(), top.get());
                overlays.put(file.get(), chain.get(layer - 1).path().orElse(top.get()));
            }
        }
    }

    /** Returns the copies of a stamp. Hosts of 0.5.0 and earlier know only the second. */
    static List<Path> filesIn(Path directory, String name) {
        return List.of(directory.resolve(DIRECTORY).resolve(name), directory.resolve(name));
    }

    private void add(DiskImages.Image image) {
        if (image.pool().isEmpty()) {
            DiskImages.path(image.source().attribute("file"))
                    .ifPresent(file -> add(file.getParent().toString(), file, image.isTop()));
        } else {
            String key = "pool:" + image.pool();
            poolKeys.add(key);
            image.path().ifPresent(volume -> add(key, volume, image.isTop()));
        }
    }

    /** The stamp lies with the data, because a link to shared storage may be local to each host. */
    private void add(String directoryKey, Path image, boolean isWritten) {
        Path directory = target(image).getParent();
        if (directory != null && !DiskImages.isOfDevices(directory.normalize())) {
            String key = directory.equals(image.getParent()) ? directoryKey : directoryKey + "/" + image.getFileName();
            // Two keys may lead to one directory.
            Place place =
                    new Place(DISKS, key, directory, filesIn(directory, ".liveset-" + HomeRecord.digest(vm + key)));
            places.computeIfAbsent(place, any -> new ArrayList<>()).add(image);
            if (isWritten) {
                written.add(place);
            }
        }
    }

    /** Unlike a real path, this also follows a link whose storage is missing. */
    private static Path target(Path image) {
        Path target = image;
        for (int links = 0; links < MOST_LINKS && Files.isSymbolicLink(target); links++) {
            target = Shares.target(target);
        }
        return target;
    }

    /**
     * Returns the stamps and the firmware state, whose loss or change could alter a verdict. A stamp's second copy matters
     * only after the first is lost.
     */
    List<Path> files() {
        List<Path> files = new ArrayList<>();
        for (Place place : places.keySet()) {
            files.add(place.stampFiles.get(0));
            if (!place.what.equals(DISKS)) {
                files.add(place.path);
            }
        }
        return files;
    }

    /** Returns the places of the disks, each with its images. */
    Map<Place, List<Path>> images() {
        Map<Place, List<Path>> images = new LinkedHashMap<>(places);
        images.keySet().removeIf(place -> !place.what.equals(DISKS));
        return images;
    }

    /** Returns each image that other hosts reach too, and whether it is the top of its chain. */
    Map<Path, Boolean> sharedImages() {
        Map<Path, Boolean> shared = new LinkedHashMap<>();
        images().forEach((place, images) -> {
            if (!firmware.isLeftBehind(place.path)) {
                images.forEach(image -> shared.put(image, !tops.containsKey(image)));
            }
        });
        return shared;
    }

    /** Returns the image at the top of a backing file's chain. */
    Path topOf(Path backingFile) {
        return tops.get(backingFile);
    }

    /** Returns each backing file with the image that is built directly on it. */
    Map<Path, Path> backingFiles() {
        return overlays;
    }

    /** Whether the image is in a directory that has a recorded stamp, because the VM writes there or once did. */
    boolean isStamped(Path image, Map<String, String> recorded) {
        return places.entrySet().stream()
                .anyMatch(place -> recorded.containsKey(place.getKey().key)
                        && place.getValue().contains(image));
    }

    /** Returns the places at which this host does not see the copy that the VM used last. */
    List<Place> unseen(Map<String, String> recorded) {
        return places.keySet().stream()
                .filter(place -> recorded.containsKey(place.key) && !has(place, recorded.get(place.key)))
                .toList();
    }

    /** Returns the recorded stamps without those that a start has overruled, so that these places get new ones. */
    public Map<String, String> withoutUnseen(Map<String, String> recorded) {
        Map<String, String> rest = new TreeMap<>(recorded);
        unseen(recorded).forEach(place -> rest.remove(place.key));
        return rest;
    }

    /** Whether the VM's host has stamped the directory in which this host has the file. */
    public boolean covers(Path image, RunRecord record) {
        return places.keySet().stream()
                .anyMatch(place ->
                        holds(place, image) && has(place, record.stamps().get(place.key)));
    }

    private static boolean holds(Place place, Path image) {
        return place.path.equals(target(image).getParent());
    }

    /**
     * Stamps what the running domain uses, and returns the stamps to record. A stamp file keeps the recorded stamp as well
     * as the new one, because this host may die before it records the new one.
     *
     * @param isNewHere whether the domain has just arrived on this host, where the state may be a copy that carries the
     *     recorded stamp
     * @param isInUse whether the path of an image still leads to the VM's file
     * @param ownDisks the VM's real images among this host's local files
     */
    public Map<String, String> write(
            Map<String, String> recorded, boolean isNewHere, Predicate<Path> isInUse, List<String> ownDisks) {
        Map<String, String> stamps = new TreeMap<>(recorded);
        stamps.keySet().retainAll(poolKeys);
        for (Place place : places.keySet()) {
            String former = recorded.getOrDefault(place.key, "");
            if (!place.what.equals(DISKS) && !has(place, former)) {
                former = ""; // A migration brings firmware state along, so the copy here is the latest.
            }
            // A running VM keeps its open files when their mount goes, so what the path shows then must not be stamped.
            if (place.what.equals(DISKS) && firmware.isLeftBehind(place.path)) {
                // No other host could have the stamp of a local disk.
                boolean isOwn = ownDisks.stream().anyMatch(image -> holds(place, Path.of(image)));
                stamps.put(place.key, isOwn ? "" : former);
            } else if (!former.isEmpty() && !(isNewHere && has(place, former) && uses(place, isInUse))) {
                stamps.put(place.key, former);
            } else if ((written.contains(place) || !former.isEmpty()) && Files.exists(place.path)) {
                String stamp = UUID.randomUUID().toString();
                stamps.put(place.key, store(place.stampFiles, stamp + "\n" + former + "\n") ? stamp : former);
            }
        }
        stamps.values().removeIf(String::isEmpty);
        return stamps;
    }

    private boolean uses(Place place, Predicate<Path> isInUse) {
        return !place.what.equals(DISKS) || places.get(place).stream().anyMatch(isInUse);
    }

    /** Returns false if the storage is full, or only libvirtd may write there. */
    private static boolean store(List<Path> files, String text) {
        try {
            for (Path file : files) {
                if (file.getParent().endsWith(DIRECTORY)) {
                    FileModes.directory(file.getParent());
                }
                DurableFile.replace(file, text);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Closes the stamps of an earlier release to other users. */
    public void tighten() {
        places.keySet().forEach(place -> place.stampFiles.forEach(FileModes::tightenAll));
    }

    /** Completes the copies of each stamp where one is left, or where the running VM has all files open. */
    public void repair(RunRecord record, Predicate<Path> isOpen) {
        places.forEach((place, images) -> {
            String stamp = record.stamps().get(place.key);
            List<Path> lacking = place.stampFiles.stream()
                    .filter(file -> stamp != null && !has(file, stamp))
                    .toList();
            if (!lacking.isEmpty()
                    && (lacking.size() < place.stampFiles.size()
                            || images.stream().allMatch(isOpen))) {
                store(lacking, stamp + "\n");
            }
        });
    }

    /** A stamp that cannot be deleted does no harm. The last VM takes the directory with it. */
    public void remove() {
        for (Place place : places.keySet()) {
            place.countFile().toFile().delete();
            for (Path file : place.stampFiles) {
                file.toFile().delete();
                file.resolveSibling(DIRECTORY).toFile().delete();
            }
        }
    }

    private static boolean has(Place place, String stamp) {
        return place.stampFiles.stream().anyMatch(file -> has(file, stamp));
    }

    /** Whether no host has written a stamp there after this one. */
    static boolean isNewest(Place place, String stamp) {
        return place.stampFiles.stream().anyMatch(file -> lines(file).indexOf(stamp) == 0);
    }

    private static boolean has(Path file, String stamp) {
        return stamp != null && lines(file).contains(stamp);
    }

    private static List<String> lines(Path file) {
        DomainFile.refresh(file.getParent());
        try {
            return new String(SharedFile.readBytes(file, MOST_BYTES), StandardCharsets.ISO_8859_1)
                    .lines()
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }
}
