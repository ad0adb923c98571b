package dev.liveset.io;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.jna.Function;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import org.junit.jupiter.api.function.Executable;

/**
 * Asks the kernel whether some code opens a directory. Only that makes an NFS client forget the names that it has cached
 * for the directory, and a local file system shows no other difference.
 */
public final class DirectoryOpens {
    private static final int IN_NONBLOCK = 0x800;
    private static final int IN_OPEN = 0x20;
    private static final int EVENT_BYTES = 16;
    private static final int NAME_LENGTH_AT = 12;

    private DirectoryOpens() {}

    /** Whether the first thing that the code opens is the directory itself, and not a file in it. */
    public static boolean opensFirst(Path directory, Executable code) throws Throwable {
        int watch = libc("inotify_init1", IN_NONBLOCK);
        try {
            assertTrue(libc("inotify_add_watch", watch, directory.toString(), IN_OPEN) >= 0);
            code.execute();
            byte[] events = new byte[4096];
            return libc("read", watch, events, (long) events.length) >= EVENT_BYTES
                    && ByteBuffer.wrap(events).order(ByteOrder.nativeOrder()).getInt(NAME_LENGTH_AT) == 0;
        } finally {
            libc("close", watch);
        }
    }

    private static int libc(String name, Object... arguments) {
        return Function.getFunction("c", name).invokeInt(arguments);
    }
}
