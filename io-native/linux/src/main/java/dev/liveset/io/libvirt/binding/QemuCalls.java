package dev.liveset.io.libvirt.binding;

import com.sun.jna.Callback;
import com.sun.jna.Native;

/** Direct JNA mappings of the library that only QEMU hosts need. It is loaded on first use. */
public final class QemuCalls {
    static {
        Native.register(QemuCalls.class, Libvirt.library("libvirt-qemu.so.0"));
    }

    private QemuCalls() {}

    /** Returns the answer of QEMU's monitor to a command, as JSON. */
    static String ask(long domain, String command, String arguments) throws LibvirtException {
        long[] answer = new long[1];
        virDomainQemuMonitorCommand(
                domain, "{\"execute\":\"" + command + "\",\"arguments\":{" + arguments + "}}", answer, 0);
        return Libvirt.text(answer[0], "QEMU does not answer");
    }

    static native int virConnectDomainQemuMonitorEventRegister(
            long connection, long domain, String event, Callback listener, long opaque, long free, int flags);

    static native int virConnectDomainQemuMonitorEventDeregister(long connection, int id);

    public static native long virDomainQemuAgentCommand(long domain, String command, int seconds, int flags);

    static native int virDomainQemuMonitorCommand(long domain, String command, long[] answer, int flags);
}
