package dev.liveset.runtime;

import dev.liveset.HostSet;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Prints how many bytes the read of a cycle asks of the kernel, for a statefile that is opened as on NFS with blocks of
 * 1 MiB. The argument is a directory on a file system with direct I/O.
 */
final class BytesRead {
    private static final int BLOCK_BYTES = 1 << 20;
    private static final Path COUNTERS = Path.of("/proc/thread-self/io");

    private BytesRead() {}

    public static void main(String[] arguments) throws IOException {
        Path path =
                Files.write(Files.createTempFile(Path.of(arguments[0]), "liveset", null), new byte[2 * BLOCK_BYTES]);
        try (FileStatefileVdi vdi = FileStatefileVdi.open(path, "nfs4", BLOCK_BYTES, () -> 0)) {
            vdi.read(0, ByteBuffer.allocateDirect(1)); // Loads the classes, which also reads from the disk.
            for (int hosts : new int[] {3, 16, HostSet.MAX_HOSTS}) {
                ByteBuffer sections = ByteBuffer.allocateDirect((hosts + 1) * StatefileVdi.ALIGNMENT_BYTES);
                String before = Files.readString(COUNTERS);
                vdi.read(0, sections);
                long read = bytesRead(Files.readString(COUNTERS)) - bytesRead(before) - before.length();
                System.out.println(
                        hosts + " hosts: " + read + " bytes read for " + sections.capacity() + " of sections");
            }
        } finally {
            Files.delete(path);
        }
    }

    /** The first line is "rchar: BYTES". */
    private static long bytesRead(String counters) {
        return Long.parseLong(counters.substring("rchar: ".length(), counters.indexOf('\n')));
    }
}
