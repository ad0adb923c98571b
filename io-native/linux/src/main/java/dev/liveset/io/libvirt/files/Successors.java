package dev.liveset.io.libvirt.files;

import static dev.liveset.io.libvirt.files.FileTimes.ROUNDING_MILLIS;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.files.RunRecord.Mirror;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Finds the image to which a copy or a commit may have switched a disk, if the VM's host died before it could record
 * that. Until the switch the guest's writes reach the former image, and afterwards only the job's target.
 */
final class Successors {
    /** While a job runs, its host looks at the disks more often than this. */
    private static final long UNWATCHED_MILLIS = 5_000;

    private final Path look;
    private final FirmwareState firmware;
    private final LibvirtPaths paths;
    private final RunRecord record;

    Successors(VmId vm, TimeMarks marks, FirmwareState firmware, LibvirtPaths paths, RunRecord record) {
        look = marks.lastLook(vm);
        this.firmware = firmware;
        this.paths = paths;
        this.record = record;
    }

    /** Returns the name of that image. */
    Optional<String> of(RunRecord.Entry entry) throws IOException {
        Disk disk = entry.disk();
        if (!disk.keepsWrites() || disk.layers().isEmpty()) {
            return Optional.empty();
        }
        Optional<Path> top = DiskImages.path(disk.image())
                .or(() -> paths.volume(disk.xml().child("source")))
                .filter(Successors::isFile);
        if (entry.mirror().isPresent() && mayHaveSwitched(entry.mirror().get(), top)) {
            return entry.mirror().map(Mirror::image);
        }
        for (String backing : top.isPresent() ? disk.backingImages() : List.<String>of()) {
            Optional<Path> file = DiskImages.path(backing).filter(Successors::isFile);
            // A template may be any age, and its digest shows a commit.
            if (file.isPresent()
                    && !Templates.isRecordedApart(file.get(), record.stamps())
                    && !firmware.isLeftBehind(file.get())
                    && isWrittenLater(file.get(), top, UNWATCHED_MILLIS)) {
                return Optional.of(backing);
            }
        }
        return Optional.empty();
    }

    /**
     * Until a job is ready, it writes its target even for an idle guest, so only writes that its host did not watch count.
     */
    private boolean mayHaveSwitched(Mirror mirror, Optional<Path> top) throws IOException {
        Optional<Path> target = DiskImages.path(mirror.image());
        if (target.filter(Successors::isFile).isPresent()) {
            boolean isInStep = mirror.isReady() && top.isPresent();
            return isWrittenLater(target.get(), top, isInStep ? -ROUNDING_MILLIS : UNWATCHED_MILLIS);
        }
        // A device, a network disk or another host's local file tells nothing.
        boolean isDeleted = DiskImages.isDeleted(mirror.image()) && !firmware.isLeftBehind(target.orElseThrow());
        return mirror.isReady() && !isDeleted;
    }

    private boolean isWrittenLater(Path file, Optional<Path> top, long millisAfterLook) throws IOException {
        if (top.isPresent() && FileTimes.millisAfter(file, top.get()) <= ROUNDING_MILLIS) {
            return false;
        } else if (Files.exists(look) && FileTimes.millisAfter(file, look) <= millisAfterLook) {
            return false;
        }
        return FileTimes.ageMillis(file) > -ROUNDING_MILLIS; // Otherwise its server's clock was set back since.
    }

    private static boolean isFile(Path image) {
        return Shares.answers(image) && Files.isRegularFile(image);
    }
}
