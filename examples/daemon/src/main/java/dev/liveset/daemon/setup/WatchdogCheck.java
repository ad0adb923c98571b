package dev.liveset.daemon.setup;

import dev.liveset.ShellWords;
import dev.liveset.Timings;
import dev.liveset.daemon.config.StatePaths;
import dev.liveset.daemon.xen.XenHost;
import dev.liveset.io.FireDrill;
import dev.liveset.io.HardwareWatchdogConfig;
import dev.liveset.io.WatchdogDoubt;
import dev.liveset.io.WatchdogProof;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that the host has a watchdog that it may arm. */
final class WatchdogCheck {
    private static final String SOFTWARE_MODULE = "softdog";
    private static final String XEN_MODULE = "xen_wdt";

    private WatchdogCheck() {}

    /** Checks the device and its drill without opening the device, which a running daemon may need at any moment. */
    static Finding of(Settings settings, Timings timings, Path root) {
        Path device = settings.path("watchdog-device").orElse(null);
        if (device == null) {
            return Finding.problem(
                    "No watchdog is configured, so this host's VMs are not restarted elsewhere.",
                    "Run 'liveset watchdog drill', and set watchdog-device and watchdog-proof in the configuration file.");
        }
        if (!Files.exists(device)) {
            return Finding.problem(
                    "The watchdog " + device + " does not exist.",
                    XenHost.find(root).isPresent()
                            ? "Use Xen's: " + load(XEN_MODULE)
                            : "If the machine has none, use the kernel's: " + load(SOFTWARE_MODULE));
        }
        Path record = settings.path("watchdog-proof").orElse(Path.of(StatePaths.DEFAULT_DRILL));
        String result = FireDrill.of(device, record).result();
        if (result.startsWith("PASSED")) {
            return Finding.ok("The watchdog " + device + " has passed its drill.");
        }
        String drill = "liveset watchdog drill" + option("--device", device, "/dev/watchdog")
                + option("--record", record, StatePaths.DEFAULT_DRILL) + " --timeout "
                + Duration.ofNanos(timings.watchdogTimeoutNanos()).toSeconds() + " --reset-this-machine";
        boolean isAccepted =
                accepted(settings).stream().anyMatch(doubt -> doubt.name().contains("DRILL"));
        return new Finding(
                isAccepted ? Finding.Level.WARNING : Finding.Level.PROBLEM,
                "The watchdog " + device + " has not passed a drill (" + result + ").",
                "The drill RESETS the machine, so run it while no VM runs here: " + drill);
    }

    private static String load(String module) {
        return "modprobe " + module + " && echo " + module + " >> /etc/modules";
    }

    /** Checks the drivers that the kernel does not load by itself, because they have no hardware. */
    static List<Finding> driver(Path root) throws IOException {
        Path file = root.resolve("sys/class/watchdog/watchdog0/identity");
        String identity = Files.exists(file) ? Files.readString(file).strip() : "";
        String module = identity.startsWith("Software Watchdog") ? SOFTWARE_MODULE : identity;
        List<Finding> findings = new ArrayList<>();
        if (module.equals(SOFTWARE_MODULE) && XenHost.find(root).isPresent()) {
            findings.add(Finding.warning(
                    "softdog cannot stop the guests if dom0 hangs, but Xen's watchdog can.",
                    "Replace softdog with xen_wdt in /etc/modules, reboot, and repeat the drill."));
        }
        if (List.of(SOFTWARE_MODULE, XEN_MODULE).contains(module)
                && Files.exists(root.resolve("sys/module/" + module + "/initstate"))
                && !isLoadedByUnit(identity, root)) {
            if (hasLine("blacklist\\s+" + module, root, "etc/modprobe.d", "lib/modprobe.d", "usr/lib/modprobe.d")) {
                findings.add(Finding.problem(
                        "The " + module + " module is blacklisted, so it is not loaded at boot.",
                        "Liveset loads it if the record of its drill is in " + StatePaths.DEFAULT_DRILL
                                + ". Copy the record there, or run the drill."));
            } else if (!hasLine(module, root, "etc/modules-load.d", "etc/modules")) {
                findings.add(Finding.problem(
                        "The " + module + " module is not loaded at boot.",
                        "Add it: echo " + module + " >> /etc/modules"));
            }
        }
        return findings;
    }

    private static boolean isLoadedByUnit(String identity, Path root) throws IOException {
        return hasLine("driver " + Pattern.quote(identity), root, StatePaths.DEFAULT_DRILL.substring(1));
    }

    /** Whether a line in these files or directories begins with the pattern. In a module's name, - and _ are the same. */
    private static boolean hasLine(String pattern, Path root, String... places) throws IOException {
        for (String name : places) {
            Path place = root.resolve(name);
            for (Path file : Files.isDirectory(place) ? ThisMachine.files(place) : List.of(place)) {
                if (Files.isRegularFile(file)
                        && Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                                .anyMatch(line -> line.strip().replace('-', '_').matches(pattern + "( .*)?"))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns why a daemon would refuse to arm the watchdog. This opens the device briefly. */
    static Optional<Finding> beforeUse(Settings settings, Timings timings, Path root) {
        Finding drill = of(settings, timings, root);
        if (drill.level() == Finding.Level.PROBLEM) {
            return Optional.of(drill);
        }
        HardwareWatchdogConfig config = HardwareWatchdogConfig.at(
                        settings.path("watchdog-device").orElseThrow())
                .accepting(accepted(settings).toArray(WatchdogDoubt[]::new));
        WatchdogProof proof = WatchdogProof.examine(
                settings.path("watchdog-proof").map(config::provenBy).orElse(config),
                Duration.ofNanos(timings.watchdogTimeoutNanos()));
        return proof.isProven()
                ? Optional.empty()
                : Optional.of(Finding.problem(
                        "The watchdog cannot be armed:\n" + proof.report().stripTrailing(), ""));
    }

    private static List<WatchdogDoubt> accepted(Settings settings) {
        List<String> words = List.of(settings.get("accept").orElse("").split(" *, *", -1));
        return Stream.of(WatchdogDoubt.values())
                .filter(doubt -> words.stream().anyMatch(doubt.name()::equalsIgnoreCase))
                .toList();
    }

    private static String option(String name, Path value, String usual) {
        return value.toString().equals(usual) ? "" : " " + name + " " + ShellWords.quote(value.toString());
    }
}
