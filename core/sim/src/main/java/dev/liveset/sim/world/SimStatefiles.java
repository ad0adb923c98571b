package dev.liveset.sim.world;

import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.member.support.MemberSettings;
import dev.liveset.member.support.MemberWorld;
import dev.liveset.member.support.NewStatefiles;

/** Gives a member a new range of the simulated storage, under a name of its own, whatever location it has asked for. */
record SimStatefiles(SimPool pool, MemberSettings settings) implements NewStatefiles {
    @Override
    public Disk format(PoolConfig config, StatefilePlace wanted, MemberWorld.Formatter formatter) {
        return new Disk(pool.editions().format(wanted.maxVms(), settings.keys()), false);
    }

    @Override
    public void discard(Disk disk) {}

    @Override
    public boolean wasDeleted(PoolConfig config) {
        return false;
    }
}
