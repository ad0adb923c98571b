package dev.liveset.io.libvirt.binding;

import dev.liveset.VmId;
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

    public LiveDefinitions(LibvirtLinks libvirtd) {
        this.libvirtd = libvirtd;
    }

    /** Asks libvirtd, as {@link Domains#xml} does. */
    public Optional<String> read(VmId vm) throws LibvirtException, InterruptedException {
        // Inspections take turns, so an older reading never replaces a newer one.
        return libvirtd.inspect(connection -> {
            forget(vm);
            Optional<String> xml = Domains.xml(connection, vm);
            xml.ifPresent(text -> readings.put(vm, new Reading(text, System.nanoTime())));
            return xml;
        });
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
