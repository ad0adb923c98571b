package dev.liveset.agent.watchdog;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.internal.ConfigDigest;
import dev.liveset.quorum.membership.NetworkSigns;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;

/**
 * Knows in which vacant slots no host can start (PROTOCOL.md §3, <i>Late writes</i>). A removed host that boots learns
 * of its removal from the sections. Late writes can put an earlier edition back into all of them, and that host then
 * starts as before. The removal is <i>lasting</i> once one section is beyond the reach of such writes.
 */
final class VacantEntries {
    private final PoolConfig pool;
    private final int hostsDigest;

    private boolean isLasting;

    /** The vacant slots that this host's section listed as excluded when it was last read back. */
    private long shown;

    VacantEntries(PoolConfig pool) {
        this.pool = pool;
        hostsDigest = ConfigDigest.hosts(pool);
        isLasting = pool.edition().number() == 0;
    }

    /** Takes over the lasting removals of the previous agent. A change of the pool may have added another since. */
    void resume(long lastingVacancies) {
        shown = lastingVacancies & pool.vacantPlaces();
        isLasting |= HostSet.isSubset(pool.vacantPlaces(), lastingVacancies);
    }

    /** Takes the word of any host, including an earlier agent of this one. It holds for as long as the edition. */
    void onRead(StatefileSnapshot snapshot) {
        for (long rest = isInDoubt() ? pool.countedHosts() : HostSet.EMPTY; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            HostSection section = snapshot.section[host];
            boolean isOfThisEdition = snapshot.status[host].usable() && section.hostsDigest == hostsDigest;
            isLasting |= isOfThisEdition && (section.networkSigns & NetworkSigns.REMOVALS_LAST) != 0;
        }
    }

    /**
     * Takes a write that was read back.
     *
     * @param sincePredecessorNanos how long after the end of this host's last agent the write began
     */
    void onReadBack(long excludedHosts, long sincePredecessorNanos) {
        shown = excludedHosts & pool.vacantPlaces();
        isLasting |= sincePredecessorNanos >= Timings.LATE_WRITE_NANOS;
    }

    /** Returns the vacant slots that count as kept out although their entries may not be settled. */
    long keptOut() {
        return isLasting ? shown : HostSet.EMPTY;
    }

    /** Whether a removed host could still start. */
    boolean isInDoubt() {
        return pool.vacantPlaces() != HostSet.EMPTY && !isLasting;
    }

    /** Returns the bit for this host's section. */
    int sign() {
        return pool.vacantPlaces() != HostSet.EMPTY && isLasting ? NetworkSigns.REMOVALS_LAST : 0;
    }
}
