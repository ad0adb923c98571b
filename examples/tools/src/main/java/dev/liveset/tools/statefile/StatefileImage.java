package dev.liveset.tools.statefile;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.formats.StatefileDump;
import dev.liveset.daemon.config.KeyOption;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.io.BlockDeviceVdi;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.words.IoReason;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Opens a statefile for inspection. A regular file is opened read-only; a block device bypasses the page cache. */
final class StatefileImage implements StatefileVdi {
    private final FileChannel file;

    private StatefileImage(FileChannel file) {
        this.file = file;
    }

    /** Opens the statefile for inspection. Throws {@link LivesetException} if it is missing or too small. */
    static StatefileVdi open(Path path) {
        if (StatefileDisk.isEtcd(path)) {
            return StatefileDisk.open(path);
        }
        if (!Files.exists(path) || Files.isDirectory(path)) {
            throw new LivesetException(
                    Code.CANNOT_ACCESS_STATEFILE,
                    "There is no statefile at " + path + "; give the path of a file or block device.");
        }
        if (!Files.isRegularFile(path)) {
            return BlockDeviceVdi.open(path);
        }
        try {
            long bytes = Files.size(path);
            if (bytes < ALIGNMENT_BYTES) {
                throw new LivesetException(
                        Code.INVALID_STATEFILE,
                        "The file " + path + " has " + bytes + " bytes and is not a statefile; give the path of one.");
            }
            return new StatefileImage(FileChannel.open(path, StandardOpenOption.READ));
        } catch (IOException e) {
            throw new LivesetException(
                    Code.CANNOT_ACCESS_STATEFILE,
                    "The statefile " + path + " cannot be opened: " + IoReason.of(e) + ".",
                    e);
        }
    }

    /** Everything in the statefile at this path; the key file may be null. */
    static StatefileDump dump(Path path, Path keyFile) throws IOException {
        try (StatefileVdi image = open(path)) {
            return StatefileDump.of(image, keys(keyFile));
        }
    }

    /** Replaces control characters, because data from a disk could contain terminal escape sequences. */
    static String printable(Object value) {
        return String.valueOf(value).replaceAll("\\p{Cntrl}|[\\x80-\\x9f]", ".");
    }

    static PoolKeys keys(Path keyFile) {
        return keyFile == null ? PoolKeys.none() : KeyOption.given(keyFile);
    }

    @Override
    public long sizeBytes() throws IOException {
        return file.size();
    }

    @Override
    public void read(long offset, ByteBuffer into) throws IOException {
        long position = offset;
        while (into.hasRemaining()) {
            int count = file.read(into, position);
            if (count < 0) {
                throw new EOFException("the file ends at byte " + position);
            }
            position += count;
        }
    }

    @Override
    public void write(long offset, ByteBuffer from) throws IOException {
        throw new IOException("opened for reading only");
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
