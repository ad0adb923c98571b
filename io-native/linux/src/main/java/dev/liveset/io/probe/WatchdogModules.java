package dev.liveset.io.probe;

import dev.liveset.io.Finding;
import dev.liveset.io.machine.DrillRecord;
import dev.liveset.io.machine.WatchdogDriver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Checks that a watchdog's driver suits the machine, and is there after a reboot. */
@NullMarked
public final class WatchdogModules {
    private static final String SOFTWARE_MODULE = "softdog";
    private static final String XEN_MODULE = "xen_wdt";

    private WatchdogModules() {}

    /** Says which module can stand in for a watchdog device that does not exist. */
    public static Finding missing(Path device, boolean isXen) {
        return Finding.problem(
                "The watchdog " + device + " does not exist.",
                isXen
                        ? "Use Xen's: " + load(XEN_MODULE)
                        : "If the machine has none, use the kernel's: " + load(SOFTWARE_MODULE));
    }

    private static String load(String module) {
        return "modprobe " + module + " && echo " + module + " >> /etc/modules";
    }

    /**
     * Checks that the first watchdog's module suits this host, and is loaded at boot.
     *
     * @param root the root of the file system that holds {@code /sys} and {@code /etc}
     * @param drill the absolute path of the drill record that the host uses, whose driver it loads itself, or null
     */
    public static List<Finding> check(Path root, boolean isXen, @Nullable Path drill) throws IOException {
        Path sysfs = root.resolve("sys/class/watchdog/watchdog0");
        Path file = sysfs.resolve("identity");
        String identity = Files.exists(file) ? Files.readString(file).strip() : "";
        String module = WatchdogDriver.module(sysfs, identity);
        List<Finding> findings = new ArrayList<>();
        if (module.equals(SOFTWARE_MODULE) && isXen) {
            findings.add(Finding.problem(
                    "softdog cannot stop the guests if dom0 hangs, but Xen's watchdog can.",
                    "Replace softdog with xen_wdt in /etc/modules, reboot, and repeat the drill."));
        }
        if (module.isEmpty() && !identity.isEmpty()) {
            findings.add(Finding.warning(
                    "The module of the watchdog '" + identity
                            + "' is unknown, so Liveset cannot load it after a reboot.",
                    "If you have loaded it by hand, add it to /etc/modules."));
        }
        String drilled = DrillRecord.MODULE
                + module
                + (WatchdogDriver.byIdentity(identity).equals(module) ? "|driver " + Pattern.quote(identity) : "");
        if (Files.exists(root.resolve("sys/module/" + module + "/initstate"))
                && (drill == null
                        || !hasLine("(" + drilled + ")", root, drill.toString().substring(1)))) {
            if (hasLine("blacklist\\s+" + module, root, "etc/modprobe.d", "lib/modprobe.d", "usr/lib/modprobe.d")) {
                findings.add(
                        Finding.problem(
                                "The " + module + " module is blacklisted, so it is not loaded at boot.",
                                drill == null
                                        ? "Run the watchdog's drill, and configure the host with the file that the drill writes; Liveset then loads the module."
                                        : "Liveset loads the module itself if the file " + drill
                                                + " names it. The watchdog's drill writes that file, so run the drill, or copy the file of this host's earlier drill there."));
            } else if (List.of(SOFTWARE_MODULE, XEN_MODULE).contains(module)
                    && !hasLine(module, root, "etc/modules-load.d", "etc/modules")) {
                findings.add(Finding.problem(
                        "The " + module + " module is not loaded at boot.",
                        "Add it: echo " + module + " >> /etc/modules"));
            }
        }
        return findings;
    }

    /** Whether a line in these files or directories begins with the pattern. In a module's name, - and _ are the same. */
    private static boolean hasLine(String pattern, Path root, String... places) throws IOException {
        for (String name : places) {
            Path place = root.resolve(name);
            for (Path file : files(place)) {
                if (Files.isRegularFile(file)
                        && Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                                .anyMatch(line -> line.strip().replace('-', '_').matches(pattern + "( .*)?"))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<Path> files(Path place) throws IOException {
        try (Stream<Path> entries = Files.isDirectory(place) ? Files.list(place) : Stream.of(place)) {
            return entries.toList();
        }
    }
}
