package dev.liveset.io.libvirt.files;

import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.Xml;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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

    /** The location of some state. {@code what} names it in messages. */
    record Place(String what, Path path, Path stampFile) {}

    private final List<Place> places;
    private final List<Path> images;

    public Stamps(FirmwareState firmware, Xml domain) {
        places = new ArrayList<>(firmware.places(domain));
        String vm = domain.child("uuid").content().toLowerCase(Locale.ROOT);
        images = Disk.of(domain).stream()
                .filter(Disk::keepsWrites)
                .flatMap(disk -> StaleDisks.path(disk.xml().child("source").attribute("file")).stream())
                .toList();
        // One stamp for a directory, because every snapshot brings a new file. Two paths may lead to one directory.
        images.stream()
                .map(Path::getParent)
                .filter(directory -> !StaleDisks.isOfDevices(directory))
                .distinct()
                .forEach(directory -> places.add(new Place(
                        DISKS, directory, directory.resolve(".liveset-" + HomeRecord.digest(vm + directory)))));
    }

    /** Throws if this host does not see the copy that the VM used last. */
    public void check(RunRecord record, Path recordFile) throws IOException {
        for (Place place : places) {
            String stamp = record.stamps().get(place.path.toString());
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
        Map<String, String> stamps = new TreeMap<>();
        for (Place place : places) {
            String path = place.path.toString();
            String former = recorded.getOrDefault(path, "");
            if (!place.what.equals(DISKS) && !has(place, former)) {
                former = ""; // A migration brings firmware state along, so the copy here is the latest.
            }
            // A running VM keeps its open files when their mount goes, so what the path shows then must not be stamped.
            if (!former.isEmpty() && (!isNewHere || !has(place, former))) {
                stamps.put(path, former);
            } else if (Files.exists(place.path)) {
                String stamp = UUID.randomUUID().toString();
                try {
                    DurableFile.replace(place.stampFile, stamp + "\n" + former + "\n");
                    stamps.put(path, stamp);
                } catch (IOException e) {
                    stamps.put(path, former); // The storage is full, or only libvirtd may write there.
                }
            }
        }
        stamps.values().removeIf(String::isEmpty);
        return stamps;
    }

    /** Puts a deleted stamp back next to images that the VM has open. libvirt lists it as a volume, which invites that. */
    public void restore(RunRecord record, Predicate<Path> isOpen) throws IOException {
        for (Place place : places) {
            String stamp = record.stamps().get(place.path.toString());
            if (stamp != null
                    && place.what.equals(DISKS)
                    && Files.notExists(place.stampFile)
                    && images.stream()
                            .filter(image -> image.getParent().equals(place.path))
                            .allMatch(isOpen)) {
                DurableFile.replace(place.stampFile, stamp + "\n");
            }
        }
    }

    /** A stamp that cannot be deleted does no harm. */
    public void remove() {
        places.forEach(place -> place.stampFile.toFile().delete());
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
