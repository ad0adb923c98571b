package dev.liveset.io.machine;

import dev.liveset.LivesetException;
import dev.liveset.io.FireDrill;
import dev.liveset.io.HardwareWatchdog;
import dev.liveset.io.HardwareWatchdogConfig;
import dev.liveset.io.probe.WatchdogProof;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * The program that {@code WatchdogGuestTest} runs inside its machine. It uses a kernel watchdog as a host does, and
 * prints its results on lines that begin with {@code guest:}. It is in this package to reach the device classes.
 */
public final class WatchdogGuest {
    private static final long SECOND = 1_000_000_000L;
    private static final long TIMEOUT_NANOS = 6 * SECOND;
    private static final Path DEVICE = Path.of("/dev/watchdog");

    private WatchdogGuest() {}

    /** Arguments: {@code drill}, {@code proven}, {@code killed} or {@code reset}, and the disk of the fire drill's record. */
    public static void main(String[] arguments) {
        Path record = Path.of(arguments[1]);
        HardwareWatchdogConfig config = HardwareWatchdogConfig.at(DEVICE).provenBy(record);
        switch (arguments[0]) {
            case "drill" -> drill(config, record);
            case "proven" -> useProven(config, record);
            case "killed" -> beKilledLate(config);
            default -> resetAtOnce(config);
        }
    }

    private static void drill(HardwareWatchdogConfig config, Path record) {
        try {
            say("armed unproven " + HardwareWatchdog.of(config).arm(TIMEOUT_NANOS));
        } catch (LivesetException refusal) {
            say("refused " + refusal.getMessage());
        }
        FireDrill.of(DEVICE, record).resetThisMachine((int) (TIMEOUT_NANOS / SECOND), line -> say("drill " + line));
    }

    private static void useProven(HardwareWatchdogConfig config, Path record) {
        say("drill " + FireDrill.of(DEVICE, record).result());
        WatchdogProof proof = WatchdogProof.examine(config, Duration.ofNanos(TIMEOUT_NANOS));
        proof.report().lines().forEach(line -> say("proof " + line));
        HardwareWatchdog watchdog = HardwareWatchdog.of(config);
        say("armed " + watchdog.arm(TIMEOUT_NANOS) / SECOND);
        say("holders "
                + DeviceHolder.of(DEVICE).stream().map(DeviceHolder::command).toList());
        say("granularity " + watchdog.granularityNanos());
        say("caused-last-reset " + watchdog.causedLastReset());
        watchdog.disarm();
        stopByMagicClose();
        waitPastTheTimeout();
        say("alive after disarm and magic close");

        say("armed again " + watchdog.arm(TIMEOUT_NANOS) / SECOND);
        long fedUntil = System.nanoTime() + TIMEOUT_NANOS + 2 * SECOND;
        while (System.nanoTime() - fedUntil < 0) {
            watchdog.feed(System.nanoTime() + TIMEOUT_NANOS);
            LockSupport.parkNanos(SECOND / 4);
        }
        say("alive while fed");
        watchdog.disarm();
    }

    /** Kills every process in the service's control group, as a service manager does after its stop timeout. */
    private static void beKilledLate(HardwareWatchdogConfig config) {
        HardwareWatchdog watchdog = HardwareWatchdog.of(config);
        watchdog.arm(TIMEOUT_NANOS);
        watchdog.feed(System.nanoTime() + TIMEOUT_NANOS);
        say("fed no more");
        long until = System.nanoTime() + TIMEOUT_NANOS - 3 * SECOND / 2;
        while (System.nanoTime() - until < 0) {
            LockSupport.parkNanos(until - System.nanoTime());
        }
        say("killed now");
        try {
            Files.writeString(Path.of("/sys/fs/cgroup/service/cgroup.kill"), "1");
        } catch (IOException e) {
            say("not killed: " + e);
        }
    }

    private static void resetAtOnce(HardwareWatchdogConfig config) {
        HardwareWatchdog watchdog = HardwareWatchdog.of(config);
        watchdog.arm(TIMEOUT_NANOS);
        say("resets itself now");
        watchdog.reset("the test wants it");
        say("still alive after the reset call");
    }

    /** Stops the device by a magic close, without the ioctl that {@link HardwareWatchdog} tries first. */
    private static void stopByMagicClose() {
        LinuxWatchdogDevice device = LinuxWatchdogDevice.open(DEVICE);
        say("identity " + device.identity());
        say("set to " + device.setTimeoutSeconds(5) + " read " + device.timeoutSeconds());
        device.keepAlive();
        device.writeMagic();
        device.close();
        say("stopped " + new LinuxWatchdogOpener(DEVICE, Path.of("/sys/class/watchdog")).provenStopped());
    }

    private static void waitPastTheTimeout() {
        long until = System.nanoTime() + TIMEOUT_NANOS + SECOND;
        while (System.nanoTime() - until < 0) {
            LockSupport.parkNanos(SECOND / 4);
        }
    }

    private static void say(String line) {
        System.out.println("guest: " + line);
        System.out.flush();
    }
}
