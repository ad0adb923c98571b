package dev.liveset.member.support;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.formats.ForeignContent;
import dev.liveset.codec.formats.PoolRecord;
import dev.liveset.runtime.files.PrivateFiles;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Makes new statefiles on this machine's storage. It overwrites no file or disk that holds anything else. */
record RealStatefiles(MemberSettings settings, MemberWorld world) implements NewStatefiles {
    @Override
    public Disk format(PoolConfig pool, StatefilePlace wanted, MemberWorld.Formatter formatter) throws IOException {
        Path file = fileAt(wanted.disk());
        if (file != null) {
            requireNothingLost(file, wanted.disk(), pool);
        }
        Disk disk = new Disk(wanted, file != null && !Files.exists(file, LinkOption.NOFOLLOW_LINKS));
        try {
            if (disk.isNewFile()) {
                PrivateFiles.touch(file);
            }
            if (file != null) {
                world.makeRoom(wanted.disk(), StatefileFormat.sizeBytes(pool, wanted.maxVms()));
            }
            try (StatefileVdi opened = settings.open(world, wanted.disk())) {
                if (file == null) {
                    requireUnused(opened, wanted.disk(), pool);
                }
                formatter.format(opened);
            }
            return disk;
        } catch (IOException | RuntimeException e) {
            discard(disk); // The next attempt would mistake it for an unrelated file.
            throw e;
        }
    }

    /** Returns null for a device, and for a name that only the application's function understands. */
    private Path fileAt(String location) {
        Path path = Path.of(location);
        if (path.isAbsolute()) {
            boolean isDevice = Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path);
            return isDevice ? null : path;
        } else if (settings.opener() == null || Files.exists(path)) {
            throw invalid("Give the new statefile by an absolute path that is the same on every host.");
        }
        return null;
    }

    private void requireNothingLost(Path file, String location, PoolConfig pool) throws IOException {
        Path plain = file.normalize();
        if (plain.startsWith("/dev") && !plain.startsWith("/dev/shm")) {
            throw invalid("There is no device " + file + "; attach it to every host first.");
        } else if (Files.isDirectory(file)) {
            throw invalid(file + " is a directory; give a new file in it.");
        } else if (!Files.isDirectory(file.getParent())) {
            throw invalid("The statefile " + file + " cannot be made: there is no directory " + file.getParent()
                    + "; make it, or give another path.");
        } else if (!Files.exists(file) || Files.size(file) == 0) {
            return;
        }
        try (StatefileVdi disk = settings.open(world, location)) {
            int unused = StatefileMove.maxVms(disk, pool, settings.keys());
        } catch (IOException | LivesetException e) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    file + " exists and is not a statefile of this pool; give a new file.",
                    e);
        }
    }

    /** A format names the content that it knows, but would overwrite any other, such as a database's raw volume. */
    private void requireUnused(StatefileVdi disk, String location, PoolConfig pool) throws IOException {
        if (PoolRecord.isBlank(disk) || ForeignContent.on(disk) != null) {
            return;
        }
        try {
            int unused = StatefileMove.maxVms(disk, pool, settings.keys());
        } catch (IOException e) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    location + " holds data, and is not a statefile of this pool. Give an empty disk. If nobody needs"
                            + " that data, first overwrite the disk's first MiB with zeros.",
                    e);
        }
    }

    @Override
    public void discard(Disk disk) throws IOException {
        if (disk.isNewFile()) {
            Files.deleteIfExists(Path.of(disk.place().disk()));
        }
    }

    /**
     * Asks the kernel whether the file that this process has open under that path was deleted. Unlike a file system that
     * is only unmounted, such a file cannot come back.
     */
    @Override
    public boolean wasDeleted(PoolConfig pool) {
        Path statefile = settings.path(pool.edition().statefile().disk());
        if (statefile == null || !statefile.isAbsolute()) {
            return false;
        }
        // Not by its real path: the directory may be on storage that hangs.
        String deleted = statefile.normalize() + " (deleted)";
        try (DirectoryStream<Path> open = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : open) {
                if (deleted.equals(target(descriptor))) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            return false;
        }
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException e) {
            return null; // Closed meanwhile.
        }
    }
}
