package dev.liveset.io.machine;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.io.FireDrill;
import dev.liveset.io.HardwareWatchdogConfig;
import dev.liveset.io.WatchdogDoubt;
import dev.liveset.io.machine.DrillRecord.State;
import dev.liveset.io.probe.WatchdogFinding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Finds the reasons why a hardware watchdog must not be armed. */
public final class WatchdogRules {
    private static final String SOFTDOG = "Software Watchdog";
    /** Like other drivers, this one stops its timer only after the magic character, but it does not advertise that. */
    private static final String IPMI = "IPMI";

    private WatchdogRules() {}

    static List<WatchdogFinding> refused(HardwareWatchdogConfig config, List<WatchdogFinding> findings) {
        return findings.stream()
                .filter(finding ->
                        !finding.doubt().isWarning() && !config.accepted().contains(finding.doubt()))
                .toList();
    }

    /** Throws if any finding prevents arming, with one sentence for each. */
    public static void require(HardwareWatchdogConfig config, List<WatchdogFinding> findings) {
        List<WatchdogFinding> refused = refused(config, findings);
        if (!refused.isEmpty()) {
            StringBuilder text = new StringBuilder();
            for (WatchdogFinding finding : refused) {
                text.append(text.isEmpty() ? "" : " ")
                        .append(finding.sentence())
                        .append(" (")
                        .append(finding.doubt())
                        .append(')');
                text.append('.');
            }
            throw new LivesetException(Code.WATCHDOG_ERROR, text.toString());
        }
    }

    /** Returns the problems with the fire drill. These are known before the device is opened. */
    public static List<WatchdogFinding> ofDrill(Optional<DrillRecord> drill, String device) {
        if (drill.isEmpty()) {
            return List.of(
                    new WatchdogFinding(
                            WatchdogDoubt.UNDRILLED,
                            "Nobody has seen the watchdog " + device
                                    + " reset this machine; run its fire drill while no VM runs here, or accept UNDRILLED to use it untested"));
        }
        DrillRecord record = drill.get();
        if (record.state() == State.FAILED) {
            return List.of(new WatchdogFinding(
                    WatchdogDoubt.DRILL_FAILED,
                    "The watchdog " + device + " (" + record.identity() + ") failed its fire drill: " + record.detail()
                            + "; use another driver and repeat the drill"));
        }
        if (record.lateMillis() > FireDrill.LATE_MILLIS) {
            return List.of(new WatchdogFinding(
                    WatchdogDoubt.DRILL_LATE,
                    String.format(
                            Locale.ROOT,
                            "The watchdog %s fired %.2f s late in its fire drill; use another driver, or accept DRILL_LATE, which makes the pool wait that much longer before a failover from this host. That delay grows in proportion if the watchdog timeout is longer than the %d s of the drill",
                            device,
                            record.lateMillis() / 1e3,
                            record.timeoutSeconds())));
        }
        return List.of();
    }

    public static String otherKind(Path path, String kind) {
        return path + " is " + kind
                + ", not a watchdog; name the watchdog device of this machine, usually /dev/watchdog, or use the software watchdog (keeper)";
    }

    public static WatchdogFinding nowayout(String device) {
        return new WatchdogFinding(
                WatchdogDoubt.NOWAYOUT,
                "The watchdog " + device
                        + " never stops once it is started, so a host that arms it can end HA only by a"
                        + " reset; load the driver with nowayout=0");
    }

    /** Whether the timer keeps running when the device is closed, unless the magic character was written first. */
    public static boolean stopsByMagic(WatchdogDevice device) {
        return (device.options() & WatchdogDevice.MAGICCLOSE) != 0
                || device.identity().equals(IPMI);
    }

    /**
     * Returns the reasons why the open device would not reset the machine of a dead host. Also turns off its
     * pretimeout, and reports if that fails.
     */
    public static List<WatchdogFinding> ofKind(WatchdogDevice device, boolean nowayout) {
        List<WatchdogFinding> findings = new ArrayList<>();
        String name = "The watchdog " + device.identity();
        if ((device.options() & WatchdogDevice.ALARMONLY) != 0) {
            findings.add(new WatchdogFinding(
                    WatchdogDoubt.ALARM_ONLY,
                    name + " raises an alarm and does not reset the machine; name another watchdog device"));
        }
        if (!nowayout && !stopsByMagic(device)) {
            findings.add(new WatchdogFinding(
                    WatchdogDoubt.STOPS_ON_CLOSE,
                    name
                            + " stops when the process that feeds it dies, so the host would not be reset; write 1 to its nowayout in"
                            + " /sys/class/watchdog, or name another watchdog device"));
        }
        int pretimeout = device.setPretimeoutSeconds(0);
        if (pretimeout > 0) {
            findings.add(new WatchdogFinding(
                    WatchdogDoubt.PRETIMEOUT_STAYS,
                    name + " keeps a pretimeout of " + pretimeout
                            + " s, whose alarm may stop the machine, and the timer"
                            + " with it; load its driver with pretimeout=0"));
        }
        return findings;
    }

    /** Returns the reason why the open device would not stop the guests of a dead host. */
    public static List<WatchdogFinding> ofGuests(WatchdogDevice device, WatchdogDevice.Opener opener) {
        return device.identity().equals(SOFTDOG) && opener.isDom0()
                ? List.of(new WatchdogFinding(
                        WatchdogDoubt.XEN_SOFTDOG,
                        "softdog cannot stop Xen's guests if dom0 hangs, so a VM could run twice; replace softdog with"
                                + " xen_wdt in /etc/modules, reboot and repeat the drill, or accept XEN_SOFTDOG"))
                : List.of();
    }

    /**
     * Returns the problems with a device that was asked for a timeout of {@code asked} seconds and set {@code read}.
     */
    public static List<WatchdogFinding> ofDevice(
            String identity, Optional<DrillRecord> drill, int asked, int read, String path) {
        List<WatchdogFinding> findings = new ArrayList<>();
        String name = "The watchdog " + path + " (" + identity + ")";
        if (read != asked) {
            findings.add(new WatchdogFinding(
                    WatchdogDoubt.ROUNDED,
                    name + " uses " + read + " s when it is set to " + asked
                            + " s; choose timings with a watchdog timeout that it supports, or accept ROUNDED"));
        }
        if (drill.isPresent() && !drill.get().identity().equals(identity)) {
            findings.add(new WatchdogFinding(
                    WatchdogDoubt.OTHER_DRILL,
                    name + " is not the device that the fire drill tested, which was "
                            + drill.get().identity() + "; repeat the drill, or accept OTHER_DRILL"));
        }
        if (identity.equals(SOFTDOG)) {
            findings.add(new WatchdogFinding(
                    WatchdogDoubt.SOFTWARE,
                    name
                            + " is a timer of the kernel itself, so it cannot reset a machine whose kernel hangs; prefer the"
                            + " machine's own watchdog"));
        }
        return findings;
    }
}
