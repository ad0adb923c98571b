package dev.liveset.io.libvirt.files;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.files.StampCounts.Count;
import dev.liveset.io.libvirt.files.Stamps.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Counts up the stamps of a VM that runs on this host; see {@link StampCounts}. Counting may block on the storage. */
public final class StampCounter {
    /** @param openFiles returns the VM's open files with the name of an image; empty if this process cannot see them */
    private record Run(
            Map<Place, List<Path>> images, Map<String, String> stamps, Function<Path, Optional<List<Path>>> openFiles) {
        Optional<Boolean> hasOpen(Path image) {
            return openFiles.apply(image).map(files -> LibvirtPaths.includes(files, image));
        }
    }

    private final Path mark;
    private final Path endMark;
    /** The stamp of each place and the versions of its images when it was last counted. */
    private final Map<Place, List<Object>> counted = new HashMap<>();

    /** The version of the directory of each place's count at the last look. */
    private final Map<Place, List<Object>> seenDirectories = new HashMap<>();

    /** The images that the VM has had open. Where QEMU cannot be asked, as after a stop, they tell its storage from a copy. */
    private final Set<Object> ownFiles = ConcurrentHashMap.newKeySet();

    /** The time of each image that differed from the time of the VM's open file at the last look. */
    private final Map<Path, FileTime> lagging = new HashMap<>();

    private volatile Run run = new Run(Map.of(), Map.of(), image -> Optional.empty());
    private Run ended;
    private volatile boolean isBusy = true;

    public StampCounter(TimeMarks marks, VmId vm) {
        mark = marks.counts(vm);
        endMark = marks.ends(vm);
    }

    /** Sets what is counted, once the record with these stamps is stored. Does not wait for a count. */
    public void follow(Stamps stamps, Map<String, String> recorded, Function<Path, Optional<List<Path>>> openFiles) {
        Run next = new Run(stamps.images(), recorded, openFiles);
        boolean isFirst = ownFiles.isEmpty();
        next.images.values().stream()
                .flatMap(List::stream)
                .filter(image -> next.hasOpen(image).orElse(isFirst))
                .forEach(image -> fileKey(image).ifPresent(ownFiles::add));
        next.images.keySet().removeIf(place -> !recorded.containsKey(place.key()));
        run = next;
        isBusy = true;
    }

