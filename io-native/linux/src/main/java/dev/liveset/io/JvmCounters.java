package dev.liveset.io;

import com.sun.jna.Pointer;
import dev.liveset.io.machine.Libc;
import dev.liveset.io.machine.PageMemory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Detaches this JVM's performance counters from their file in {@code /tmp}. The JVM writes to them while all threads are
 * stopped, so a disk that stalls would pause the whole process.
 */
final class JvmCounters {
    private static final int MREMAP_MAYMOVE_FIXED = 3;

    private JvmCounters() {}

    /** Puts a copy in ordinary memory at the address of the counters. Returns a message for the operator if that fails. */
    static synchronized Optional<String> moveToMemory() {
        try {
            for (String mapping : Files.readAllLines(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)) {
                // A tool that watches other JVMs maps their files too, but only for reading.
                if (mapping.contains("/hsperfdata_") && mapping.contains(" rw-s ")) {
                    String[] range = mapping.split("[- ]", 3);
                    long address = Long.parseUnsignedLong(range[0], 16);
                    replace(address, Math.toIntExact(Long.parseUnsignedLong(range[1], 16) - address));
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("This JVM's performance counters stay in a file in /tmp (" + e.getMessage()
                    + "), so it pauses if that disk stalls. Add -XX:-UsePerfData to its options.");
        }
    }

    /** The kernel swaps the pages atomically. Only what the JVM counts during the copy is lost. */
    private static void replace(long address, int sizeBytes) throws IOException {
        PageMemory copy = new PageMemory(sizeBytes);
        copy.buffer().put(new Pointer(address).getByteBuffer(0, sizeBytes));
        if (Libc.mremap(copy.address(0, sizeBytes), sizeBytes, sizeBytes, MREMAP_MAYMOVE_FIXED, address) != address) {
            IOException failure = new IOException(Libc.strerror(Libc.errno()));
            copy.close();
            throw failure;
        }
    }
}
