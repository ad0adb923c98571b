package dev.liveset.runtime.files;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads Linux's table of mounted file systems. */
public final class MountTable {
    /** File systems that only one machine can write to. */
    public static final Set<String> LOCAL = Set.of(
            "apfs",
            "bcachefs",
            "btrfs",
            "exfat",
            "ext2",
            "ext3",
            "ext4",
            "f2fs",
            "fuse.fuse-overlayfs",
            "fuseblk",
            "jfs",
            "ntfs",
            "NTFS",
            "ntfs3",
            "overlay",
            "ramfs",
            "reiserfs",
            "rootfs",
            "tmpfs",
            "vfat",
            "xfs",
            "zfs");

    /** The kernel escapes spaces and backslashes in a path as three octal digits. */
    private static final Pattern BYTE = Pattern.compile("\\\\([0-3][0-7]{2})|[^/]");

    private static final int DEVICE = 2;
    private static final int POINT = 4;

    /**
     * One mount.
     *
     * @param device the number of the underlying device, as {@code major:minor}
     * @param options the options of the file system
     */
    public record Entry(String device, Path point, String type, String source, List<String> options) {
        /** Returns whether this is Ceph, Gluster or DRBD, which stall for all hosts when one fails. */
        public boolean stallsWithHosts() {
            return type.matches(".*(ceph|gluster).*") || source.matches("/dev/d?rbd[/\\d].*");
        }

        /** Returns whether this is NFS 4, whose locks and delegations have a lease. */
        public boolean isNfs4() {
            return type.equals("nfs4") || (type.equals("nfs") && option("vers").startsWith("4"));
        }

        /** Returns the value of an option, or an empty string. */
        public String option(String name) {
            return options.stream()
                    .filter(option -> option.startsWith(name + "="))
                    .map(option -> option.substring(name.length() + 1))
                    .findFirst()
                    .orElse("");
        }
    }

    private record Parsed(List<String> lines, List<Entry> mounts) {}

    /** The table is read before each look at a share, but rarely changes, and parsing costs more than reading. */
    private static volatile Parsed last = new Parsed(List.of(), List.of());

    private MountTable() {}

    /** Returns the entries of a {@code mountinfo} file, oldest first. */
    public static List<Entry> read(Path table) {
        List<String> lines = lines(table);
        Parsed parsed = last;
        if (!parsed.lines.equals(lines)) {
            parsed = new Parsed(lines, parse(lines));
            last = parsed;
        }
        return parsed.mounts;
    }

    private static List<Entry> parse(List<String> lines) {
        List<Entry> mounts = new ArrayList<>();
        for (String line : lines) {
            List<String> fields = List.of(line.split(" ", -1));
            int rest = fields.indexOf("-") + 1;
            if (rest > POINT && fields.size() > rest + 2) {
                path(fields.get(POINT))
                        .ifPresent(point -> mounts.add(new Entry(
                                fields.get(DEVICE),
                                point,
                                fields.get(rest),
                                fields.get(rest + 1),
                                List.of(fields.get(rest + 2).split(",", -1)))));
            }
        }
        return List.copyOf(mounts);
    }

    /** Returns the lines of a file that names mounts, with one character per byte; none if it cannot be read. */
    public static List<String> lines(Path file) {
        try {
            // Paths are bytes in no particular encoding, and may contain a carriage return.
            return List.of(Files.readString(file, StandardCharsets.ISO_8859_1).split("\n", -1));
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns the absolute path in a field of such a line, if it is one. */
    public static Optional<Path> path(String escaped) {
        String encoded = BYTE.matcher(escaped).replaceAll(found -> {
            int value = found.group(1) == null ? found.group().charAt(0) : Integer.parseInt(found.group(1), 8);
            return "%" + HexFormat.of().toHexDigits((byte) value);
        });
        try {
            // Only a URI can create a path from exact bytes. A string would fail for a name that the locale cannot
            // encode.
            return escaped.startsWith("/") ? Optional.of(Path.of(URI.create("file://" + encoded))) : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the innermost mount that contains a path without links. */
    public static Optional<Entry> containing(Path realPath, List<Entry> mounts) {
        return mounts.stream()
                .filter(mount -> realPath.startsWith(mount.point))
                .reduce((older, newer) -> newer.point.startsWith(older.point) ? newer : older);
    }
}
