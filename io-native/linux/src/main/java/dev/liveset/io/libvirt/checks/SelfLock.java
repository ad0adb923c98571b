package dev.liveset.io.libvirt.checks;

import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.StartRefusal;
import java.util.List;
import java.util.Optional;

/**
 * A definition that names an image twice, and writes to it. QEMU then collides with its own lock, and blames another
 * process.
 */
public record SelfLock(String what, String fix, String image) {
    /** Looks only at the XML, and touches no storage. */
    public static Optional<SelfLock> in(Xml domain) {
        List<Disk> disks = Disk.of(domain);
        for (int index = 0; index < disks.size(); index++) {
            Disk disk = disks.get(index);
            String image = disk.image();
            boolean isLocked = image.startsWith("/")
                    || !disk.xml().child("source").attribute("pool").isEmpty();
            if (!isLocked || !disk.keepsWrites() || disk.xml().has("shareable")) {
                continue;
            } else if (disk.backingImages().contains(image)) {
                return Optional.of(new SelfLock(
                        "the disk " + disk.target() + " names its own image as its backing store",
                        "Delete that disk's <backingStore> element with virsh edit",
                        image));
            }
            for (int place = 0; place < disks.size(); place++) {
                Disk other = disks.get(place);
                if (place != index
                        && (other.image().equals(image) || other.backingImages().contains(image))) {
                    return Optional.of(new SelfLock(
                            "the disk " + other.target() + " uses the image that " + disk.target() + " writes to",
                            "Give each disk its own image with virsh edit",
                            image));
                }
            }
        }
        return Optional.empty();
    }

    /** Replaces QEMU's lock error, on which the pool would wait for a lock that nobody will release. */
    public StartRefusal refusal() {
        return new StartRefusal(what, fix, "QEMU cannot lock " + image + " twice");
    }
}
