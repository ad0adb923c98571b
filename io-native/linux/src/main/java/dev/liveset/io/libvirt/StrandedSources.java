package dev.liveset.io.libvirt;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.DomainEnds;
import dev.liveset.io.libvirt.binding.DomainJobs;
import dev.liveset.io.libvirt.binding.DomainState;
import dev.liveset.io.libvirt.binding.Domains;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.DiskImages;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.recovery.VmState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ends the domains that a migration has left paused on its source, because libvirtd or the program that led it died in the
 * last step. The guest may have run on the destination since, so the source must never run again. Nor may the pool see it,
 * or it would stop the destination as a second copy.
 */
final class StrandedSources {
    private final LibvirtHost host;
    private final DefinitionFollower definitions;
    private final DomainEnds ends;

    StrandedSources(LibvirtHost host, DefinitionFollower definitions, DomainEnds ends) {
        this.host = host;
        this.definitions = definitions;
        this.ends = ends;
    }

    /** Returns whether the domain was a stranded source of one of the pool's VMs, and is gone. */
    boolean endIfStranded(VmId vm, DomainState state) throws InterruptedException {
        try {
            if (!state.isPausedForMigration()
                    || !definitions.isOfPool(vm)
                    || !new DomainJobs(host.libvirtd, host.paths::status).hasSentItsMemory(vm)) {
                return false;
            }
            // The pool restarts the VM if its own destination lacks it. Another tool may have sent it anywhere.
            end(vm, host.pool.isMoving(vm) ? VmState.GONE : VmState.MIGRATED);
            return true;
        } catch (IOException e) {
            return false; // One stuck domain must not fail the listing of all others. The next listing tries again.
        }
    }

    /**
     * Ends a source, if it is still there. libvirt takes that for the VM's end, and gives its files back to root, which
     * would cut the destination off from them on NFS. So they get their owners back.
     */
    synchronized void end(VmId vm, VmState outcome) throws IOException, InterruptedException {
        if (host.libvirtd.ask(connection -> Domains.find(connection, vm)) == null) {
            return;
        }
        Map<Path, Map<String, Object>> owners = new ConcurrentHashMap<>();
        boolean isRead = definitions.callWithTimeout(() -> readOwners(vm, owners));
        ends.expect(vm, outcome);
        new DomainStop(host.libvirtd).atOnce(vm);
        boolean isRestored = definitions.callWithTimeout(() -> restore(owners));
        ends.await(Set.of(vm));
        definitions
                .home(vm)
                .warn("was left paused on this host by a broken migration, so this copy was ended"
                        + (isRead && isRestored ? "" : ". Check that QEMU's user still owns its images"));
    }

    private boolean readOwners(VmId vm, Map<Path, Map<String, Object>> owners) throws IOException {
        Xml definition = host.files.parse(vm);
        List<Path> files = new ArrayList<>(host.firmware.paths(definition));
        for (Disk disk : Disk.of(definition).stream().filter(Disk::keepsWrites).toList()) {
            DiskImages.of(disk, host.paths::volume)
                    .forEach(image -> image.path().ifPresent(files::add));
        }
        for (Path file : files) {
            if (Files.isRegularFile(file)) {
                owners.put(file, Files.readAttributes(file, "unix:uid,gid"));
            }
        }
        return true;
    }

    private static boolean restore(Map<Path, Map<String, Object>> owners) throws IOException {
        for (Path file : owners.keySet()) {
            for (Map.Entry<String, Object> id : owners.get(file).entrySet()) {
                if (!Files.getAttribute(file, "unix:" + id.getKey()).equals(id.getValue())) {
                    Files.setAttribute(file, "unix:" + id.getKey(), id.getValue());
                }
            }
        }
        return true;
    }
}
