package dev.liveset.io.libvirt;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Domains.Listed;
import dev.liveset.io.libvirt.files.DirectoryWatch;
import dev.liveset.io.libvirt.files.LibvirtWatch;
import dev.liveset.io.libvirt.home.LibvirtHost;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Collects the signs that a domain or its shared files have changed, without asking about each domain: libvirt's events,
 * the files that libvirtd saves, and the time of the shared directory. Only {@link #onEvent} is thread-safe.
 */
final class ChangeSigns implements AutoCloseable {
    /** An edit in place leaves the directory's time alone, so each definition gets a look of its own this often. */
    private static final int ROUNDS_PER_LOOK = 4;

    private final LibvirtHost host;
    private final LibvirtWatch saves;
    private final DirectoryWatch directory;
    private final Set<VmId> events = ConcurrentHashMap.newKeySet();
    /** The versions of the shared files that were read since the directory last changed. */
    private final Map<VmId, List<Object>> versions = new HashMap<>();

    private Map<VmId, Listed> domains = Map.of();
    private LibvirtWatch.Changes saved = new LibvirtWatch.Changes(Set.of(), Set.of(), false);
    private Set<VmId> withEvents = Set.of();
    private long eventSession;
    private boolean mayHaveMissed;
    private long directoryVersion;
    private boolean hasLooked;
    private long round;

    ChangeSigns(LibvirtHost host) {
        this.host = host;
        saves = new LibvirtWatch(host.paths);
        directory = host.files.watch();
    }

    void onEvent(VmId vm) {
        events.add(vm);
    }

    /** Takes the signs that have come since the last round. It does not touch the shared storage. */
    void beginRound(Map<VmId, Listed> listed) {
        domains = listed;
        withEvents = new HashSet<>(events);
        events.removeAll(withEvents);
        saved = saves.changes();
        long session = host.libvirtd.eventSession();
        mayHaveMissed = !saved.isComplete() || session != eventSession;
        eventSession = session;
        hasLooked = false;
        round++;
    }

    /** Whether libvirt has given a sign for the domain, or signs may have been lost. */
    boolean hasChanged(VmId vm) {
        Listed domain = domains.get(vm);
        return mayHaveMissed
                || withEvents.contains(vm)
                || domain != null && saved.domains().contains(domain.name());
    }

    boolean hasNewPoints(VmId vm) {
        Listed domain = domains.get(vm);
        return domain != null && (!saved.isComplete() || saved.withPoints().contains(domain.name()));
    }

    /** Whether the domain's next change in libvirt will give a sign. A new domain shows in the listing. */
    boolean covers(VmId vm) {
        Listed domain = domains.get(vm);
        return domain == null || eventSession != 0 && saves.covers(vm, domain.name(), domain.isActive());
    }

    /** Returns the versions of the VM's shared files. The first call of a round blocks if the share hangs. */
    List<Object> versions(VmId vm) {
        if (!hasLooked) {
            long version = directory.look(System.nanoTime());
            if (version != directoryVersion) {
                versions.clear();
            }
            directoryVersion = version;
            hasLooked = true;
        }
        if (round % ROUNDS_PER_LOOK == 0) {
            versions.computeIfPresent(vm, (any, known) -> host.files.hasDefinitionOf(vm, known) ? known : null);
        }
        return versions.computeIfAbsent(vm, host.files::versions);
    }

    @Override
    public void close() {
        saves.close();
    }
}
