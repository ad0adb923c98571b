package dev.liveset.sim.checkers;

import dev.liveset.HostSet;
import dev.liveset.agent.step.Effect;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.runtime.host.HostRuntime;
import dev.liveset.sim.world.Checker;
import dev.liveset.sim.world.Exemption;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;

/**
 * Checks what applications are told: no two hosts say that they are master at once, and each mastership has a higher
 * epoch than all before it. A paused process is asked too, because its application may wake before its agent does. Unlike
 * in {@link OneMaster}, a host without a watchdog is not exempt.
 */
final class MastersInTurn extends Checker {
    private final CommandsKept losses;
    /** Each host's last answer. */
    private final long[] said;

    private long highestEpoch;
    /** For each host, the installation that had promised that epoch when it began, or -1. */
    private final int[] promisedBy;
    /** How often the statefile had been restored when that epoch began. */
    private int restores;

    MastersInTurn(SimPool pool, CommandsKept losses) {
        super(pool);
        this.losses = losses;
        said = new long[pool.hosts().size()];
        promisedBy = new int[said.length];
    }

    /** Only a step makes a host master, so it is enough to ask the others when the master has taken one. */
    @Override
    public void onEffect(SimHost host, Effect effect) {
        long mastership = ask(host);
        if (mastership > 0) {
            for (SimHost other : pool.hosts()) {
                if (other != host && ask(other) > 0 && !isExempt(host, other)) {
                    violated(host.name() + " and " + other.name() + " both say that they are master");
                }
            }
            if (mastership != said[host.index()]) {
                onNewMastership(host, mastership);
            }
        }
        said[host.index()] = mastership;
    }

    private void onNewMastership(SimHost host, long epoch) {
        pool.tally().count("masterships");
        if (!host.process().host().managesVms()) {
            return;
        }
        if (epoch <= highestEpoch && !pool.tally().exempts(Exemption.EPOCH_WITHOUT_A_WITNESS, isForgottenBy(host))) {
            violated(host.name() + " is master in epoch " + epoch + ", after epoch " + highestEpoch);
        }
        highestEpoch = epoch;
        restores = pool.statefileSwap().restores();
        for (SimHost each : pool.hosts()) {
            Manifest manifest = each.durableManifest();
            promisedBy[each.index()] = manifest != null && manifest.promisedEpoch() == epoch ? each.reinstalls() : -1;
        }
    }

    /** Whether the statefile may have lost the last epoch, and no member of this master's liveset can remember it. */
    private boolean isForgottenBy(SimHost master) {
        long liveset = master.published().liveset & ~losses.forgetful();
        return (losses.hasStorageLied() || pool.statefileSwap().restores() > restores)
                && pool.hosts().stream()
                        .filter(host -> HostSet.contains(liveset, host.index()))
                        .noneMatch(host -> promisedBy[host.index()] == host.reinstalls());
    }

    private boolean isExempt(SimHost one, SimHost other) {
        boolean stoodStill = one.clock().hasStoodStill() || other.clock().hasStoodStill();
        return pool.tally().exempts(Exemption.UNARMED_MASTER_STOOD_STILL, stoodStill);
    }

    static long ask(SimHost host) {
        HostRuntime runtime = host.process() == null ? null : host.process().host();
        return runtime == null ? 0 : runtime.mastership();
    }

    @Override
    public void onAgentGone(SimHost host) {
        said[host.index()] = 0;
    }
}
