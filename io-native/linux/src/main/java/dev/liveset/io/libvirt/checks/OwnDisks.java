package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.RunRecord;
import dev.liveset.io.libvirt.files.Shares;
import dev.liveset.io.libvirt.home.LibvirtHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells a VM's real images on this host from the old copies that a missing mount uncovers. A local file belongs to its
 * host, which lists it once an operator has accepted it or the VM has run on it. The shared list of holders names the disks that
 * a VM has used without anyone's acceptance. Only that host's file counts then.
 */
public final class OwnDisks {
    /** Releases before 0.8.0 wrote this holder without asking. Only the file on the VM's home is trusted. */
    private static final String ANY_HOST = "*";

    private final LibvirtHost host;
    private final VmId vm;

    public OwnDisks(LibvirtHost host, VmId vm) {
        this.host = host;
        this.vm = vm;
    }

    /** Returns the local disks that are not known to hold the VM's data. */
    List<String> leftovers(DiskChains disks) throws IOException, InterruptedException {
        List<String> found = new ArrayList<>();
        for (String image : disks.local()) {
            String holder = host.files.holders(vm).orElse(Map.of()).getOrDefault(image, host.id());
            boolean isOwn = host.copies.ownDisks(vm).contains(image) || wasWrittenUnderEarlierRelease(Path.of(image));
            if (!isOwn
                    || !host.id()
                            .equals(
                                    holder.equals(ANY_HOST)
                                            ? host.files.home(vm).host()
                                            : holder)) {
                found.add(image);
            }
        }
        return found;
    }

    /** Releases before 0.5.0 kept no list, stamp or mark. Their last run shows only in the time of the image. */
    private boolean wasWrittenUnderEarlierRelease(Path image) throws IOException {
        Optional<RunRecord> run = host.files.intactRecord(vm);
        return !host.copies.listsOwnDisks(vm)
                && !host.files.marks().hasLook(vm)
                && run.isPresent()
                && !run.get().stamps().containsKey(image.getParent().toString())
                && Files.getLastModifiedTime(image).compareTo(host.files.recordTime(vm)) >= 0;
    }

    /** Lets the pool start the VM on the local disks that it has on this host, because an operator says so. */
    public void accept(Xml definition) throws IOException, InterruptedException {
        List<String> local = DiskChains.of(host, definition).local();
        list(local);
        if (!local.isEmpty()) {
            Map<String, String> holders = new TreeMap<>(host.files.holders(vm).orElse(Map.of()));
            String self = host.id();
            holders.entrySet()
                    .removeIf(held ->
                            local.contains(held.getKey()) && !held.getValue().equals(self));
            host.files.writeHolders(vm, holders);
        }
    }

    /** Adds local images to this host's list, and drops those whose path leads to shared storage by now. */
    void list(List<String> images) throws IOException {
        host.copies.keepOwnDisks(
                vm,
                Stream.concat(host.copies.ownDisks(vm).stream(), images.stream())
                        .distinct()
                        .filter(image -> !isShared(Path.of(image)))
                        .toList());
    }

    private boolean isShared(Path image) {
        return !Shares.answers(image) || Files.exists(image) && !host.firmware.isLeftBehind(image);
    }

    /**
     * Notes the local images that the VM runs on, or is about to.
     *
     * @param isInUse whether the path still leads to the VM's file
     */
    void learn(DiskChains disks, Predicate<Path> isInUse) throws IOException, InterruptedException {
        List<String> used = disks.local().stream()
                .filter(image -> isInUse.test(Path.of(image)))
                .toList();
        Optional<Map<String, String>> stored = host.files.holders(vm);
        Map<String, String> holders = new TreeMap<>(stored.orElse(Map.of()));
        holders.keySet().removeIf(image -> isShared(Path.of(image)));
        List<String> leftovers = leftovers(disks);
        for (String image : used) {
            if (leftovers.contains(image) || ANY_HOST.equals(holders.get(image))) {
                holders.put(image, host.id());
            }
        }
        try {
            if (!stored.equals(Optional.of(holders))) {
                host.files.writeHolders(vm, holders);
            }
        } catch (IOException e) {
            return; // A full share must not keep the VM down, and the next check tries again.
        }
        list(used);
    }
}
