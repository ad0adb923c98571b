package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.Domains;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.HomeRecord;
import dev.liveset.io.libvirt.home.LibvirtHost;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The disks of running domains outside the pool. The hook cannot refuse one that ran before a protected VM got its image,
 * so each host lists its own on the shared storage, and a start reads all lists.
 */
public final class PlainDomains {
    private static final long RENEW_NANOS = 10_000_000_000L;

    private final LibvirtHost host;

    /** Null until this process has replaced the list of an earlier one. */
    private Set<VmId> listed;

    private long listedNanos;

    public PlainDomains(LibvirtHost host) {
        this.host = host;
    }

    /** Keeps this host's list up to date. Not thread-safe. */
    public void publish(Set<VmId> running) throws InterruptedException {
        if (running.equals(listed) && (running.isEmpty() || System.nanoTime() - listedNanos < RENEW_NANOS)) {
            return;
        }
        try {
            Set<VmId> found = new HashSet<>();
            StringBuilder text = new StringBuilder();
            for (VmId id : running) {
                Optional<String> xml = host.libvirtd.inspect(connection -> Domains.xml(connection, id));
                if (xml.isPresent()) {
                    Xml domain = Xml.parse("libvirt's description of a domain", xml.get());
                    String name =
                            domain.child("name").content() + " on " + host.id().split(" ", 2)[0];
                    text.append(id + "\n"
                            + GuardedDisks.asNamed(name, Disk.of(domain)).text() + "\n");
                    found.add(id);
                }
            }
            if (host.files.hasEntries()) { // An empty directory may be an unmounted mount point.
                host.files.marks().listPlainDomains(HomeRecord.digest(host.id()), text.toString());
                listed = found;
                listedNanos = System.nanoTime();
            }
        } catch (IOException e) {
            // The next poll tries again, and the pool's own VMs report libvirtd and the storage.
        }
    }

    /**
     * Says which plain domain is using an image of a VM that this host is starting.
     *
     * @param poolVms are in the list of a host that has not learned of them yet
     */
    static Optional<String> conflict(LibvirtHost host, VmId vm, DiskChains own, Set<VmId> poolVms)
            throws IOException, InterruptedException {
        Set<String> ignored = poolVms.stream().map(VmId::toString).collect(Collectors.toSet());
        for (Map.Entry<String, String> list :
                host.files.marks().plainDomains(vm).entrySet()) {
            List<String> unreachable = list.getKey().equals(HomeRecord.digest(host.id())) ? List.of() : own.local();
            for (String domain : list.getValue().split("\n\n", -1)) {
                String[] parts = domain.split("\n(name\t)?", 3);
                if (parts.length == 3 && !parts[0].equals(vm.toString()) && !ignored.contains(parts[0])) {
                    Optional<String> image = own.guarded().conflictWith(parts[2]);
                    if (image.isPresent() && !unreachable.contains(image.get())) {
                        return Optional.of("the domain " + parts[1] + " is using " + image.get());
                    }
                }
            }
        }
        return Optional.empty();
    }
}
