package dev.liveset.recovery.table;

/**
 * How a host monitors itself and its VMs. {@code dev.liveset.runtime.Monitoring} documents the settings.
 *
 * @param checksHost whether there is a host check
 * @param checksGuests whether there is a liveness probe
 */
public record MonitoringSettings(
        long storageLimitNanos,
        boolean checksHost,
        boolean checksGuests,
        long graceNanos,
        long timeoutNanos,
        int resetsPerHour) {
    /** The settings of a host that has no probes. */
    public static final MonitoringSettings DEFAULTS =
            new MonitoringSettings(60_000_000_000L, false, false, 60_000_000_000L, 30_000_000_000L, 3);
}
