package dev.liveset.io.libvirt;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.home.Deletion;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.member.Problem;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Tells which of the VMs that fail the start check have met a {@link Deletion}. */
final class DeletedVms {
    private final LibvirtHost host;
    private final Map<VmId, String> names = new ConcurrentHashMap<>();

    DeletedVms(LibvirtHost host) {
        this.host = host;
    }

    /** Returns the result of a start check, with the deletion in place of all that the VM lacks because of it. */
    VmDefinition explain(VmRecord vm, VmDefinition checked) {
        if (checked.obstacle().isEmpty() || !isDeleted(vm.vm())) {
            names.remove(vm.vm());
            return checked;
        }
        names.put(vm.vm(), vm.name());
        return new VmDefinition(checked.name(), checked.memoryMib(), Deletion.WHAT);
    }

    private boolean isDeleted(VmId vm) {
        try {
            return new Deletion(vm, host).hasHappened();
        } catch (IOException e) {
            return false; // The start check reports the definition.
        }
    }

    /** Does not block. */
    List<Problem> problems() {
        host.pool.vms().ifPresent(names.keySet()::retainAll);
        return names.values().stream()
                .sorted()
                .map(name -> Problem.of(
                        "deleted-vm",
                        name,
                        "VM " + name + " is still in the pool, but " + Deletion.WHAT + ".",
                        Deletion.FIX + "."))
                .toList();
    }
}
