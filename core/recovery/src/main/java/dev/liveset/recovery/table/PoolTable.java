package dev.liveset.recovery.table;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.OnMaintenance;
import dev.liveset.recovery.VmRecord;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The pool's database: its VMs, their assignments to hosts and the pool-wide settings. The master writes the table to
 * its own area of the statefile. Each copy records the master's term of office and a sequence number, so that readers
 * can find the newest copy.
 *
 * @param epoch the id of the term of office of the master that wrote the table; 0 if no master has written it yet
 * @param sequence a number that increases with every write, even when the master changes; the table with the highest
 *     number is the newest
 * @param haEnabled whether HA is enabled for the pool
 * @param hostFailuresToTolerate the number of host failures that the operator wants the pool to tolerate
 * @param confirmedDead the hosts that an administrator has confirmed to be powered off
 * @param vms all VMs of the pool
 * @param haOff whether an operator has switched HA off; until HA is first enabled, both this and {@code haEnabled} are
 *     false
 * @param intent the requests in effect for maintenance, for reboots or to stop all VMs
 * @param poolAttributes the pool's optional settings
 * @param hostAttributes each host's optional settings, by host index; the list ends with the last host that has any
 */
@NullMarked
public record PoolTable(
        long epoch,
        long sequence,
        boolean haEnabled,
        int hostFailuresToTolerate,
        List<ConfirmedDead> confirmedDead,
        List<VmRecord> vms,
        boolean haOff,
        PoolIntent intent,
        Attributes poolAttributes,
        List<Attributes> hostAttributes) {
    /** The number of VMs beyond which the master adds no more. */
    public static final int SUPPORTED_VMS = 10_000;

    /** The table of a new pool, before any master has written to it. */
    public static final PoolTable EMPTY =
            new PoolTable(0, 0, false, 0, List.of(), List.of(), false, PoolIntent.NONE, Attributes.NONE, List.of());

    public PoolTable {
        confirmedDead = List.copyOf(confirmedDead);
        vms = List.copyOf(vms);
        int hosts = hostAttributes.size();
        while (hosts > 0 && hostAttributes.get(hosts - 1).isEmpty()) {
            hosts--;
        }
        hostAttributes = List.copyOf(hostAttributes.subList(0, hosts));
    }

    /** Returns the optional settings of the host with the given index. */
    public Attributes hostAttributes(int host) {
        return host < hostAttributes.size() ? hostAttributes.get(host) : Attributes.NONE;
    }

    /** Returns a copy in which the given hosts have no attributes, and no VM's attribute lists them. */
    public PoolTable withoutAttributesOf(long hosts) {
        return new PoolTable(
                epoch,
                sequence,
                haEnabled,
                hostFailuresToTolerate,
                confirmedDead,
                vms.stream()
                        .map(vm -> vm.withAttributes(vm.attributes().withoutHosts(hosts)))
                        .toList(),
                haOff,
                intent,
                poolAttributes,
                IntStream.range(0, hostAttributes.size())
                        .mapToObj(host -> HostSet.contains(hosts, host) ? Attributes.NONE : hostAttributes(host))
                        .toList());
    }

    /**
     * Returns whether this table has a higher epoch (master's term) than {@code other}, or the same epoch and a higher
     * sequence number. Do not use this to find the newest content: that is in the table with the highest sequence
     * number, whichever master wrote it.
     */
    public boolean newerThan(PoolTable other) {
        return epoch != other.epoch ? epoch > other.epoch : sequence > other.sequence;
    }

    /** Returns the record of the given VM, or null if the VM is not in the table. */
    public @Nullable VmRecord find(VmId vm) {
        for (VmRecord candidate : vms) {
            if (candidate.vm().equals(vm)) {
                return candidate;
            }
        }
        return null;
    }

    /** Returns those of the VMs which a host has had that should run, but have not arrived on another host. */
    public Set<VmId> stranded(Set<VmId> hosted, int host) {
        return hosted.stream()
                .map(this::find)
                .filter(vm -> vm != null && vm.shouldRun())
                .filter(vm -> vm.hold().isMoving() || vm.hold() == VmRecord.Hold.RESUME || vm.isAssignedTo(host))
                .map(VmRecord::vm)
                .collect(Collectors.toSet());
    }

    /** Returns whether the VM was stopped until its host is back; see {@link OnMaintenance#STOP}. */
    public boolean waitsForItsHost(VmRecord vm) {
        return vm.hold() == VmRecord.Hold.OFF
                && !intent.poolOff()
                && vm.assignment() != null
                && OnMaintenance.of(vm) == OnMaintenance.STOP;
    }
}
