package dev.liveset.io.libvirt.home;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.LocalDomain.View;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.DomainFile;
import dev.liveset.io.libvirt.files.Shares;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Recognizes a VM that another tool has deleted without taking it out of the pool: its domain was undefined, and a disk
 * is gone from a share that is still mounted. Either alone is no deletion. The pool undoes the first, and the second is
 * also how a disk is moved. The home leaves a mark for the first, because the pool may define the domain again before the
 * tool gets to the disks. Every call may block on the shared storage.
 */
public final class Deletion {
    /** Worded to follow a colon. */
    public static final String WHAT = "its domain and a disk were deleted with other tools";

    public static final String FIX = "Restore the disk, or take the deleted VM out of the pool";

    private final VmId vm;
    private final LibvirtHost host;

    public Deletion(VmId vm, LibvirtHost host) {
        this.vm = vm;
        this.host = host;
    }

    /** Judges the shared definition. A VM whose disks are restored is no longer deleted. */
    public boolean hasHappened() throws IOException {
        return host.files.marks().wasUndefined(vm) && lacksDisk(host.files.parse(vm));
    }

    /**
     * Judges this host's domain if it has one, because an operator may have given that another disk. Withdraws a mark that
     * no deletion has followed.
     */
    boolean hasHappened(Optional<View> domain) throws IOException {
        if (!host.files.marks().wasUndefined(vm)) {
            return false;
        }
        if (lacksDisk(domain.isPresent() ? domain.get().xml() : host.files.parse(vm))) {
            return true;
        }
        host.files.marks().expireUndefined(vm);
        return false;
    }

    private boolean lacksDisk(Xml definition) {
        return Disk.of(definition).stream()
                .filter(disk -> disk.keepsWrites() && !disk.isOptional())
                .flatMap(disk -> host.paths.file(disk).stream())
                .anyMatch(this::isDeleted);
    }

    /** Below a mount point without its share, the path leads to the local disk. */
    private boolean isDeleted(Path image) {
        if (!Shares.answers(image)) {
            return false;
        }
        DomainFile.refresh(image.getParent());
        return Files.notExists(image) && !host.firmware.isLeftBehind(image);
    }
}
