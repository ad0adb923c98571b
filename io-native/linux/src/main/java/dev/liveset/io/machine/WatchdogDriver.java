package dev.liveset.io.machine;

import dev.liveset.runtime.files.ProgramRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;

/** Finds and loads the kernel module of a watchdog. */
public final class WatchdogDriver {
    private static final Duration LOAD_LIMIT = Duration.ofSeconds(10);

    /** For drivers that have no device in sysfs, and for drill records from before 0.4.0, which name no module. */
    private static final Map<String, String> BY_IDENTITY = Map.of(
            "Software Watchdog", "softdog",
            "xen_wdt", "xen_wdt",
            "IPMI", "ipmi_watchdog",
            "i6300ESB timer", "i6300esb",
            "iTCO_wdt", "iTCO_wdt",
            "wdat_wdt", "wdat_wdt",
            "SP5100 TCO timer", "sp5100_tco");

    private WatchdogDriver() {}

    /**
     * Returns the name of the module, or an empty string if it is unknown.
     *
     * @param sysfs the watchdog's directory in {@code /sys/class/watchdog}
     */
    public static String module(Path sysfs, String identity) {
        try {
            return Files.readSymbolicLink(sysfs.resolve("device/driver/module"))
                    .getFileName()
                    .toString();
        } catch (IOException e) {
            return byIdentity(identity);
        }
    }

    public static String byIdentity(String identity) {
        return BY_IDENTITY.getOrDefault(identity, "");
    }

    /** Unlike the boot, this ignores the deny lists of modules, on which Ubuntu has every watchdog. */
    static void load(String module) {
        IOException failure = null;
        for (String program : List.of("modprobe", "/sbin/modprobe")) {
            try {
                StringBuilder said = new StringBuilder();
                int code = ProgramRun.run(
                                new ProcessBuilder(program, module),
                                new byte[0],
                                LOAD_LIMIT,
                                bytes -> said.append(new String(bytes, StandardCharsets.UTF_8)))
                        .orElse(-1);
                if (code != 0) {
                    warn(module, said.toString().strip());
                }
                return;
            } catch (IOException e) {
                failure = e;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
        warn(module, failure.getMessage());
    }

    private static void warn(String module, String why) {
        LoggerFactory.getLogger("dev.liveset").warn("The watchdog's module {} cannot be loaded: {}", module, why);
    }
}
