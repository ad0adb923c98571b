package dev.liveset.io.libvirt.files;

import dev.liveset.io.libvirt.files.Digests.Extent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The backing files of a VM. Each host may have its own file, and a shared one may be replaced, but the overlay is only
 * valid on the content that it was built on. So the record has a digest of that content.
 */
public final class Templates {
    private static final String KEY = "template:";

    /** Marks an image that the guest writes to, or once did. */
    private static final String OWN_KEY = "own:";

    /** The mirror of all VMs waits for this, and comes back for a slow digest. */
    private static final Duration NOTING = Duration.ofMillis(300);

    private static final Duration COMPARING = Duration.ofSeconds(10);

    /** How a file compares with the recorded template. */
    enum Match {
        SAME,
        DIFFERENT,
        BEING_READ
    }

    /** @param isComplete false while a template is being read */
    public record Noted(Map<String, String> digests, boolean isComplete) {}

    private final FirmwareState firmware;
    private final Stamps stamps;
    private final Digests digests;

    public Templates(FirmwareState firmware, LibvirtPaths paths, Stamps stamps) {
        this.firmware = firmware;
        this.stamps = stamps;
        digests = new Digests(paths.state().resolve("liveset-templates"));
    }

    /** Whether the record has a digest of the file, and the file is in none of the VM's own directories. */
    static boolean isRecordedApart(Path file, Map<String, String> recorded) {
        return recorded.containsKey(KEY + file);
    }

    /**
     * Beside the VM's images, a backing file is often the VM's own, and deleting a snapshot of the stopped VM writes to it.
     * That also removes the image above it, so the digest holds only together with that image.
     */
    private String keyOf(Path file, Map<String, String> recorded) {
        return stamps.isStamped(file, recorded)
                ? KEY + file + " under " + stamps.backingFiles().get(file)
                : KEY + file;
    }

    /**
     * Returns the marks to record for the VM's own images. An image keeps its mark when a snapshot makes it a base.
     *
     * @param written the stamps that are about to be recorded
     */
    public Map<String, String> ownImages(Map<String, String> recorded, Map<String, String> written) {
        Map<String, String> marks = new TreeMap<>();
        stamps.sharedImages().forEach((image, isTop) -> {
            if (isTop || recorded.containsKey(OWN_KEY + image) || isBaseWithCheckpoints(image, recorded, written)) {
                marks.put(OWN_KEY + image, "yes");
            }
        });
        return marks;
    }

    /** The pool may not have seen the snapshot, but only a guest's own image has checkpoints. A known template is not read. */
    private boolean isBaseWithCheckpoints(Path file, Map<String, String> recorded, Map<String, String> written) {
        boolean hasDigest = recorded.containsKey(keyOf(file, written));
        return !hasDigest && stamps.isStamped(file, written) && Overlays.hasBitmaps(file);
    }

    /**
     * The base of the VM's own snapshot is no template. QEMU writes to it without changing the chain, when a checkpoint is
     * deleted or a commit is aborted. So it gets no digest, and the stamp of its directory speaks for it.
     */
    private boolean isOwnBase(Path file, Map<String, String> recorded) {
        return recorded.containsKey(OWN_KEY + file) && stamps.isStamped(file, recorded);
    }

    /** Returns the recorded stamps without the digests, which each run calculates again. */
    public static Map<String, String> without(Map<String, String> recorded) {
        Map<String, String> rest = new TreeMap<>(recorded);
        rest.keySet().removeIf(key -> key.startsWith(KEY));
        return rest;
    }

    /**
     * Returns the digests to record for the running domain.
     *
     * @param written the stamps that are about to be recorded
     * @param isInUse whether a path still leads to the file that the VM reads
     */
    public Noted note(RunRecord record, Map<String, String> written, Predicate<Path> isInUse) {
        Map<String, String> noted = new TreeMap<>();
        boolean isComplete = true;
        for (Path file : stamps.backingFiles().keySet()) {
            // A local overlay is each host's own, and so is what it is built on. A commit is changing its target.
            if (firmware.isLeftBehind(stamps.topOf(file)) || record.isMirroredTo(file) || !Files.isRegularFile(file)) {
                continue;
            }
            if (isOwnBase(file, written)) {
                continue;
            }
            String key = keyOf(file, written);
            Optional<String> digest = Optional.ofNullable(record.stamps().get(key));
            // The VM changes a backing file only by a commit, and that changes its chain too.
            if ((digest.isEmpty() || record.hasChanges()) && isInUse.test(file)) {
                try {
                    // All hosts would read all of a shared file, which is rarely another one.
                    digest = digests.of(file, firmware.isLeftBehind(file) ? Extent.WHOLE : Extent.SAMPLES, NOTING);
                    isComplete &= digest.isPresent();
                } catch (IOException e) {
                    digest = Optional.empty(); // Only QEMU may read it.
                }
            }
            digest.ifPresent(text -> noted.put(key, text));
        }
        return new Noted(noted, isComplete);
    }

    /** Returns the recorded templates that the definition still builds on. */
    List<Path> files(Map<String, String> recorded) {
        return stamps.backingFiles().keySet().stream()
                .filter(file -> recorded.containsKey(keyOf(file, recorded)))
                .toList();
    }

    /**
     * Whether the image on top of the template was emptied after the last run, by a commit or to start over. An empty
     * overlay is valid on any content.
     */
    boolean hasEmptiedOverlay(Path file, KnownImages known) throws IOException {
        Path top = stamps.topOf(file);
        if (!known.hasShrunk(top)) {
            return false;
        }
        Optional<Overlays.Overlay> overlay = Overlays.read(top);
        return overlay.isPresent()
                && !overlay.get().hasWrites()
                && overlay.get().backing().equals(file.toRealPath());
    }

    /** Compares one of the {@link #files}. */
    Match compare(Path file, Map<String, String> recorded) throws IOException {
        String expected = recorded.get(keyOf(file, recorded));
        Extent extent = expected.startsWith(Extent.WHOLE.word()) ? Extent.WHOLE : Extent.SAMPLES;
        if (!expected.startsWith(extent.word() + " " + Files.size(file) + " ")) {
            return Match.DIFFERENT;
        }
        return digests.of(file, extent, COMPARING)
                .map(found -> found.equals(expected) ? Match.SAME : Match.DIFFERENT)
                .orElse(Match.BEING_READ);
    }
}
