package dev.liveset.sim.checkers;

import dev.liveset.HostSet;
import dev.liveset.agent.Effect;
import dev.liveset.recovery.PoolTable;
import dev.liveset.sim.world.Checker;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Safety rule 2: at most one host acts as master. A host acts as master from its first table write until it dies,
 * leaves, or shows that it knows it is no longer master. It shows that by withdrawing its lock request, or by granting
 * the lock to a host with a lower index. A host whose watchdog an operator has disarmed is exempt, because the other
 * hosts reject its epoch.
 */
final class OneMaster extends Checker {
    private final boolean[] acting;
    private final Set<PoolTable> written = new HashSet<>(Set.of(PoolTable.EMPTY));
    /** The epoch and sequence number of every table so far. */
    private final Set<List<Long>> numbers = new HashSet<>();
    /** Hosts that were replaced as master while they had no watchdog. Arming it later does not make them master again. */
    private long replacedUnguarded;

    OneMaster(SimPool pool) {
        super(pool);
        acting = new boolean[pool.hosts().size()];
    }

    @Override
    public void onEffect(SimHost host, Effect effect) {
        if (effect instanceof Effect.WriteSection write) {
            long lower = HostSet.of(host.index()) - 1;
            acting[host.index()] &= write.section.lockRequest && (write.section.lockGrant & lower) == 0;
            replacedUnguarded &= acting[host.index()] ? -1L : ~HostSet.of(host.index());
        }
        if (effect instanceof Effect.WriteTable write && isNew(host, write.table())) {
            acting[host.index()] = true;
            for (SimHost other : pool.hosts()) {
                boolean guarded = !host.disarmState().isUnguarded()
                        && !other.disarmState().isUnguarded();
                guarded &= !HostSet.contains(replacedUnguarded, host.index());
                if (other != host
                        && acting[other.index()]
                        && other.disarmState().isUnguarded()) {
                    replacedUnguarded = HostSet.with(replacedUnguarded, other.index());
                }
                boolean mayAct = acting[other.index()] && !other.disarmState().hasLeft();
                if (other != host && guarded && mayAct) {
                    violated(host.name() + " writes the pool table while " + other.name() + " still is master");
                }
            }
        }
    }

    /**
     * Any host may put back a table that the statefile has lost. That is no act of a master, whose tables differ from
     * all earlier ones.
     */
    private boolean isNew(SimHost host, PoolTable table) {
        boolean isFirst = written.add(table);
        if (!numbers.add(List.of(table.epoch(), table.sequence())) && !host.isOnline()) {
            return false; // The copy differs if the restore has undone the addition of a host.
        }
        return isFirst;
    }

    @Override
    public void onAgentGone(SimHost host) {
        replacedUnguarded = HostSet.without(replacedUnguarded, host.index());
        acting[host.index()] = false;
    }
}
