package dev.liveset.io.libvirt.files;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.files.Stamps.Place;
import dev.liveset.runtime.files.SharedFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Finds a snapshot or replica that was made during a run, and so has the run's stamp and inode numbers. While the guest writes, its host counts the stamp
 * up, first beside the images and then in a mark among the shared files. So the real storage never has a lower count
 * than the mark, whatever has failed in between. The hook makes the same comparison for an incoming migration.
 */
public final class StampCounts {
    private static final int MOST_BYTES = 1 << 20;

    /** @param name that of the file beside the images, which is the same on every host */
    record Count(String name, String stamp, long number) {
        /** Its length stays the same, so that counting needs no space and changes a single sector. */
        String line() {
            return String.format(Locale.ROOT, "%s %s %012d\n", name, stamp, number);
        }
    }

    /** What was found in a VM's mark, and had not been reached here. */
    private record Finding(List<Object> stampVersions, Map<Place, Count> missed) {}

    private final Map<VmId, Finding> findings = new ConcurrentHashMap<>();

    /**
     * Returns the places that are behind the mark. A regular check must leave the files of another host's VM alone, so
     * this reads the mark again only when a stamp's file has changed, as by a new mount.
     */
    Collection<Place> behindAtLastChange(VmId vm, Path mark, Collection<Place> places, Map<String, String> recorded) {
        List<Object> versions = places.stream()
                .<Object>map(place -> List.of(
                        recorded.getOrDefault(place.key(), ""),
                        DomainFile.version(place.stampFiles().get(0))))
                .toList();
        Finding last = findings.get(vm);
        boolean isSame = last != null && last.stampVersions.equals(versions);
        Map<Place, Count> missed = missed(isSame ? last.missed : noted(mark, places, recorded));
        findings.put(vm, new Finding(versions, missed));
        return missed.keySet();
    }

    /** Returns the places that are behind the mark now. */
    static Collection<Place> behind(Path mark, Collection<Place> places, Map<String, String> recorded) {
        return missed(noted(mark, places, recorded)).keySet();
    }

    private static Map<Place, Count> missed(Map<Place, Count> noted) {
        Map<Place, Count> missed = new HashMap<>(noted);
        missed.entrySet().removeIf(one -> numberAt(one.getKey(), one.getValue().stamp) >= one.getValue().number);
        return missed;
    }

    /** Returns the mark's counts of the recorded stamps. A host that does not count may have written newer stamps. */
    static Map<Place, Count> noted(Path mark, Collection<Place> places, Map<String, String> recorded) {
        List<Count> counts = read(mark);
        Map<Place, Count> noted = new HashMap<>();
        for (Place place : places) {
            find(counts, place, recorded.get(place.key())).ifPresent(count -> noted.put(place, count));
        }
        return noted;
    }

    /** Returns 0 if the stamp has no count there. */
    static long numberAt(Place place, String stamp) {
        return find(read(place.countFile()), place, stamp).map(Count::number).orElse(0L);
    }

    /** Returns the number that a count or a mark has for the place, whatever its stamp; 0 for none. */
    static long lastNumber(Path file, Place place) {
        String name = place.countFile().getFileName().toString();
        return read(file).stream()
                .filter(count -> count.name.equals(name))
                .mapToLong(Count::number)
                .max()
                .orElse(0);
    }

    private static Optional<Count> find(List<Count> counts, Place place, String stamp) {
        String name = place.countFile().getFileName().toString();
        return counts.stream()
                .filter(count -> count.name.equals(name) && count.stamp.equals(stamp))
                .findFirst();
    }

    private static List<Count> read(Path file) {
        DomainFile.refresh(file.getParent());
        try {
            return new String(SharedFile.readBytes(file, MOST_BYTES), StandardCharsets.ISO_8859_1)
                    .lines()
                    .filter(line -> line.matches("\\S+ \\S+ \\d{12}"))
                    .map(line -> line.split(" ", 3))
                    .map(words -> new Count(words[0], words[1], Long.parseLong(words[2])))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns when the counts would outlast a power cut of the server. Only a new length changes the directory. */
    static void write(Path file, Collection<Count> counts) throws IOException {
        String text = counts.stream().map(Count::line).collect(Collectors.joining());
        if (Files.isRegularFile(file) && Files.size(file) == text.length()) {
            SharedFile.overwrite(file, text.getBytes(StandardCharsets.UTF_8));
        } else {
            FileModes.directory(file.getParent());
            DurableFile.replace(file, text);
        }
    }
}
