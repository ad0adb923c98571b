package dev.liveset.sim.xhad;

import dev.liveset.HostSet;

/**
 * Starts fault handling when a liveset host has left a domain. It reacts to changes, not to states, so each loss is
 * noticed only once. A loss during the first two rendezvous is forgotten. If several hosts change at once, only the one
 * with the highest index counts.
 */
final class LossWatch {
    private final SharedState memory;
    private long lastHbdomain;
    private long lastSfdomain;
    private boolean wanted;

    LossWatch(SharedState memory) {
        this.memory = memory;
    }

    /** Records the domains that the survival rules have evaluated. Only differences from them count as changes. */
    void lookedAt(long hbdomain, long sfdomain) {
        lastHbdomain = hbdomain;
        lastSfdomain = sfdomain;
    }

    /** Returns whether fault handling is requested, and clears the request. */
    boolean takeWish() {
        boolean taken = wanted;
        wanted = false;
        return taken;
    }

    /**
     * @param called whether a heartbeat requested fault handling, which counts only for a host in STARTED
     */
    void look(boolean called) {
        boolean lost = false;
        boolean lostFile = false;
        lastHbdomain |= memory.hbdomain;
        lastSfdomain |= memory.sfdomain;
        for (int host = 0; host < memory.hosts; host++) {
            if (HostSet.contains(lastHbdomain & ~memory.hbdomain, host)) {
                lost = memory.inCurrent(host);
            }
            if (HostSet.contains(lastSfdomain & ~memory.sfdomain, host)) {
                lostFile = memory.inCurrent(host);
            }
        }
        lastHbdomain &= memory.hbdomain;
        lastSfdomain &= memory.sfdomain;
        boolean forced = called && memory.phase == PhaseNumber.STARTED;
        boolean early = memory.phase >= PhaseNumber.FHREADY && memory.phase <= PhaseNumber.FH2DONE;
        if ((lost || (lostFile && !memory.sr2) || forced) && !early) {
            wanted = true;
        }
    }
}
