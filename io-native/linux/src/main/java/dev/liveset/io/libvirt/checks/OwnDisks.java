package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Domains;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.HomeRecord;
import dev.liveset.io.libvirt.files.RunRecord;
import dev.liveset.io.libvirt.files.Stamps;
import dev.liveset.io.libvirt.home.LibvirtHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells a VM's real images on this host from the old copies that a missing mount uncovers. */
final class OwnDisks {
    private final LibvirtHost host;
    private final VmId vm;

    OwnDisks(LibvirtHost host, VmId vm) {
        this.host = host;
        this.vm = vm;
    }

    /** Throws for a local disk, unless the VM is known to have its data there. */
    void requireNoLeftover(DiskChains disks) throws IOException {
        for (String image : disks.local()) {
            if (!host.copies.ownDisks(vm).contains(image) && !wasWrittenUnderEarlierRelease(Path.of(image))) {
                throw new IOException("the disk " + image + " is a local file here, and may be an old copy; mount the"
                        + " shared storage. If it is the real disk, protect the VM again on this host");
            }
        }
    }

    /** Releases before 0.5.0 kept no list, stamp or mark. Their last run shows only in the time of the image. */
    private boolean wasWrittenUnderEarlierRelease(Path image) throws IOException {
        Optional<RunRecord> run = host.files.record(vm);
        return !host.copies.listsOwnDisks(vm)
                && !host.files.marks().hasLook(vm)
                && run.isPresent()
                && !run.get().stamps().containsKey(image.getParent().toString())
                && Files.getLastModifiedTime(image).compareTo(host.files.recordTime(vm)) >= 0;
    }

    /** Adds local images to the list, and drops those whose path leads to shared storage by now. */
    void accept(List<String> images) throws IOException {
        host.copies.keepOwnDisks(
                vm,
                Stream.concat(host.copies.ownDisks(vm).stream(), images.stream())
                        .distinct()
                        .filter(image -> !Files.exists(Path.of(image)) || host.firmware.isLeftBehind(Path.of(image)))
                        .toList());
    }

    /** An image that the VM is running on is its real one, until the VM runs on another host. */
    void update(Xml definition) throws IOException, InterruptedException {
        Optional<String> running = host.libvirtd.ask(connection -> Domains.xml(connection, vm));
        HomeRecord home = host.files.home(vm);
        // While a home changes, its record has no domain, and still tells of the former home's run.
        if (home.runningMib() > 0 && !home.domain().isEmpty() && !home.host().equals(host.id())) {
            if (host.copies.listsOwnDisks(vm)
                    || !DiskChains.of(host, definition).local().isEmpty()) {
                host.copies.disownDisks(vm);
            }
        } else if (running.isPresent()) {
            learnFrom(Xml.parse("its state", running.get()));
        } else {
            accept(List.of());
        }
    }

    private void learnFrom(Xml running) throws IOException, InterruptedException {
        // A running VM keeps its files when their mount goes, so its paths may lead to others by now.
        List<Path> open = host.paths.openFiles(running.child("name").content());
        accept(DiskChains.of(host, running).local().stream()
                .filter(image -> open.isEmpty() || isAmong(open, Path.of(image)))
                .toList());
        try {
            Optional<RunRecord> record = host.files.record(vm);
            if (record.isPresent() && record.get().run().equals(Domains.runOf(running))) {
                new Stamps(host.firmware, host.paths, running).restore(record.get(), image -> isAmong(open, image));
            }
        } catch (IOException e) {
            // The start check reports the damaged record or the missing stamp.
        }
    }

    private static boolean isAmong(List<Path> open, Path image) {
        return open.stream().anyMatch(descriptor -> {
            try {
                return Files.isSameFile(descriptor, image);
            } catch (IOException e) {
                return false;
            }
        });
    }
}
