package dev.liveset.sim.stories;

import dev.liveset.HostSet;
import dev.liveset.internal.Edition;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Verb;
import dev.liveset.sim.parts.SimDisk;
import dev.liveset.sim.parts.SimMount;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.util.HashMap;
import java.util.Map;

/** Starts and ends the faults in which the statefile's name leads some hosts to a copy. */
final class MountedCopies {
    private static final int SNAPSHOT_AGE_CYCLES = 3;

    private final SimPool pool;
    private final Map<SimAction, SimDisk> active = new HashMap<>();

    MountedCopies(SimPool pool) {
        this.pool = pool;
    }

    void change(SimAction action, int change) {
        if (change < 0) {
            unmount(active.remove(action));
            return;
        }
        boolean follows = action.verb() == Verb.MOUNT_FOLLOWER || action.verb() == Verb.MOUNT_MIRROR;
        active.computeIfAbsent(action, any -> pool.disk().replicate(follows));
        if (action.verb() == Verb.MOUNT_SNAPSHOT) {
            pool.queue()
                    .after(SNAPSHOT_AGE_CYCLES * pool.config().timings().statefileIntervalNanos(), () -> mount(action));
        } else {
            mount(action);
        }
    }

    private void mount(SimAction action) {
        for (SimHost host : pool.hosts()) {
            if (active.containsKey(action) && HostSet.contains(action.set(), host.index()) && host.isOnline()) {
                Edition edition = host.config().edition();
                boolean isMirror = action.verb() == Verb.MOUNT_MIRROR && edition.mirror() != null;
                String name = (isMirror ? edition.mirror() : edition.statefile()).disk();
                host.storage()
                        .mount()
                        .leadTo(new SimMount.Copy(
                                active.get(action), name, action.set(), action.verb() == Verb.MOUNT_SNAPSHOT));
            }
        }
    }

    private void unmount(SimDisk copy) {
        pool.disk().drop(copy);
        for (SimHost host : pool.hosts()) {
            SimMount mount = host.storage().mount();
            if (mount.copy() != null && mount.copy().disk().equals(copy)) {
                mount.leadTo(null);
            }
        }
    }
}