    private static Optional<Object> fileKey(Path image) {
        try {
            return Optional.ofNullable(
                    Files.readAttributes(image, BasicFileAttributes.class).fileKey());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private boolean wasOpen(Path image) {
        return fileKey(image).filter(ownFiles::contains).isPresent();
    }

    /** Whether the last look has found something to count. Does not block. */
    public boolean isBusy() {
        return isBusy;
    }

    /** Returns the directories that counting touches, beside the shared one. Does not block. */
    public List<Path> directories() {
        return run.images.keySet().stream().map(Place::path).toList();
    }

    /**
     * Outdates every copy that exists by now, even if the guest seems idle.
     *
     * @return the counts that the destination of a migration must find, for the domain's metadata
     * @throws IOException if the path of an image leads to another file than the VM has open
     */
    public synchronized String countForMigration() throws IOException {
        Run now = run;
        for (Map.Entry<Place, List<Path>> place : now.images.entrySet()) {
            List<Path> images = place.getValue();
            if (!isInUse(now, images) && images.stream().anyMatch(image -> isHidden(now, image))) {
                throw new IOException("its disks in " + place.getKey().path() + " are not the files that it has open."
                        + " Mount the former storage there again");
            }
        }
        counted.clear();
        countIfWritten();
        return StampCounts.noted(mark, now.images.keySet(), now.stamps).values().stream()
                .map(count -> count.name() + "=" + count.number())
                .collect(Collectors.joining(" "));
    }

    /** A VM whose open file is dead, as after a lost mount, has no later data than the path has. */
    private static boolean isHidden(Run run, Path image) {
        return run.openFiles.apply(image).orElse(List.of()).stream().anyMatch(Files::exists);
    }

    /** Counts the guest's last writes, and notes how the run has left its images. */
    public synchronized void finish() {
        Run last = run;
        if (!last.equals(ended)) {
            countIfWritten();
            try {
                KnownImages.noteEnd(endMark, last.stamps, this::wasOpen);
                ended = last;
            } catch (IOException e) {
                // The stamps still speak for the images.
            }
        }
    }

    /** Outdates the copies that lack a write of the guest. It also puts back a count that was deleted. */
    public void countIfWritten() {
        countIfWritten(DomainFile::version);
    }

    /** @param directoryVersions may answer for many VMs from one look, because most share the directory of their counts */
    public synchronized void countIfWritten(Function<Path, List<Object>> directoryVersions) {
        Run now = run;
        Map<Place, List<Object>> written = new HashMap<>();
        now.images.forEach((place, images) -> {
            // The versions come first, so that a write during the count leads to another.
            String stamp = now.stamps.get(place.key());
            List<Object> state =
                    List.of(stamp, images.stream().map(DomainFile::version).toList());
            boolean isCounted = state.equals(counted.get(place)) && !isCountGone(place, directoryVersions);
            // A newer stamp shows that the VM has gone on elsewhere.
            if (!isCounted && Stamps.isNewest(place, stamp)) {
                written.put(place, state);
            }
        });
        isBusy = !written.isEmpty();
        if (written.isEmpty()) {
            return;
        }
        counted.keySet().retainAll(now.images.keySet());
        Map<Place, Count> noted = StampCounts.noted(mark, now.images.keySet(), now.stamps);
        Map<Place, Count> counts = new HashMap<>(noted);
        for (Place place : List.copyOf(written.keySet())) {
            try {
                counted.remove(place);
                if (isInUse(now, now.images.get(place))) {
                    counts.put(place, countUp(now, place));
                } else {
                    written.remove(place);
                    voidIfLeftBehind(now, place);
                }
            } catch (IOException e) {
                written.remove(place); // The next call tries again.
            }
        }
        try {
            if (!counts.equals(noted)) {
                StampCounts.write(mark, counts.values());
            }
            counted.putAll(written);
        } catch (IOException e) {
            // An older mark only finds fewer copies, and the next call tries again.
        }
    }

    private boolean isCountGone(Place place, Function<Path, List<Object>> directoryVersions) {
        List<Object> version = directoryVersions.apply(place.countFile().getParent());
        boolean hasChanged = !version.equals(seenDirectories.put(place, version));
        return hasChanged && Files.notExists(place.countFile());
    }

    private boolean isInUse(Run run, List<Path> images) {
        return images.stream().anyMatch(image -> run.hasOpen(image).orElseGet(() -> wasOpen(image)));
    }

    /** The number goes on from any former stamp, so that one from an earlier migration is never too high. */
    private Count countUp(Run run, Place place) throws IOException {
        Path file = place.countFile();
        long last = Math.max(StampCounts.lastNumber(file, place), StampCounts.lastNumber(mark, place));
        Count count = new Count(file.getFileName().toString(), run.stamps.get(place.key()), last + 1);
        StampCounts.write(file, List.of(count));
        return count;
    }

    /**
     * Sets the count of a snapshot that was mounted over the VM's files to zero, once the guest has written to the
     * original, which no path may reach any more. Another mount of the same storage shows that write by the next look.
     */
    private void voidIfLeftBehind(Run run, Place place) throws IOException {
        String stamp = run.stamps.get(place.key());
        for (Path image : run.images.get(place)) {
            List<Path> open = run.openFiles.apply(image).orElse(List.of());
            FileTime former = lagging.remove(image);
            if (open.size() != 1 || StampCounts.numberAt(place, stamp) == 0) {
                continue;
            }
            FileTime ofOriginal = Files.getLastModifiedTime(open.get(0));
            FileTimes.refresh(image);
            FileTime atPath = Files.getLastModifiedTime(image);
            if (atPath.compareTo(ofOriginal) >= 0) {
                continue;
            } else if (atPath.equals(former)) {
                Path file = place.countFile();
                StampCounts.write(file, List.of(new Count(file.getFileName().toString(), stamp, 0)));
            }
            lagging.put(image, atPath);
        }
    }
}
