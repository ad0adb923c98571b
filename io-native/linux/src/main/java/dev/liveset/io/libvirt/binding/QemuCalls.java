package dev.liveset.io.libvirt.binding;

import com.sun.jna.Native;

/** Direct JNA mappings of the library that only QEMU hosts need. It is loaded on first use. */
public final class QemuCalls {
    static {
        Native.register(QemuCalls.class, Libvirt.library("libvirt-qemu.so.0"));
    }

    private QemuCalls() {}

    public static native long virDomainQemuAgentCommand(long domain, String command, int seconds, int flags);

    static native int virDomainQemuMonitorCommand(long domain, String command, long[] answer, int flags);
}
