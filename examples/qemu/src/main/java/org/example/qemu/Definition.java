package org.example.qemu;

import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Turns what the pool knows of a VM into QEMU's arguments. The README lists the labels. */
final class Definition {
    /** The resource that counts virtual CPUs. */
    static final String CPUS = "cpus";

    private Definition() {}

    static List<String> arguments(VmRecord vm, Path disks) throws VmNotStartedException {
        Map<String, String> labels = vm.labels();
        String disk = labels.getOrDefault("disk", "");
        if (!disk.matches("\\w[\\w.-]*")) {
            throw new VmNotStartedException("its label 'disk' must name a file in " + disks);
        }
        String format = disk.endsWith(".qcow2") ? "qcow2" : "raw";
        List<String> arguments = new ArrayList<>(List.of("-machine", labels.getOrDefault("machine", "pc")));
        arguments.addAll(
                List.of("-m", "" + vm.memoryMib(), "-smp", "" + vm.resources().getOrDefault(CPUS, 1L)));
        arguments.addAll(List.of("-drive", "id=disk,if=virtio,format=" + format + ",file=" + disks.resolve(disk)));
        String more = labels.getOrDefault("options", "").strip();
        arguments.addAll(more.isEmpty() ? List.of() : List.of(more.split("\\s+", -1)));
        return arguments;
    }
}
