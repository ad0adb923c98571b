package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.Domains;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.HomeRecord;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The disks of running domains outside the pool. The hook cannot refuse one that ran before a protected VM got its image,
 * so each host lists its own on the shared storage, and a start reads all lists.
 */
public final class PlainDomains {
    private static final long RENEW_NANOS = 10_000_000_000L;

    private static final long LOOKUP_NANOS = 1_000_000_000L;

    /** The first two lines of a domain in a list. Its name is followed by that of its host. */
    private static final Pattern NAME =
            Pattern.compile("(?m)^(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})\nname\t(.*) on \\S*$");

    /** A search for the files behind a domain's disks. It has its own thread, because their storage may hang. */
    private record Lookup(String named, FutureTask<String> resolved) {}

    private final LibvirtHost host;
    private final Map<VmId, Lookup> lookups = new HashMap<>();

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
            lookups.keySet().retainAll(running);
            long untilNanos = System.nanoTime() + LOOKUP_NANOS;
            Set<VmId> found = new HashSet<>();
            StringBuilder text = new StringBuilder();
            for (VmId id : running) {
                Optional<String> xml = host.libvirtd.inspect(connection -> Domains.xml(connection, id));
                if (xml.isPresent()) {
                    Xml domain = Xml.parse("libvirt's description of a domain", xml.get());
                    text.append(id + "\n" + describe(id, domain, untilNanos) + "\n");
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

    /** Leaves out read-only disks, as the hook does. */
    private String describe(VmId id, Xml domain, long untilNanos) throws IOException, InterruptedException {
        String name = domain.child("name").content() + " on " + host.id().split(" ", 2)[0];
        Xml writer = domain.put(Xml.withContent("name", name))
                .put(domain.child("devices").without(device -> device.has("readonly")));
        String named = GuardedDisks.asNamed(name, Disk.of(writer)).text();
        Lookup lookup = lookups.get(id);
        boolean isNew = lookup == null || (!lookup.named.equals(named) && lookup.resolved.isDone());
        if (isNew) {
            lookup = new Lookup(
                    named,
                    new FutureTask<>(() -> DiskChains.of(host, writer).guarded().text()));
            lookups.put(id, lookup);
            DaemonThreads.startOnce("libvirt-plain-disks", lookup.resolved, null);
        }
        try {
            return lookup.named.equals(named)
                    ? lookup.resolved.get(isNew ? untilNanos - System.nanoTime() : 0, TimeUnit.NANOSECONDS)
                    : named;
        } catch (ExecutionException e) {
            lookups.remove(id);
            return named;
        } catch (TimeoutException e) {
            return named;
        }
    }

    /** Returns the names of the domains in all hosts' lists. */
    public static Map<VmId, String> names(LibvirtHost host) {
        Map<VmId, String> names = new HashMap<>();
        for (String list : host.files.marks().plainDomains().values()) {
            Matcher domain = NAME.matcher(list);
            while (domain.find()) {
                names.put(VmId.parse(domain.group(1)), domain.group(2));
            }
        }
        return names;
    }

    /**
     * Says which plain domain is using an image of a VM that this host is starting.
     *
     * @param poolVms are in the list of a host that has not learned of them yet
     */
    static Optional<String> conflict(LibvirtHost host, VmId vm, DiskChains own, Set<VmId> poolVms)
            throws IOException, InterruptedException {
        Set<String> ignored = poolVms.stream().map(VmId::toString).collect(Collectors.toSet());
        for (Map.Entry<String, String> list : host.files.marks().plainDomains().entrySet()) {
            List<String> unreachable = list.getKey().equals(HomeRecord.digest(host.id())) ? List.of() : own.allLocal();
            for (String domain : list.getValue().split("\n\n", -1)) {
                String[] parts = domain.split("\n(name\t)?", 3);
                if (parts.length == 3 && !parts[0].equals(vm.toString()) && !ignored.contains(parts[0])) {
                    Optional<String> image = own.guarded().without(unreachable).conflictWith(parts[2]);
                    if (image.isPresent()) {
                        return Optional.of("the domain " + parts[1] + " is using " + image.get());
                    }
                }
            }
        }
        return Optional.empty();
    }
}
