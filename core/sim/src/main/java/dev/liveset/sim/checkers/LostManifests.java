package dev.liveset.sim.checkers;

import dev.liveset.agent.Effect;
import dev.liveset.recovery.Manifest;
import dev.liveset.sim.world.Checker;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;

/**
 * Finds hosts whose last manifest was replaced by late writes. The lost manifest may have said that the watchdog was
 * disarmed, so the host's silence no longer proves that its VMs have stopped.
 */
final class LostManifests extends Checker {

    /** The last manifest of each host that the disk acknowledged. */
    private final Manifest[] acknowledged;

    LostManifests(SimPool pool) {
        super(pool);
        acknowledged = new Manifest[pool.hosts().size()];
    }

    @Override
    public void onLanded(SimHost host, Effect effect) {
        if (effect instanceof Effect.WriteManifest write) {
            acknowledged[host.index()] = write.manifest();
        }
    }

    /** Whether the pool has asked an operator to confirm that such a host is off, and is still waiting (E4). */
    boolean holdUpStarts() {
        return pool.hosts().stream()
                .filter(SimHost::isOff)
                .map(SimHost::index)
                .anyMatch(host -> pool.reports().hasAskedToConfirm(host) && !isConfirmed(host) && isLost(host));
    }

    private boolean isConfirmed(int host) {
        return pool.changes().table().confirmedDead().stream().anyMatch(confirmed -> confirmed.host() == host);
    }

    private boolean isLost(int host) {
        Manifest last = acknowledged[host];
        Manifest shown = pool.diskView().manifest(host);
        return last != null
                && shown != null
                && (shown.incarnation() < last.incarnation()
                        || shown.incarnation() == last.incarnation() && shown.sequence() < last.sequence());
    }
}
