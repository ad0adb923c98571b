package dev.liveset.daemon.setup;

import dev.liveset.io.probe.XenHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Detects the name, hypervisor and memory of this machine. */
final class ThisMachine {
    private static final long GIB = 1024;

    private ThisMachine() {}

    static String name() throws IOException {
        return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip().split("\\.", 2)[0];
    }

    static long memoryForVmsMib(Path root) throws IOException, InterruptedException {
        XenHost xen = XenHost.find(root).orElse(null);
        if (xen != null) {
            return xen.hasFixedDom0() ? xen.guestMemoryMib() : memoryForVmsMib(xen.totalMemoryMib());
        }
        String total = Files.readAllLines(root.resolve("proc/meminfo")).get(0).replaceAll("[^0-9]", "");
        return memoryForVmsMib(Long.parseLong(total) / GIB);
    }

    /** Sets the entries that depend on the hypervisor. */
    static void setHypervisor(Settings settings, Path root) {
        XenHost.find(root).ifPresent(xen -> settings.set("libvirt", XenHost.LIBVIRT));
        settings.set("move-to", settings.moveBySsh());
    }

    /** Returns the URI of this machine's libvirtd, if one is running. */
    static Optional<String> libvirt(Path root) {
        return Optional.of(XenHost.find(root).isPresent() ? XenHost.LIBVIRT : "qemu:///system")
                .filter(uri -> Stream.of("libvirt-sock", "virtqemud-sock", "virtxend-sock")
                        .anyMatch(socket -> Files.exists(root.resolve("run/libvirt/" + socket))));
    }

    /** The host keeps a sixteenth of its memory and at least 2 GiB, but never more than half. */
    static long memoryForVmsMib(long totalMib) {
        return totalMib - Math.min(totalMib / 2, Math.max(2 * GIB, totalMib / 16));
    }
}
