package dev.liveset.io.probe;

import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.io.WatchdogDoubt;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The timings for a new pool of daemons, from what its first host knows about the storage and the watchdog.
 *
 * @param preset a name of {@link TimingPresets}
 * @param reason why it is not the {@link #USUAL} one, as a clause; empty if it is
 */
public record PresetChoice(String preset, String reason) {
    /** The preset unless the storage or the watchdog needs a slower one. */
    public static final String USUAL = "responsive";

    private static final String BALANCED = "balanced";

    /**
     * Chooses the preset.
     *
     * @param survivesPathFailover whether the timings tolerate a failover between the paths to the statefile
     * @param watchdog examines the watchdog for the timings; finds nothing if the host has none
     */
    public static PresetChoice of(
            PoolConfig.Policy policy,
            boolean isOnEtcd,
            Predicate<Timings> survivesPathFailover,
            Function<Timings, List<WatchdogFinding>> watchdog) {
        if (isOnEtcd) {
            return new PresetChoice(BALANCED, "etcd stalls when its leader fails");
        }
        // Both faster presets tolerate the same stall of one host's storage.
        if (!survivesPathFailover.test(TimingPresets.balanced())) {
            return new PresetChoice("patient", "multipath takes too long to fail over to another path");
        }
        if (policy == PoolConfig.Policy.MAJORITY) {
            return new PresetChoice(BALANCED, "the majority policy is for storage that stalls when a host fails");
        }
        return forWatchdog(watchdog.apply(TimingPresets.named(USUAL)));
    }

    /** A finding counts even if the operator has accepted it, because the usual preset has no time to spare. */
    private static PresetChoice forWatchdog(List<WatchdogFinding> findings) {
        String timeout = TimingPresets.named(USUAL).watchdogTimeoutNanos() / 1_000_000_000L + " s";
        for (WatchdogFinding finding : findings) {
            if (finding.doubt() == WatchdogDoubt.ROUNDED) {
                return new PresetChoice(BALANCED, "the watchdog cannot be set to " + timeout);
            }
            if (finding.doubt() == WatchdogDoubt.NOWAYOUT) {
                return new PresetChoice(
                        BALANCED, "the watchdog cannot be stopped, so a timeout of " + timeout + " was not tested");
            }
        }
        return new PresetChoice(USUAL, "");
    }
}
