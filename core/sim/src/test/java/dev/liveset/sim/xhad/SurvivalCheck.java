package dev.liveset.sim.xhad;

import dev.liveset.HostSet;

/** Step 3: applies survival rules 1 and 2, and removes hosts from a survivor's sets immediately. */
final class SurvivalCheck {
    private final SharedState memory;
    private final LossWatch losses;
    private boolean extended;

    SurvivalCheck(SharedState memory, LossWatch losses) {
        this.memory = memory;
        this.losses = losses;
    }

    /** Returns whether a channel still showed a removed host, which extends the wait. */
    boolean extended() {
        return extended;
    }

    boolean survives(Snapshot snapshot) {
        losses.lookedAt(snapshot.hbdomain, snapshot.sfdomain);
        long hbd = snapshot.hbdomain & memory.current;
        long sfd = snapshot.sfdomain & memory.current;
        extended = false;
        boolean wins =
                sfd != 0 && HostSet.isSubset(sfd, hbd) || Partition.isOnBestSide(snapshot, memory.self, memory.hosts);
        if (!wins && rule2(snapshot, hbd)) {
            memory.sr2 = true;
            wins = true;
        }
        if (wins && memory.armed) {
            takeOut(memory.all & ~(memory.sr2 ? hbd : hbd & sfd));
        }
        return wins;
    }

    /** Returns whether every configured host is either heard and without the statefile, or unheard and excluded. */
    private boolean rule2(Snapshot snapshot, long hbd) {
        for (int host = 0; host < memory.hosts; host++) {
            boolean access =
                    host == memory.self ? snapshot.access : HostSet.contains(snapshot.heardSfdomain[host], host);
            boolean heard = HostSet.contains(hbd, host);
            if (heard && access || !heard && !HostSet.contains(snapshot.excluded, host)) {
                return false;
            }
        }
        return true;
    }

    private void takeOut(long hosts) {
        memory.proposed &= ~hosts;
        extended = ((memory.hbdomain | memory.sfdomain) & hosts) != 0;
        memory.hbdomain &= ~hosts;
        memory.sfdomain &= ~hosts;
    }
}
