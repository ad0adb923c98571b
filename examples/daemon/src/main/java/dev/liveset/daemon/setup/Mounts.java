package dev.liveset.daemon.setup;

import dev.liveset.daemon.support.SystemdUnits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the machine knows about the storage behind a path.
 *
 * @param root the root of the file system that holds {@code /proc}, {@code /sys} and {@code /etc}
 */
record Mounts(Path root) {
    private static final Set<String> LOCAL =
            Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "tmpfs", "overlay", "vfat");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /** A line of {@code /proc/mounts} or {@code /etc/fstab}. */
    record Mount(String source, Path point, String type, List<String> options) {
        boolean isLocal() {
            return LOCAL.contains(type);
        }
    }

    /** Returns the mount on which the path exists or would be created. */
    Mount of(Path path) throws IOException {
        Path real = real(path);
        Mount found = new Mount("", Path.of("/"), "", List.of());
        for (Mount mount : table("proc/mounts")) {
            found = real.startsWith(mount.point()) && mount.point().startsWith(found.point()) ? mount : found;
        }
        return found;
    }

    private static Path real(Path path) throws IOException {
        Path absolute = path.toAbsolutePath().normalize();
        return Files.exists(absolute)
                ? absolute.toRealPath()
                : real(absolute.getParent()).resolve(absolute.getFileName());
    }

    /** Whether the path is a file that only this machine can reach. */
    boolean isLocal(Path path) throws IOException {
        return !real(path).startsWith("/dev") && of(path).isLocal();
    }

    /** Whether the storage usually runs on the pool's own hosts, so that it stalls for all when one of them fails. */
    boolean isHyperconverged(Path path) throws IOException {
        Mount mount = of(path);
        return mount.type().matches(".*(ceph|gluster).*")
                || mount.source().matches("/dev/(rbd|drbd).*")
                || real(path).toString().matches("/dev/(rbd|drbd).*");
    }

    /** Whether fstab, an automounter or an enabled systemd unit mounts it again after a reboot. */
    boolean returnsAtBoot(Mount mount) throws IOException {
        boolean isInFstab = table("etc/fstab").stream()
                .anyMatch(line -> line.point().equals(mount.point())
                        && (!line.options().contains("noauto") || line.options().contains("x-systemd.automount")));
        boolean isAutomatic = table("proc/mounts").stream()
                .anyMatch(
                        other -> other.type().equals("autofs") && mount.point().startsWith(other.point()));
        return mount.point().getNameCount() == 0 || isInFstab || isAutomatic || isEnabled(unitOf(mount.point()));
    }

    private static String unitOf(Path point) {
        StringBuilder name = new StringBuilder();
        for (byte next : point.toString().substring(1).getBytes(StandardCharsets.UTF_8)) {
            boolean isPlain = next > 0 && (Character.isLetterOrDigit(next) || ":_./".indexOf(next) >= 0);
            name.append(isPlain ? Character.toString(next) : "\\x%02x".formatted(next));
        }
        return name.toString().replace('/', '-') + ".mount";
    }

    /** Whether systemd starts the unit at boot. */
    boolean isEnabled(String unit) throws IOException {
        return SystemdUnits.isEnabled(root, unit);
    }

    /** Returns the iSCSI targets behind a block device to which this machine does not log in at boot. */
    List<String> manualTargets(Path device) throws IOException {
        return manualTargets(real(device).getFileName().toString());
    }

    private List<String> manualTargets(String device) throws IOException {
        Path block = root.resolve("sys/class/block").resolve(device);
        List<String> targets = new ArrayList<>();
        for (Path below : list(block.resolve("slaves"))) {
            manualTargets(below.getFileName().toString()).stream()
                    .filter(name -> !targets.contains(name))
                    .forEach(targets::add);
        }
        Matcher session =
                Pattern.compile("/(session[0-9]+)/").matcher(real(block).toString());
        if (session.find()) {
            String target = Files.readString(
                            root.resolve("sys/class/iscsi_session/" + session.group(1) + "/targetname"))
                    .strip();
            if (!logsIn(root.resolve("etc/iscsi/nodes/" + target))
                    && !logsIn(root.resolve("var/lib/iscsi/nodes/" + target))) {
                targets.add(target);
            }
        }
        return targets;
    }

    private static boolean logsIn(Path node) throws IOException {
        if (Files.isRegularFile(node)) {
            return Files.readAllLines(node).stream()
                    .anyMatch(line -> line.matches("node\\.(conn\\[0]\\.)?startup *= *(automatic|onboot) *"));
        }
        for (Path below : list(node)) {
            if (logsIn(below)) {
                return true;
            }
        }
        return false;
    }

    static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        }
    }

    private List<Mount> table(String name) throws IOException {
        List<Mount> mounts = new ArrayList<>();
        Path file = root.resolve(name);
        String text = Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        for (String line : text.lines().toList()) {
            String[] words = line.strip().split("\\s+", -1);
            if (words.length >= 4 && !words[0].startsWith("#") && words[1].startsWith("/")) {
                String point = ESCAPE.matcher(words[1])
                        .replaceAll(code ->
                                Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
                mounts.add(new Mount(words[0], Path.of(point), words[2], List.of(words[3].split(",", -1))));
            }
        }
        return mounts;
    }
}
