package dev.liveset.io.storage;

import dev.liveset.runtime.files.MountTable;
import dev.liveset.runtime.files.SystemdUnits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds out whether the machine with this root directory attaches storage again after a reboot. */
record StorageAtBoot(Path root) {
    private static final String AUTOMOUNT = "x-systemd.automount";

    /** Whether fstab, an automounter or an enabled systemd unit mounts it. */
    boolean mounts(Path point, List<MountTable.Entry> mounted) throws IOException {
        if (fstab(point).anyMatch(options -> !options.contains("noauto") || options.contains(AUTOMOUNT))) {
            return true;
        }
        return point.getNameCount() == 0
                || mounted.stream().anyMatch(other -> other.type().equals("autofs") && point.startsWith(other.point()))
                || SystemdUnits.isEnabled(root, unitOf(point));
    }

    /** Whether the NFS mount has a line in fstab that systemd tries for only 90 s. */
    boolean givesUp(Path point) {
        return fstab(point)
                .anyMatch(options -> options.stream()
                        .noneMatch(option -> option.matches("bg|noauto|" + AUTOMOUNT + "|x-systemd.mount-timeout=.*")));
    }

    /** Returns the options of each line for the mount point. */
    private Stream<List<String>> fstab(Path point) {
        return MountTable.lines(root.resolve("etc/fstab")).stream()
                .map(line -> line.strip().split("\\s+", -1))
                .filter(words -> words.length >= 4
                        && !words[0].startsWith("#")
                        && MountTable.path(words[1]).equals(Optional.of(point)))
                .map(words -> List.of(words[3].split(",", -1)));
    }

    private static String unitOf(Path point) {
        StringBuilder name = new StringBuilder();
        for (byte next : point.toString().substring(1).getBytes(StandardCharsets.UTF_8)) {
            boolean isPlain = next > 0 && (Character.isLetterOrDigit(next) || ":_./".indexOf(next) >= 0);
            name.append(isPlain ? Character.toString(next) : "\\x%02x".formatted(next));
        }
        return name.toString().replace('/', '-') + ".mount";
    }

    /** Whether Ceph's rbdmap service maps the image. Its file may leave out the default pool. */
    boolean maps(String image) throws IOException {
        return SystemdUnits.isEnabled(root, "rbdmap.service")
                && MountTable.lines(root.resolve("etc/ceph/rbdmap")).stream()
                        .map(line -> line.strip().split("\\s", 2)[0])
                        .anyMatch(name -> image.equals(name) || image.equals("rbd/" + name));
    }

    /** Returns the iSCSI targets of a disk to which this machine does not log in. */
    Set<String> manualTargets(List<BlockLayer> layers) throws IOException {
        Set<String> targets = new TreeSet<>();
        for (BlockLayer layer : layers) {
            if (layer.iscsiSession().isPresent()) {
                String target = Sysfs.text(root.resolve(
                        "sys/class/iscsi_session/session" + layer.iscsiSession().get() + "/targetname"));
                if (!logsIn(root.resolve("etc/iscsi/nodes/" + target))
                        && !logsIn(root.resolve("var/lib/iscsi/nodes/" + target))) {
                    targets.add(target);
                }
            }
        }
        return targets;
    }

    private static boolean logsIn(Path node) throws IOException {
        if (Files.isRegularFile(node)) {
            return Files.readAllLines(node).stream()
                    .anyMatch(line -> line.matches("node\\.(conn\\[0]\\.)?startup *= *(automatic|onboot) *"));
        }
        for (Path below : Sysfs.list(node)) {
            if (logsIn(below)) {
                return true;
            }
        }
        return false;
    }
}
