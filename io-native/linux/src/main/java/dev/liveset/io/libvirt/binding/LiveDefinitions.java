package dev.liveset.io.libvirt.binding;

import dev.liveset.VmId;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Reads the XML of running domains. The mirror reads it after each change, so others can use that reading. */
public final class LiveDefinitions {
    /** Outlasts the time between two polls of an idle domain. */
    private static final long KEPT_NANOS = 40_000_000_000L;

    private record Reading(String xml, long nanos) {}

    private final LibvirtLinks libvirtd;
    private final Map<VmId, Reading> readings = new ConcurrentHashMap<>();
    /** The VMs whose last run that was read ends when its guest reboots, as virt-install arranges for the first one. */
    private final Set<VmId> endingAtReboot = ConcurrentHashMap.newKeySet();

    public LiveDefinitions(LibvirtLinks libvirtd) {
        this.libvirtd = libvirtd;
    }

    /** Asks libvirtd, as {@link Domains#xml} does. */
    public Optional<String> read(VmId vm) throws LibvirtException, InterruptedException {
        // Inspections take turns, so an older reading never replaces a newer one.
        return libvirtd.inspect(connection -> {
            forget(vm);
            Optional<String> xml = Domains.xml(connection, vm);
            xml.ifPresent(text -> remember(vm, text));
            return xml;
        });
    }

    private void remember(VmId vm, String xml) {
        readings.put(vm, new Reading(xml, System.nanoTime()));
        if (xml.contains("\n  <on_reboot>destroy</on_reboot>")) {
            endingAtReboot.add(vm);
        } else {
            endingAtReboot.remove(vm);
        }
    }

    /** libvirt reports a reboot that ends the run as a shutdown by the guest, so only the run's definition can tell. */
    public VmSight explain(VmSight end) {
        boolean mayHaveRebooted = end.state() == VmState.HALTED && endingAtReboot.contains(end.vm());
        return mayHaveRebooted ? new VmSight(end.vm(), VmState.REBOOTED, end.words()) : end;
    }

    /** Returns the last reading, and asks libvirtd only if there is no recent one. */
    public Optional<String> recent(VmId vm) throws LibvirtException, InterruptedException {
        Reading last = readings.get(vm);
        return last != null && System.nanoTime() - last.nanos < KEPT_NANOS ? Optional.of(last.xml) : read(vm);
    }

    public void forget(VmId vm) {
        readings.remove(vm);
    }

    public void keepOnly(Set<VmId> vms) {
        readings.keySet().retainAll(vms);
    }
}
