package dev.liveset.io.libvirt.files;

import static dev.liveset.io.libvirt.files.FileTimes.ROUNDING_MILLIS;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.runtime.files.SharedFile;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Files that note a moment. Some shares, such as CephFS, take a file's time from its writer, so a mark expires when it
 * has stayed the same for long enough by the reader's own clock. The marks have a directory of their own, because each change
 * of a directory makes NFS clients look all its files up again. Those that an idle host renews keep their file on NFS 4, where a
 * new name would conflict with an absent host's delegation of the directory (RECOVERY, "NFS outages").
 */
public final class TimeMarks {
    /** The mark of a host that died during a start counts this long. */
    private static final long START_MILLIS = 300_000;

    /** The list of a host that no longer renews it counts this long. */
    private static final long PLAIN_MILLIS = 60_000;

    /** The mark of a migration that is no longer renewed counts this long. */
    private static final long MIGRATION_MILLIS = 30_000;

    /** A tool that has undefined a domain gets this long to delete its disks too. */
    private static final long UNDEFINED_MILLIS = 600_000;

    private static final String PLAIN = "plain";
    private static final String MIGRATIONS = "migrations";
    private static final String STARTING = ".starting";
    private static final String LOOKING = ".looking";
    private static final String MIRRORED = ".mirrored";
    private static final String RUNNING = ".running";
    private static final String COUNTS = ".counts";
    private static final String ENDS = ".ends";
    private static final String SAVED = ".saved-to-file";
    private static final String UNDEFINED = ".undefined";
    private static final String HANDED_OVER = ".handed-over";
    private static final Map<String, String> FIRMWARE =
            Map.of(FirmwareState.TPM, ".tpm", FirmwareState.VARIABLES, ".variables");

    /** The time that a mark had, and since when this process has seen that. */
    private record Sighting(long modifiedMillis, long sinceNanos) {}

    private static final Map<File, Sighting> SIGHTINGS = new ConcurrentHashMap<>();

    private final Path directory;
    private final LongSupplier nanoTime;

    TimeMarks(Path directory) {
        this(directory, System::nanoTime);
    }

    public TimeMarks(Path directory, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.directory = directory;
    }

    private Path path(VmId vm, String ending) {
        return directory.resolve(vm + ending);
    }

