package dev.liveset.failover;

import org.jspecify.annotations.NullMarked;

/**
 * Where a VM should run if there is a choice. Unlike the rules in a {@link PlannerVm}, a preference never keeps a VM
 * down.
 *
 * @param hosts the preferred hosts, where bit n stands for host index n; 0 for no preference
 * @param together the number of a group of VMs that should share a host, or 0 for none
 * @param lastHost the index of the host on which a VM that is down last ran, or {@link PlannerVm#NO_HOST}
 */
@NullMarked
public record VmPreference(long hosts, int together, int lastHost) {
    /** The preference of a VM that has never run and may as well run anywhere. */
    public static final VmPreference NONE = new VmPreference(0, 0, PlannerVm.NO_HOST);

    /** Returns whether the VM has preferred hosts, and the given host is not one of them. */
    public boolean rejects(int host) {
        return hosts != 0 && (host >= Long.SIZE || (hosts & 1L << host) == 0);
    }
}
