package dev.liveset.runtime.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads systemd's configuration without running systemctl. */
public final class SystemdUnits {
    private SystemdUnits() {}

    /**
     * Whether systemd starts the unit at boot. A service may also come from a SysV script.
     *
     * @param root the root of the file system that holds {@code /etc}
     */
    public static boolean isEnabled(Path root, String unit) throws IOException {
        Path units = root.resolve("etc/systemd/system");
        Path own = units.resolve(unit);
        if (Files.isSymbolicLink(own) && Files.readSymbolicLink(own).equals(Path.of("/dev/null"))) {
            return false;
        }
        if (Files.isDirectory(units)) {
            try (DirectoryStream<Path> targets = Files.newDirectoryStream(units, "*.{wants,requires}")) {
                for (Path target : targets) {
                    if (Files.isSymbolicLink(target.resolve(unit))) {
                        return true;
                    }
                }
            }
        }
        Path scripts = root.resolve("etc/rc3.d");
        boolean hasUnitFile = Files.exists(own)
                || Files.exists(root.resolve("lib/systemd/system").resolve(unit));
        if (hasUnitFile || !unit.endsWith(".service") || !Files.isDirectory(scripts)) {
            return false;
        }
        try (DirectoryStream<Path> links = Files.newDirectoryStream(scripts, "S??" + unit.replace(".service", ""))) {
            return links.iterator().hasNext();
        }
    }
}
