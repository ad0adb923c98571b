package dev.liveset.sim.checkers;

import dev.liveset.sim.world.Checker;
import dev.liveset.sim.world.SimPool;
import java.util.List;

/** All checkers of a run, in the order in which they are called. */
public final class Checkers {
    private final BlastRadius blastRadius;
    private final NeedlessReset needlessReset;
    private final FailoverInTime failoverInTime;
    private final Moments moments;
    private final CommandsKept commandsKept;
    private final FencedIsDead fencedIsDead;
    private final OutsideVms outsideVms;
    private final LostManifests lostManifests;

    Checkers(SimPool pool) {
        blastRadius = new BlastRadius(pool);
        needlessReset = new NeedlessReset(pool);
        failoverInTime = new FailoverInTime(pool);
        moments = new Moments(pool);
        commandsKept = new CommandsKept(pool);
        fencedIsDead = new FencedIsDead(pool);
        outsideVms = new OutsideVms(pool);
        lostManifests = new LostManifests(pool);
    }

    /** Creates the checkers and attaches them to the pool. */
    public static Checkers watch(SimPool pool) {
        Checkers checkers = new Checkers(pool);
        pool.showTo(checkers.all(pool));
        return checkers;
    }

    private List<Checker> all(SimPool pool) {
        return List.of(
                new OneInstance(pool),
                new RestartAfterDeath(pool),
                new NoFutileRestart(pool),
                new OneMaster(pool),
                new MastersInTurn(pool, commandsKept),
                new RemovedIsDead(pool),
                new MarginKept(pool),
                new RemovedStaysOut(pool),
                new NoDisjointLivesets(pool),
                new NeighbouringEditions(pool),
                new ClaimBeforeStart(pool),
                new AssignedAfterPromises(pool),
                new AssignedUnclaimed(pool),
                new PermitsOutlastSilence(pool),
                new PlacementRulesKept(pool),
                new ArmedTruthfully(pool),
                new NothingAfterSelfFence(pool),
                new FedByWrites(pool),
                new SplitsEnd(pool),
                new ForeignVmsLeftAlone(pool),
                new ReportedIsFenced(pool),
                fencedIsDead,
                outsideVms,
                lostManifests,
                commandsKept,
                blastRadius,
                needlessReset,
                failoverInTime,
                moments);
    }

    public BlastRadius blastRadius() {
        return blastRadius;
    }

    public NeedlessReset needlessReset() {
        return needlessReset;
    }

    public FailoverInTime failoverInTime() {
        return failoverInTime;
    }

    public CommandsKept commandsKept() {
        return commandsKept;
    }

    public FencedIsDead fencedIsDead() {
        return fencedIsDead;
    }

    public OutsideVms outsideVms() {
        return outsideVms;
    }

    LostManifests lostManifests() {
        return lostManifests;
    }

    public Moments moments() {
        return moments;
    }
}
