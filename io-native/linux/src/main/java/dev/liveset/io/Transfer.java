package dev.liveset.io;

import dev.liveset.io.machine.Libc;
import java.io.EOFException;
import java.io.IOException;

/**
 * A positional system call, {@code pread} or {@code pwrite}, and the loop that repeats it until all bytes are
 * transferred.
 */
@FunctionalInterface
interface Transfer {
    /**
     * Transfers up to {@code length} bytes. Returns the count, 0 at the end of the device, or the negated error number.
     */
    long move(long address, long length, long offset);

    /** Returns a transfer that writes to an open file, or reads from it if {@code write} is false. */
    static Transfer of(int fd, boolean write) {
        return (address, length, offset) -> {
            long moved = write ? Libc.pwrite(fd, address, length, offset) : Libc.pread(fd, address, length, offset);
            return moved < 0 ? -Libc.errno() : moved;
        };
    }

    /**
     * Transfers all bytes, retrying after interruptions and short counts. Throws on an error or at the end of the
     * device.
     */
    default void moveAll(long address, long length, long offset, String what) throws IOException {
        long done = 0;
        while (done < length) {
            long moved = move(address + done, length - done, offset + done);
            if (moved > 0) {
                done += moved;
            } else if (moved == 0) {
                throw new EOFException(what + " at " + (offset + done) + ": the device ends here");
            } else if (moved != -Libc.EINTR) {
                throw new IOException(what + " at " + (offset + done) + ": " + Libc.strerror((int) -moved));
            }
        }
    }
}
