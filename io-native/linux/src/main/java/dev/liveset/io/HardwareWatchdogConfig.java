package dev.liveset.io;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The settings of a {@link HardwareWatchdog}: which device to use, and the evidence that it works. Immutable.
 *
 * @param device the watchdog device, for example {@code /dev/watchdog}
 * @param drillRecord the file in which {@link FireDrill} stored its result; by default, the watchdog is armed only if
 *     the drill passed
 * @param accepted the failed checks that the operator has chosen to ignore
 * @param pretimeout the time between the driver's warning alarm and the reset, if the driver supports such an alarm;
 *     zero for no alarm
 */
@NullMarked
public record HardwareWatchdogConfig(
        Path device, Optional<Path> drillRecord, Set<WatchdogDoubt> accepted, Duration pretimeout) {
    /**
     * Validates the settings.
     *
     * @throws LivesetException if an accepted problem is not {@linkplain WatchdogDoubt#overridable() overridable}, or
     *     if the pretimeout is not between 0 and 3600 seconds
     */
    public HardwareWatchdogConfig {
        accepted = Set.copyOf(accepted);
        for (WatchdogDoubt doubt : accepted) {
            if (!doubt.overridable()) {
                throw new LivesetException(
                        Code.INVALID_CONFIG, "The watchdog's " + doubt + " cannot be accepted; fix it.");
            }
        }
        if (pretimeout.isNegative() || pretimeout.toSeconds() > 3_600) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "A pretimeout must be from 0 to 3600 s, but it is " + pretimeout.toSeconds() + ".");
        }
    }

    /** Returns the settings for a device, with no drill record, no accepted problems and no pretimeout. */
    public static HardwareWatchdogConfig at(Path device) {
        return new HardwareWatchdogConfig(device, Optional.empty(), Set.of(), Duration.ZERO);
    }

    /** Returns a copy that uses the given {@link FireDrill} record as evidence that the device works. */
    public HardwareWatchdogConfig provenBy(Path record) {
        return new HardwareWatchdogConfig(device, Optional.of(record), accepted, pretimeout);
    }

    /** Returns a copy that allows the watchdog to be armed despite the given problems. */
    public HardwareWatchdogConfig accepting(WatchdogDoubt... doubts) {
        EnumSet<WatchdogDoubt> all = EnumSet.noneOf(WatchdogDoubt.class);
        all.addAll(accepted);
        all.addAll(Set.of(doubts));
        return new HardwareWatchdogConfig(device, drillRecord, all, pretimeout);
    }

    /**
     * Returns a copy with the given pretimeout: the time, in whole seconds, between the driver's warning alarm and the
     * reset. The kernel's pretimeout governor determines what the alarm does.
     */
    public HardwareWatchdogConfig withPretimeout(Duration before) {
        return new HardwareWatchdogConfig(device, drillRecord, accepted, before);
    }
}
