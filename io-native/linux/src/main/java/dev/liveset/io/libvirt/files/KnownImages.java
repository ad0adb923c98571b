package dev.liveset.io.libvirt.files;

import static dev.liveset.io.libvirt.files.FileTimes.ROUNDING_MILLIS;

import dev.liveset.VmId;
import dev.liveset.runtime.files.SharedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Tells a VM's images from copies that a program such as {@code cp} or {@code rsync} has made. The record has the inode
 * number of each image that the VM writes to, which no such copy shares. When the run ends, its host notes the size and
 * time of each image, and from then on a copy that has those is as good as the original.
 *
 * <p>This needs no write beside the images, and works even if the record was copied along. A snapshot by the storage
 * itself keeps the inode numbers, so only {@link Stamps} and {@link StampCounts} can find that.
 */
public final class KnownImages {
    static final String KEY = "image:";

    /** Stands for the inode number of a backing file, and for one that other hosts may not see. */
    private static final String NO_INODE = "-";

    /** How the run has left an image. */
    private record End(long size, long modifiedMicros) {
        static End of(Path image) throws IOException {
            FileTimes.refresh(image);
            BasicFileAttributes found = Files.readAttributes(image, BasicFileAttributes.class);
            return new End(found.size(), found.lastModifiedTime().to(TimeUnit.MICROSECONDS));
        }

        /** Some programs copy only whole seconds. */
        long modifiedSeconds() {
            return TimeUnit.MICROSECONDS.toSeconds(modifiedMicros);
        }
    }

    private final VmId vm;
    private final TimeMarks marks;
    private final Map<String, String> recorded;

    KnownImages(VmId vm, TimeMarks marks, Map<String, String> recorded) {
        this.vm = vm;
        this.marks = marks;
        this.recorded = recorded;
    }

    /**
     * Returns the states to record for the running domain. Each is an inode number and a random token. The token is new on
     * each host, so that no end which a former host has noted can count for this run.
     *
     * @param hasOpen whether the VM has the file open to which a path leads; empty if that is unknown
     */
    public static Map<String, String> note(
            Stamps stamps, Map<String, String> recorded, boolean isNewHere, Function<Path, Optional<Boolean>> hasOpen) {
        Map<String, String> states = new TreeMap<>();
        stamps.sharedImages().forEach((image, isTop) -> {
            String former = recorded.get(KEY + image);
            boolean isFirstLook = former == null || isNewHere;
            if (hasOpen.apply(image).orElse(isFirstLook) && Files.isRegularFile(image)) {
                String inode = isTop && FirmwareState.hasCommonInodes(image) ? inodeOf(image) : NO_INODE;
                boolean isKnown = !isFirstLook && former.startsWith(inode + " ");
                states.put(KEY + image, isKnown ? former : inode + " " + UUID.randomUUID());
            } else if (former != null) {
                states.put(KEY + image, former); // The path no longer leads to the VM's file.
            }
        });
        return states;
    }

    private static String inodeOf(Path image) {
        try {
            return Long.toUnsignedString((Long) Files.getAttribute(image, "unix:ino"));
        } catch (IOException e) {
            return NO_INODE;
        }
    }

    /** Notes how a run has left those of its images that are still the files that it had open. */
    static void noteEnd(Path mark, Map<String, String> recorded, Predicate<Path> isOwn) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Map.Entry<String, String> state : recorded.entrySet()) {
            Optional<Path> image = Optional.of(state.getKey())
                    .filter(key -> key.startsWith(KEY))
                    .flatMap(key -> DiskImages.path(key.substring(KEY.length())))
                    .filter(isOwn);
            if (image.isPresent()) {
                End end = End.of(image.get());
                text.append(state.getValue() + " " + end.size + " " + end.modifiedMicros + "\n");
            }
        }
        if (!text.isEmpty()) {
            FileModes.directory(mark.getParent());
            DurableFile.replace(mark, text.toString());
        }
    }

    private Optional<End> endOf(Path image) {
        Path mark = marks.ends(vm);
        DomainFile.refresh(mark.getParent());
        Map<String, End> ends = new HashMap<>();
        try {
            SharedFile.readString(mark)
                    .lines()
                    .filter(line -> line.matches("\\S+ \\S+ \\d{1,18} \\d{1,18}"))
                    .map(line -> line.split(" ", 4))
                    .forEach(words -> ends.put(
                            words[0] + " " + words[1], new End(Long.parseLong(words[2]), Long.parseLong(words[3]))));
        } catch (IOException e) {
            // No end has been noted.
        }
        return Optional.ofNullable(ends.get(recorded.get(KEY + image)));
    }

    /** Returns the inode number that the record has for the image. */
    Optional<String> recordedInode(Path image) {
        return Optional.ofNullable(recorded.get(KEY + image))
                .map(state -> state.split(" ", 2)[0])
                .filter(inode -> !inode.equals(NO_INODE));
    }

    /** Whether the path leads to the very file that the VM has written to. */
    boolean isOriginal(Path image) {
        return recordedInode(image).filter(inodeOf(image)::equals).isPresent();
    }

    /** For a path that does not lead to the {@linkplain #isOriginal original}: whether its file may lack writes of the run. */
    boolean isOldCopy(Path image) throws IOException {
        if (recordedInode(image).isEmpty() || !Files.isRegularFile(image) || !FirmwareState.hasCommonInodes(image)) {
            return false;
        }
        Optional<End> end = endOf(image);
        if (end.isEmpty()) {
            return marks.isEndUnseen(vm);
        }
        // A later time proves nothing, because an operator may convert or repair the image of a stopped VM.
        return End.of(image).modifiedSeconds() < end.get().modifiedSeconds();
    }

    /** Returns how much later the file was written than the last run has left it; 0 if that is unknown. */
    long secondsAfterEnd(Path image) {
        try {
            Optional<End> end = endOf(image);
            return end.isEmpty()
                    ? 0
                    : End.of(image).modifiedSeconds() - end.get().modifiedSeconds();
        } catch (IOException e) {
            return 0;
        }
    }

    /** Whether an image of the last run was written after that run, and after the other file, which may have another clock. */
    boolean isWrittenAfter(Path image, Path other) {
        try {
            if (endOf(image).isPresent()) {
                return secondsAfterEnd(image) > 0 && FileTimes.millisAfter(image, other) > 0;
            }
            // With no end to confirm it, the times must say so both as they are and with the clocks compared.
            return recorded.containsKey(KEY + image)
                    && FileTimes.modifiedMillis(image) - FileTimes.modifiedMillis(other) > ROUNDING_MILLIS
                    && FileTimes.millisAfter(image, other) > ROUNDING_MILLIS;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether the file is smaller than the last run has left it. */
    boolean hasShrunk(Path image) {
        try {
            Optional<End> end = endOf(image);
            return end.isPresent() && End.of(image).size < end.get().size;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether the file has the size and time with which the last run has left the image. */
    boolean isAsLeft(Path image) {
        try {
            Optional<End> end = endOf(image);
            return end.isPresent() && end.get().equals(End.of(image));
        } catch (IOException e) {
            return false;
        }
    }
}
