package dev.liveset.io.machine;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.io.probe.XenHost;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens a watchdog device by its path. Reads from sysfs whatever can be learned without starting the watchdog. */
public record LinuxWatchdogOpener(Path device, Path classDirectory) implements WatchdogDevice.Opener {
    private static final Path CHARACTER_DEVICES = Path.of("/sys/dev/char");

    @Override
    public WatchdogDevice open() {
        String kind = otherKind();
        if (!kind.isEmpty()) {
            throw new LivesetException(Code.WATCHDOG_ERROR, WatchdogRules.otherKind(device, kind) + ".");
        }
        if (provenStopped()) {
            HolderProcess.endLeftBehind(device);
        }
        return LinuxWatchdogDevice.open(device);
    }

    @Override
    public WatchdogDevice takeUp() {
        Libc.require();
        int copy = provenStopped() ? -1 : HolderProcess.copyFromLeftBehind(device);
        return copy < 0 ? null : LinuxWatchdogDevice.of(device, copy);
    }

    @Override
    public void endFormerHolders() {
        HolderProcess.endFormer(device);
    }

    @Override
    public String module(String identity) {
        return WatchdogDriver.module(sysfs(), identity);
    }

    @Override
    public void load(String module) {
        WatchdogDriver.load(module);
    }

    @Override
    public boolean isDom0() {
        return XenHost.find(Path.of("/")).isPresent();
    }

    @Override
    public boolean exists() {
        return Files.exists(device);
    }

    @Override
    public String otherKind() {
        return DeviceKind.otherThanWatchdog(device, CHARACTER_DEVICES);
    }

    @Override
    public boolean resetByWatchdog() {
        return (number("bootstatus") & WatchdogDevice.CARDRESET) != 0;
    }

    @Override
    public int shortestSeconds() {
        return number("min_timeout");
    }

    @Override
    public int longestSeconds() {
        return number("max_timeout");
    }

    @Override
    public boolean nowayout() {
        return "1".equals(attribute("nowayout"));
    }

    @Override
    public boolean provenStopped() {
        return "inactive".equals(attribute("state"));
    }

    /** Returns 0 if the kernel does not publish the attribute. */
    private int number(String attribute) {
        String text = attribute(attribute);
        return text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
    }

    /** The first watchdog has two names, and sysfs has only the numbered one. */
    private Path sysfs() {
        String name = device.getFileName().toString();
        return classDirectory.resolve(name.equals("watchdog") ? "watchdog0" : name);
    }

    /** Returns an empty string if the kernel does not publish the attribute. */
    private String attribute(String attribute) {
        try {
            return Files.readString(sysfs().resolve(attribute), StandardCharsets.ISO_8859_1)
                    .strip();
        } catch (IOException e) {
            return "";
        }
    }
}
