package dev.liveset.quorum.membership;

import dev.liveset.HostSet;

/**
 * Finds the members that the majority policy would keep without the statefile, but that the pool cannot do without
 * waiting for (PROTOCOL.md §5, <i>Majority policy</i>). The master lock, a join and a VM's claim all need the statefile
 * on the member concerned, so only its reset lets the others continue.
 */
final class Blockers {
    private final LivesetState state;
    private final MasterLock lock;
    private long awaited;

    Blockers(LivesetState state, MasterLock lock) {
        this.state = state;
        this.lock = lock;
    }

    /** Records the members whose answer on the statefile this host is waiting for as master. */
    void onAwaited(long hosts) {
        awaited = hosts;
    }

    /** Returns the members to evict. There are none unless the rest survives without them. */
    long find() {
        long overdue = state.grace.overdue();
        if (overdue == 0 || !state.majority || state.disarmed || !state.statefileAccess) {
            return HostSet.EMPTY;
        }
        int master = lock.holder();
        boolean needsAll = master == MasterLock.NOBODY && lock.isWanted() || isAnyJoining();
        long needed = awaited | (master == MasterLock.NOBODY ? 0 : HostSet.of(master));
        long blockers = armed(overdue & (needsAll ? needed | ~state.sfdomain : needed));
        long rest = state.current & state.hbdomain & ~blockers | state.gone() & state.counted;
        return 2 * HostSet.size(rest) >= HostSet.size(state.counted) ? blockers : HostSet.EMPTY;
    }

    private boolean isAnyJoining() {
        return (state.seen.heardJoining & state.hbdomain & state.sfdomain & ~state.current & ~state.unwelcome) != 0;
    }

    /** Nothing resets a host without a watchdog, so one round about it would follow another. */
    private long armed(long hosts) {
        long armed = hosts;
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            armed = state.seen.watchdogNanos[host] > 0 ? armed : HostSet.without(armed, host);
        }
        return armed;
    }
}
