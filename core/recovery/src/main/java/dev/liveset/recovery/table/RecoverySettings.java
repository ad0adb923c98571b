package dev.liveset.recovery.table;

import dev.liveset.HostSet;
import java.util.List;

/**
 * The settings that VM recovery uses on one host. They do not change while the host's agent runs.
 *
 * @param self the index of this host
 * @param hostNames the names of all configured hosts, by index, for use in messages
 * @param incarnation the number of this run of the host; higher than that of every earlier run
 * @param bootIdHigh the high 64 bits of the machine's boot id, which changes with every reboot
 * @param bootIdLow the low 64 bits of the machine's boot id
 * @param memoryMib the memory available for VMs on this host, in MiB
 * @param maxVms the number of VMs that the statefile was formatted for
 * @param acceptsUnarmed whether hosts without an armed watchdog may run VMs; such VMs are never restarted elsewhere
 *     automatically
 * @param firstOfBoot whether the machine is known to have rebooted since this host's previous agent started; if so, no
 *     VM from before the reboot is still running here, whatever the statefile says
 * @param movesRunningVms whether the hypervisor supports live migration
 * @param machine a number that is very likely unique to this machine, or 0 if unknown
 * @param formerRegion if this process continues the run of a previous agent process, the sequence number of that
 *     process's last write of a {@link Manifest} or {@link PoolTable}; otherwise 0
 * @param highWater the newest statefile content that this host's previous agents have seen; the {@link VmRecovery}
 *     keeps it up to date
 * @param monitoring how the host monitors itself and its VMs
 */
public record RecoverySettings(
        int self,
        List<String> hostNames,
        long incarnation,
        long bootIdHigh,
        long bootIdLow,
        long memoryMib,
        int maxVms,
        boolean acceptsUnarmed,
        boolean firstOfBoot,
        boolean movesRunningVms,
        int machine,
        long formerRegion,
        HighWaterMark highWater,
        MonitoringSettings monitoring) {
    /** How long a VM start may still take effect after the hypervisor's reply was lost, in nanoseconds. */
    public static final long LATE_START_NANOS = 10_000_000_000L;

    /** Validates the settings. */
    public RecoverySettings {
        hostNames = List.copyOf(hostNames);
        if (hostNames.size() > HostSet.MAX_HOSTS || self < 0 || self >= hostNames.size()) {
            throw new IllegalArgumentException("host index " + self + " of " + hostNames.size());
        }
        if (incarnation <= 0) {
            throw new IllegalArgumentException("incarnation " + incarnation);
        }
        if (maxVms <= 0) {
            throw new IllegalArgumentException("maxVms " + maxVms);
        }
    }

    /** Returns the newest statefile content that this host has seen. */
    @Override
    public HighWaterMark highWater() {
        return highWater;
    }

    /** Returns how the host monitors itself and its VMs. */
    @Override
    public MonitoringSettings monitoring() {
        return monitoring;
    }

    /**
     * Returns whether this agent process continues the run of a previous agent process, without a reboot, instead of
     * joining the pool as a new run. See <a href="{@docRoot}/manual/RECOVERY.html">RECOVERY</a>.
     */
    public boolean resumes() {
        return formerRegion > 0;
    }

    /** Returns whether this host has no memory for VMs, so that no master ever assigns it one. */
    public boolean takesNoVms() {
        return memoryMib == 0;
    }

    /** Returns the number of configured hosts. */
    public int hostCount() {
        return hostNames.size();
    }

    /** Returns the name of the host with the given index, for use in messages. */
    public String name(int host) {
        return hostNames.get(host);
    }
}
