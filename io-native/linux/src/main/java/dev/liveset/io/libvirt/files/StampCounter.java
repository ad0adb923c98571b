package dev.liveset.io.libvirt.files;

import dev.liveset.io.libvirt.files.StampCounts.Count;
import dev.liveset.io.libvirt.files.Stamps.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Counts up the stamps of a VM that runs on this host; see {@link StampCounts}. Counting may block on the storage. */
public final class StampCounter {
    /** @param hasOpen whether the VM has the file open to which a path leads; empty if that is unknown */
    private record Run(
            Map<Place, List<Path>> images, Map<String, String> stamps, Function<Path, Optional<Boolean>> hasOpen) {}

    private final Path mark;
    /** The versions of each place's images and count when it was last counted, or found to be other storage. */
    private final Map<Place, List<Object>> counted = new HashMap<>();

    /** The images that the VM has had open. Where QEMU cannot be asked, as after a stop, they tell its storage from a copy. */
    private final Set<Object> ownFiles = ConcurrentHashMap.newKeySet();

    private volatile Run run = new Run(Map.of(), Map.of(), image -> Optional.empty());

    public StampCounter(Path mark) {
        this.mark = mark;
    }

    /** Sets what is counted, once the record with these stamps is stored. Does not wait for a count. */
    public void follow(Stamps stamps, Map<String, String> recorded, Function<Path, Optional<Boolean>> hasOpen) {
        Map<Place, List<Path>> images = stamps.images();
        images.keySet().removeIf(place -> !recorded.containsKey(place.key()));
        boolean isFirst = ownFiles.isEmpty();
        images.values().stream()
                .flatMap(List::stream)
                .filter(image -> hasOpen.apply(image).orElse(isFirst))
                .forEach(image -> fileKey(image).ifPresent(ownFiles::add));
        run = new Run(images, recorded, hasOpen);
    }

    private static Optional<Object> fileKey(Path image) {
        try {
            return Optional.ofNullable(
                    Files.readAttributes(image, BasicFileAttributes.class).fileKey());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the directories that counting touches, beside the shared one. Does not block. */
    public List<Path> directories() {
        return run.images.keySet().stream().map(Place::path).toList();
    }

    /** Outdates every copy that exists by now, even if the guest seems idle. */
    public synchronized void count() {
        counted.clear();
        countIfWritten();
    }

    /** Outdates the copies that lack a write of the guest. It also puts back a count that was deleted. */
    public synchronized void countIfWritten() {
        Run now = run;
        Map<Place, List<Object>> written = new HashMap<>();
        now.images.forEach((place, images) -> {
            // The versions come first, so that a write during the count leads to another.
            List<Object> versions =
                    images.stream().<Object>map(DomainFile::version).toList();
            boolean isCounted = state(now, place, versions).equals(counted.get(place));
            // A newer stamp shows that the VM has gone on elsewhere.
            if (!isCounted && Stamps.isNewest(place, now.stamps.get(place.key()))) {
                written.put(place, versions);
            }
        });
        if (written.isEmpty()) {
            return;
        }
        counted.keySet().retainAll(now.images.keySet());
        Map<Place, Count> noted = StampCounts.noted(mark, now.images.keySet(), now.stamps);
        Map<Place, Count> counts = new HashMap<>(noted);
        for (Place place : List.copyOf(written.keySet())) {
            try {
                countUp(now, place, noted.containsKey(place) ? noted.get(place).number() : 0)
                        .ifPresent(count -> counts.put(place, count));
            } catch (IOException e) {
                written.remove(place); // The next call tries again.
            }
        }
        try {
            if (!counts.equals(noted)) {
                StampCounts.write(mark, counts.values());
            }
            written.forEach((place, versions) -> counted.put(place, state(now, place, versions)));
        } catch (IOException e) {
            // An older mark only finds fewer copies, and the next call tries again.
        }
    }

    private static List<Object> state(Run run, Place place, List<Object> versions) {
        return List.of(run.stamps.get(place.key()), versions, DomainFile.version(place.countFile()));
    }

    /** Returns empty if a copy has been mounted over the files that it has open. */
    private Optional<Count> countUp(Run run, Place place, long noted) throws IOException {
        String stamp = run.stamps.get(place.key());
        long found = StampCounts.numberAt(place, stamp);
        List<Path> images = run.images.get(place);
        boolean seemsOwn =
                images.stream().flatMap(image -> fileKey(image).stream()).anyMatch(ownFiles::contains);
        boolean isInUse =
                images.stream().anyMatch(image -> run.hasOpen.apply(image).orElse(seemsOwn));
        if (!isInUse) {
            return Optional.empty();
        }
        Path file = place.countFile();
        Count count = new Count(file.getFileName().toString(), stamp, Math.max(found, noted) + 1);
        StampCounts.write(file, List.of(count));
        return Optional.of(count);
    }
}
