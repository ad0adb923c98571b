package dev.liveset.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.liveset.LivesetException;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.formats.StatefileDump;
import dev.liveset.runtime.files.AtomicFiles;
import dev.liveset.runtime.files.PrivateFiles;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * The key files of a pool whose hosts are not given keys: one beside the statefile, and
 * a copy in each host's state directory. Only their owner can read them. All methods may block.
 */
@NullMarked
public final class KeyFiles {
    private KeyFiles() {}

    /** Returns the key file that belongs to a statefile: its path with {@code .key} appended. */
    public static Path beside(Path statefile) {
        return Path.of(statefile + ".key");
    }

    /** Returns a host's copy, the file {@code pool.key} in its state directory. */
    public static Path copyIn(Path directory) {
        return directory.resolve("pool.key");
    }

    /** Returns the keys of a host's copy, or none if it has no copy. Throws like {@link PoolKeys#read}. */
    public static PoolKeys stored(Path directory) {
        return Files.exists(copyIn(directory)) ? PoolKeys.read(copyIn(directory)) : PoolKeys.none();
    }

    /** Durably replaces a host's copy, as for a {@code KeyChange}. The host's next member uses it. */
    public static void store(Path directory, PoolKeys keys) throws IOException {
        AtomicFiles.publish(
                copyIn(PrivateFiles.createDirectories(directory)), keys.text().getBytes(UTF_8), "rw-------");
    }

    /**
     * Returns the key for formatting a statefile that is a file. It makes the key file unless there is one, so a second
     * attempt, or another host at the same time, gets the same key.
     */
    public static PoolKeys create(Path statefile) throws IOException {
        Path file = beside(statefile).toAbsolutePath();
        Path draft = Files.createTempFile(file.getParent(), ".liveset", ".tmp");
        try {
            AtomicFiles.sync(Files.writeString(draft, PoolKeys.random().text()));
            Files.createLink(file, draft); // Unlike a rename, a link never replaces a file.
            AtomicFiles.sync(file.getParent());
        } catch (FileAlreadyExistsException e) {
            // That key counts.
        } finally {
            Files.deleteIfExists(draft);
        }
        return PoolKeys.read(file);
    }

    /**
     * Returns the keys beside a statefile. It returns none if there is no such file, or if the statefile shows that the
     * file is left from another pool.
     *
     * @throws LivesetException if the statefile is signed, and the file cannot be read
     */
    public static PoolKeys find(Path statefile, StatefileVdi disk) throws IOException {
        try {
            PoolKeys keys = Files.exists(beside(statefile)) ? PoolKeys.read(beside(statefile)) : PoolKeys.none();
            return StatefileDump.needsOtherKeys(disk, keys) ? PoolKeys.none() : keys;
        } catch (LivesetException e) {
            if (StatefileDump.needsOtherKeys(disk, PoolKeys.none())) {
                throw e;
            }
            return PoolKeys.none();
        }
    }
}
