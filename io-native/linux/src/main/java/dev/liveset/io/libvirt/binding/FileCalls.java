package dev.liveset.io.libvirt.binding;

import com.sun.jna.Native;
import com.sun.jna.Platform;

/** Direct JNA mappings of the C library's calls on files that Java lacks. */
public final class FileCalls {
    static {
        Native.register(FileCalls.class, Platform.C_LIBRARY_NAME);
    }

    private FileCalls() {}

    /** Java reads only the attributes of the namespace {@code user}. */
    public static native long getxattr(String path, String name, long value, long size);
}
