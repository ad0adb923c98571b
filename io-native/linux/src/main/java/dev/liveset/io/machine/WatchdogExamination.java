package dev.liveset.io.machine;

import dev.liveset.LivesetException;
import dev.liveset.io.FireDrill;
import dev.liveset.io.HardwareWatchdogConfig;
import dev.liveset.io.WatchdogDoubt;
import dev.liveset.io.probe.WatchdogFinding;
import dev.liveset.io.probe.WatchdogProof;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Examines a watchdog and collects the results in a {@link WatchdogProof}. */
public final class WatchdogExamination {
    private final HardwareWatchdogConfig config;
    private final WatchdogDevice.Opener opener;
    private final List<String> facts = new ArrayList<>();
    private final List<WatchdogFinding> findings = new ArrayList<>();
    private String identity = "";

    public WatchdogExamination(HardwareWatchdogConfig config) {
        this(config, new LinuxWatchdogOpener(config.device(), Path.of("/sys/class/watchdog")));
    }

    public WatchdogExamination(HardwareWatchdogConfig config, WatchdogDevice.Opener opener) {
        this.config = config;
        this.opener = opener;
    }

    public WatchdogProof examine(Duration timeout) {
        String device = config.device().toString();
        String otherKind = opener.otherKind();
        if (!otherKind.isEmpty()) {
            find(WatchdogDoubt.UNUSABLE, WatchdogRules.otherKind(config.device(), otherKind));
            return result();
        }
        Optional<DrillRecord> drill = drill();
        drill.ifPresent(record -> facts.add(String.format(
                Locale.ROOT,
                "fire drill %s with %s: set to %d s, last seen alive %.2f s after its last feed; %s",
                record.state(),
                record.identity(),
                record.timeoutSeconds(),
                record.delayMillis() / 1e3,
                record.detail())));
        long lateNanos = Lateness.of(drill).nanosAt(timeout.toSeconds());
        if (lateNanos > FireDrill.LATE_MILLIS * 1_000_000L) {
            facts.add(String.format(
                    Locale.ROOT,
                    "with a timeout of %d s it may fire %.2f s late, and the pool waits that long for this host",
                    timeout.toSeconds(),
                    lateNanos / 1e9));
        }
        findings.addAll(WatchdogRules.ofDrill(drill, device));
        List<DeviceHolder> holders = DeviceHolder.of(config.device());
        if (opener.provenStopped()) {
            holders.removeIf(holder -> holder.command().equals(HolderProcess.NAME)); // The opener kills them.
        }
        if (!opener.exists()) {
            find(
                    WatchdogDoubt.MISSING,
                    "There is no " + device
                            + "; load the driver of this machine's watchdog, or use the software watchdog (keeper)");
        } else if (!holders.isEmpty()) {
            find(WatchdogDoubt.BUSY, "The watchdog " + device + " is held by " + DeviceHolder.words(holders));
        } else if (opener.nowayout()) {
            findings.add(WatchdogRules.nowayout(device));
            facts.add("it was not tested, because it cannot be stopped once it runs");
        } else {
            probe((int) Math.min(timeout.toSeconds(), Integer.MAX_VALUE), drill);
        }
        return result();
    }

    private WatchdogProof result() {
        return new WatchdogProof(identity, facts, findings, WatchdogRules.refused(config, findings));
    }

    private Optional<DrillRecord> drill() {
        if (config.drillRecord().isEmpty()) {
            return Optional.empty();
        }
        Path record = config.drillRecord().get();
        facts.add("fire drill's record " + record + (Files.exists(record) ? "" : " (there is none)"));
        FireDrill drill = new FireDrill(opener, record, FireDrill.bootId(), System::nanoTime, nanos -> {});
        drill.loadDriver();
        return drill.outcome();
    }

    private void find(WatchdogDoubt doubt, String sentence) {
        findings.add(new WatchdogFinding(doubt, sentence));
    }

    private void probe(int seconds, Optional<DrillRecord> drill) {
        WatchdogDevice device;
        try {
            device = opener.open();
        } catch (LivesetException e) {
            find(WatchdogDoubt.UNUSABLE, withoutPeriod(e.getMessage()));
            return;
        }
        try {
            identity = device.identity();
            facts.add("device " + config.device() + ": " + identity + ", options 0x"
                    + Integer.toHexString(device.options()));
            facts.add("last reset " + (opener.resetByWatchdog() ? "by this watchdog" : "not by this watchdog")
                    + ", according to its driver");
            findings.addAll(WatchdogRules.ofKind(device, opener.nowayout()));
            findings.addAll(WatchdogRules.ofGuests(device, opener));
            int set = device.setTimeoutSeconds(seconds);
            int read = set < 0 ? device.timeoutSeconds() : set;
            facts.add("when asked for " + seconds + " s, it is set to " + read + " s");
            findings.addAll(WatchdogRules.ofDevice(
                    identity, drill, seconds, read, config.device().toString()));
            boolean pretimeout = (device.options() & WatchdogDevice.PRETIMEOUT) != 0;
            facts.add(pretimeout ? "it has a pretimeout" : "it has no pretimeout");
            tryHolder(device);
        } catch (LivesetException e) {
            find(WatchdogDoubt.UNUSABLE, withoutPeriod(e.getMessage()));
        } finally {
            boolean disabled = device.disable();
            device.writeMagic();
            device.close();
            facts.add(disabled || opener.provenStopped() ? "it was stopped again" : "NOTHING PROVES THAT IT STOPPED");
        }
    }

    private void tryHolder(WatchdogDevice device) {
        HolderWatch holder = HolderWatch.start(config.device().toString(), device::startHolder);
        findings.addAll(holder.findings());
        holder.end();
    }

    private static String withoutPeriod(String sentence) {
        return sentence.endsWith(".") ? sentence.substring(0, sentence.length() - 1) : sentence;
    }
}
