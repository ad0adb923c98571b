package dev.liveset.agent.step;

import dev.liveset.HostId;
import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.quorum.membership.NetworkSigns;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.assembly.VacantSlots;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.BootRecord;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.function.Supplier;

/**
 * Decides when the pool may add a host whose id does not sort last, or give a vacant slot to another host; see
 * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>, <i>Reusing a slot</i>. Every member checks this before it
 * agrees to the change.
 */
public final class SlotHandover {
    private final PoolConfig running;
    private final boolean hasTable;
    private final Supplier<Fates> fates;

    /**
     * @param hasTable false if the application keeps track of the VMs itself
     * @param fates what the application's scheduler must first hear of a host's loss
     */
    public SlotHandover(PoolConfig running, boolean hasTable, Supplier<Fates> fates) {
        this.fates = fates;
        this.running = running;
        this.hasTable = hasTable;
    }

    /** Returns why the change is refused because a host runs an older release, or null. The host may be down. */
    public String refusal(PoolConfig next, StatefileSnapshot read) {
        if (running.slotsWithOtherIds(next) == HostSet.EMPTY
                && (next.isSortedById() || next.hostCount() == running.hostCount())) {
            return null;
        }
        for (long rest = running.countedHosts() & next.countedHosts(); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (read.status[host] == SectionStatus.VALID
                    && (read.section[host].networkSigns & NetworkSigns.KNOWS_ANY_ID) == 0) {
                String name = running.host(host).name();
                return "Host " + name
                        + " last ran an older release of Liveset, which can neither reuse a removed host's space on the statefile nor add a host whose id is not the highest. Upgrade and start "
                        + name + " first.";
            }
        }
        return null;
    }

    /**
     * Returns what must happen before the slots of removed hosts may be erased for this change, or null if nothing.
     *
     * @param status this host's status, or null before the first
     */
    public String waitsFor(PoolConfig next, PoolStatus status, StatefileSnapshot read) {
        long slots = running.slotsWithOtherIds(next);
        if (slots == HostSet.EMPTY) {
            return null;
        }
        if (status == null || status.master() < 0 || hasTable && !isOfMaster(status.table(), status.master(), read)) {
            return "A new host can reuse a removed host's space on the statefile only when the pool has a working master; try again.";
        }
        long active = slots & (status.liveset() | status.proposed() | status.sfdomain());
        if (active != HostSet.EMPTY) {
            return "The removed host " + running.idOf(HostSet.lowest(active))
                    + " is still writing to the statefile. Stop Liveset there, and try again.";
        }
        for (long rest = slots; rest != 0; rest &= rest - 1) {
            HostId removed = running.idOf(HostSet.lowest(rest));
            if (fates.get().mayOweCall(BootRecord.key(removed))) {
                return "A host cannot be added until your application's VM scheduler has handled the failover of the removed host "
                        + removed + "; try again.";
            }
        }
        return VacantSlots.areCleared(status.table(), slots)
                ? null
                : "A host cannot be added until the master has cleared a removed host from its VM records; try again.";
    }

    /** An older table of the master may precede one that exists only in the removed host's region. */
    private static boolean isOfMaster(PoolTable table, int master, StatefileSnapshot read) {
        return table.epoch() > 0
                && Permit.epochMaster(table.epoch()) == master
                && read.status[master] == SectionStatus.VALID
                && table.intent().masterStamp() == PoolIntent.masterStamp(read.section[master].incarnation);
    }
}
