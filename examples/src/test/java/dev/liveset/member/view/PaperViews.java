package dev.liveset.member.view;

import dev.liveset.PoolConfig;
import dev.liveset.agent.step.HostReport;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.failover.search.Rebalancing;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.runtime.ToldVerdict;
import dev.liveset.runtime.host.PoolListener;
import java.util.Collection;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/** Takes views of a pool that exists only as data, as its first host would. */
public final class PaperViews {
    private final PoolConfig pool;
    private final Observations observations;
    private final PoolListener listener;
    private final IntFunction<List<ToldVerdict>> verdicts;

    public PaperViews(PoolConfig pool, LongSupplier wallClockMillis, IntFunction<List<ToldVerdict>> verdicts) {
        this.pool = pool;
        this.verdicts = verdicts;
        observations = new Observations(wallClockMillis);
        listener = observations.onNewAgent(pool, 0);
    }

    public void onEvent(PoolEvent event) {
        listener.onEvent(event);
    }

    public PoolView of(PoolStatus status, List<Manifest> manifests, List<HostReport> reports, List<Problem> own) {
        PoolPicture picture = new PoolPicture(pool, status, manifests, reports);
        return ComputedExplanations.view(
                pool.idOf(0).uuid(),
                picture,
                observations.snapshot(picture, host -> verdicts.apply(pool.indexOf(host)), own),
                "");
    }

    public static Rebalancing rebalancing(PoolView view) {
        return Placements.of(((SeenPool) view).picture()).rebalancing();
    }

    public static Collection<Integer> placesWithout(PoolView view, int host) {
        return Placements.of(((SeenPool) view).picture()).without(host).values();
    }

    public static Problem problem(Problem.Code code, String message) {
        return Finding.of(code, message, "Check it.");
    }
}