    /** Whether the mark exists, and may have been written within the given time. */
    private boolean isRecent(File mark, long millis) {
        Sighting now = new Sighting(mark.lastModified(), nanoTime.getAsLong());
        if (now.modifiedMillis == 0) {
            return false;
        } else if (!SIGHTINGS.containsKey(mark)) {
            SIGHTINGS.keySet().removeIf(other -> other.getParent().equals(mark.getParent()) && !other.exists());
        }
        Sighting first = SIGHTINGS.merge(mark, now, (old, any) -> old.modifiedMillis == now.modifiedMillis ? old : now);
        return now.sinceNanos - first.sinceNanos < TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private boolean set(VmId vm, String ending) {
        try {
            FileModes.directory(directory);
            Files.deleteIfExists(path(vm, ending));
            SharedFile.write(path(vm, ending), new byte[0]);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Tells the other hosts that this one is starting the VM. Returns false if the storage takes no data. */
    public boolean beginStart(VmId vm) {
        try {
            return set(vm, STARTING) && Files.size(SharedFile.write(path(vm, STARTING), new byte[] {'\n'})) > 0;
        } catch (IOException e) {
            return false;
        }
    }

    public void endStart(VmId vm) {
        path(vm, STARTING).toFile().delete();
    }

    /** Whether some host is starting the VM. */
    public boolean isStarting(VmId vm) {
        DomainFile.refresh(directory);
        return isRecent(path(vm, STARTING).toFile(), START_MILLIS);
    }

    private Path path(String socket, UUID migration) {
        return directory.resolve(MIGRATIONS).resolve(HomeRecord.digest(socket) + "." + migration);
    }

    /** Marks a migration to the socket with this URI, and returns whether it is the only one. */
    public boolean beginMigration(String socket, UUID migration) throws IOException {
        Path own = path(socket, migration);
        FileModes.directory(directory);
        FileModes.directory(own.getParent());
        SharedFile.write(own, new byte[0]);
        String start = HomeRecord.digest(socket);
        File[] marks = own.getParent().toFile().listFiles((parent, name) -> name.startsWith(start));
        if (marks == null) {
            throw new IOException(own.getParent() + " cannot be listed");
        }
        for (File other : marks) {
            if (!other.equals(own.toFile())) {
                DomainFile.refresh(other.toPath());
                if (isRecent(other, MIGRATION_MILLIS)) {
                    return false;
                }
                other.delete();
            }
        }
        return true;
    }

    public void renewMigration(String socket, UUID migration) {
        try {
            SharedFile.write(path(socket, migration), new byte[] {'\n'});
        } catch (IOException e) {
            // The mark outlasts the moment in which the migration connects, and only then can two be mixed up.
        }
    }

    public void endMigration(String socket, UUID migration) {
        path(socket, migration).toFile().delete();
    }

    /** Replaces a host's list of its running domains outside the pool. */
    public void listPlainDomains(String host, String text) throws IOException {
        Path lists = directory.resolve(PLAIN);
        if (text.isEmpty()) {
            Files.deleteIfExists(lists.resolve(host));
        } else if (!renew(lists.resolve(host), text)) {
            FileModes.directory(directory);
            FileModes.directory(lists);
            DurableFile.replace(lists.resolve(host), text);
        }
    }

    /** Writes the file again in place if it has this text already, so that no reader can see a mixture. */
    private static boolean renew(Path file, String text) {
        try {
            boolean isSame = SharedFile.readString(file).equals(text);
            if (isSame) {
                SharedFile.overwrite(file, text.getBytes(StandardCharsets.UTF_8));
            }
            return isSame;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the recent lists by host. */
    public Map<String, String> plainDomains() {
        DomainFile.refresh(directory);
        File[] files = directory.resolve(PLAIN).toFile().listFiles((parent, name) -> !name.contains("."));
        Map<String, String> lists = new HashMap<>();
        for (File file : files == null ? new File[0] : files) {
            try {
                // First, because it makes NFS fetch the file's time.
                String text = SharedFile.readString(file.toPath());
                if (isRecent(file, PLAIN_MILLIS)) {
                    lists.put(file.getName(), text);
                }
            } catch (IOException e) {
                // One host's damaged or withdrawn list must not keep all VMs down.
            }
        }
        return lists;
    }

    /** Takes the time before a look at the domain, because a write afterwards could hang, and vouch for too much. */
    public boolean beginLook(VmId vm) {
        try {
            if (SharedFile.isOnNfs4(path(vm, LOOKING))) {
                SharedFile.overwrite(path(vm, LOOKING), new byte[] {'\n'});
                return true;
            }
        } catch (IOException e) {
            // It is missing, or the share is full, where an empty file may still fit.
        }
        return set(vm, LOOKING);
    }

    /** Notes that the shared files had the VM's disks at the time of {@link #beginLook}. */
    public void confirmLook(VmId vm) {
        Path looking = path(vm, LOOKING);
        File mirrored = path(vm, MIRRORED).toFile();
        try {
            boolean isOnNfs4 = SharedFile.isOnNfs4(looking);
            if (isOnNfs4 && mirrored.setLastModified(FileTimes.modifiedMillis(looking))) {
                return;
            }
            if (looking.toFile().renameTo(mirrored) && isOnNfs4) {
                set(vm, LOOKING); // For the next look.
            }
        } catch (IOException e) {
            // An older mark only vouches for less.
        }
    }

    /** Tells the VM's next home that the definition misses no snapshot of the last run. */
    public void vouchForHandover(VmId vm) {
        set(vm, HANDED_OVER);
    }

    /** Removes the mark of {@link #vouchForHandover}, and returns whether it was there. */
    public boolean takeHandover(VmId vm) {
        DomainFile.refresh(directory);
        return path(vm, HANDED_OVER).toFile().delete();
    }

    /** Notes that {@code virsh save} has ended this run. Only the operator knows the file that has the memory. */
    public void noteSaved(VmId vm, String run) throws IOException {
        FileModes.directory(directory);
        SharedFile.write(path(vm, SAVED), run.getBytes(StandardCharsets.UTF_8));
    }

    public void forgetSaved(VmId vm) throws IOException {
        Files.deleteIfExists(path(vm, SAVED));
    }

    boolean isSaved(VmId vm, String run) throws IOException {
        DomainFile.refresh(directory);
        return Files.exists(path(vm, SAVED))
                && SharedFile.readString(path(vm, SAVED)).equals(run);
    }

    /** Notes that another tool has undefined the VM's domain. */
    public void noteUndefined(VmId vm) {
        set(vm, UNDEFINED);
    }

    public boolean wasUndefined(VmId vm) {
        return path(vm, UNDEFINED).toFile().exists();
    }

    /** Removes the mark of {@link #noteUndefined} if it is old. */
    public void expireUndefined(VmId vm) {
        if (!isRecent(path(vm, UNDEFINED).toFile(), UNDEFINED_MILLIS)) {
            path(vm, UNDEFINED).toFile().delete();
        }
    }

    public boolean hasLook(VmId vm) {
        return Files.exists(path(vm, MIRRORED));
    }

    /** Whether the VM's disks were mirrored after the last write to this file, whose server may have another clock. */
    boolean isMirroredSince(VmId vm, Overlays.Overlay overlay) {
        DomainFile.refresh(directory);
        try {
            return FileTimes.millisAfter(overlay.file(), lastLook(vm)) < -ROUNDING_MILLIS;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the file whose time is that of the last confirmed look. */
    Path lastLook(VmId vm) {
        return path(vm, MIRRORED);
    }

    /** Returns the file that has the {@link StampCounts}. */
    public Path counts(VmId vm) {
        return path(vm, COUNTS);
    }

    /** Returns the file that says how the last run has left its {@link KnownImages}. */
    Path ends(VmId vm) {
        return path(vm, ENDS);
    }

    /** Notes that a run is under way, until {@link #noteEnd}. Returns false if that fails. */
    public boolean noteRun(VmId vm) {
        return isEndUnseen(vm) || set(vm, RUNNING);
    }

    /** Notes that the VM's home has seen the run to its end. */
    public void noteEnd(VmId vm) {
        if (isEndUnseen(vm)) {
            path(vm, RUNNING).toFile().delete();
        }
    }

    /** For a VM that does not run: whether its disks may have changed after the last look. */
    boolean isEndUnseen(VmId vm) {
        DomainFile.refresh(directory);
        return Files.exists(path(vm, RUNNING));
    }

    /** Notes which firmware state the VM has, so that it is missed even after its path was edited. */
    public void noteFirmware(VmId vm, FirmwareState firmware, Xml domain) {
        FIRMWARE.forEach((what, ending) -> {
            List<Stamps.Place> places = firmware.places(domain).stream()
                    .filter(place -> place.what().equals(what))
                    .toList();
            if (places.isEmpty()) {
                path(vm, ending).toFile().delete();
            } else if (!hasHad(vm, what) && places.stream().noneMatch(FirmwareState::isBlank)) {
                set(vm, ending);
            }
        });
    }

    boolean hasHad(VmId vm, String firmwareState) {
        DomainFile.refresh(directory);
        return Files.exists(path(vm, FIRMWARE.get(firmwareState)));
    }

    void remove(VmId vm) {
        Stream.concat(
                        Stream.of(STARTING, LOOKING, MIRRORED, RUNNING, COUNTS, ENDS, HANDED_OVER, SAVED, UNDEFINED),
                        FIRMWARE.values().stream())
                .forEach(ending -> path(vm, ending).toFile().delete());
    }
}
