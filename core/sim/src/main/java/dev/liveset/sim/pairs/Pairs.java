package dev.liveset.sim.pairs;

import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.sim.parts.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Enumerates the matrix for one kind of pool. h1 is the master. */
public final class Pairs {
    private static final double JUST_BEFORE = -2;

    private final Pair.Shape shape;
    /** A fault that began this early has just been noticed. */
    private final double longBefore;

    private Pairs(Pair.Shape shape, Timings timings) {
        this.shape = shape;
        longBefore = JUST_BEFORE - timings.longestTimeoutNanos() / 1e9;
    }

    /** @param seed 1 for the usual offsets; any other number draws them at random from a wider range */
    public static List<Pair> of(Pair.Shape shape, Timings timings, long seed) {
        return new Pairs(shape, timings).list(seed);
    }

    private List<Pair> list(long seed) {
        SimRandom random = new SimRandom(SimRandom.mix(seed, shape.toString().hashCode()));
        List<Pair> pairs = new ArrayList<>();
        for (Half first : Half.all(shape.hosts(), State.values(), Operation.values())) {
            for (Half second : Half.all(shape.hosts(), Fault.values(), Operation.values())) {
                if (shape.has(first) && shape.has(second) && isTypical(first) && meets(first, second)) {
                    long turn = seed + (first + "/" + second).hashCode();
                    for (double offset : offsets(first, second)) {
                        double factor = seed == 1 ? 1 : random.between(0, 2000) / 1000.0;
                        if (first.what() instanceof State || isOwnTurn(turn++)) {
                            pairs.add(new Pair(shape, first, second, offset * factor));
                        }
                    }
                }
            }
        }
        return pairs;
    }

    /**
     * The kinds of pool take turns. Each offset is played with both sizes, policies and schedulers, but in only half of
     * their combinations. The next seed plays the other half.
     */
    private boolean isOwnTurn(long turn) {
        boolean isMajority = shape.policy() == PoolConfig.Policy.MAJORITY;
        return (turn + shape.hosts()) % 2 == 0 ^ isMajority ^ shape.managesVms();
    }

    /** The hosts other than the master are alike until something happens to one of them. */
    private static boolean isTypical(Half half) {
        return half.what().target() == Happening.Target.ONE_HOST ? half.host() == 1 : half.host() <= 1;
    }

    private static boolean meets(Half first, Half second) {
        if (second.what().equals(Fault.NOTHING)) {
            return false; // Each operation runs alone as the second half of IDLE.
        }
        if (first.what() instanceof Operation
                && second.what() instanceof Operation
                && List.of(first.what(), second.what()).contains(Operation.MIGRATE_BY_HAND)) {
            return false; // The fault model does not cover another tool that races with an operation.
        }
        if (List.of(Fault.START_THROWS, Fault.STOP_THROWS, Fault.MIGRATE_THROWS).contains(second.what())
                && !(first.what() instanceof Operation operation && operation.callsHypervisor())) {
            return false;
        }
        if (first.what().equals(State.IDLE)) {
            return isTypical(second);
        }
        if (second.what().equals(Fault.SPREADING_OUTAGE)
                || first.what() instanceof Operation
                        && List.of(Fault.EARLY_OUTAGE, Fault.REGION_WRITES).contains(second.what())) {
            return false; // The sweep and the random schedules play these in more ways.
        }
        if (second.what().needs() != State.IDLE && second.host() == 0) {
            return false; // A host that is out is not the master.
        }
        int involved = first.host() == Half.POOL ? 1 : first.host();
        return switch (second.what().target()) {
            case POOL -> true;
            case ONE_HOST ->
                first.what() instanceof State
                        ? second.host() <= 2
                        : second.host() == (second.what() instanceof Fault ? involved : 1);
            case EACH_HOST -> second.host() <= (first.host() == 1 ? 2 : 1);
        };
    }

    private List<Double> offsets(Half first, Half second) {
        if (!(first.what() instanceof Operation operation)) {
            return List.of(0.0);
        }
        List<Double> moments = operation.moments();
        if (second.what() instanceof Operation) {
            return moments.subList(0, 2); // The pair in the other order covers the time before.
        }
        if (second.what().target() == Happening.Target.ONE_HOST || second.what().equals(Fault.SHARED_SWITCH_DOWN)) {
            return List.of(JUST_BEFORE, moments.get(0), moments.get(moments.size() - 1));
        }
        return Stream.concat(Stream.of(longBefore, JUST_BEFORE), moments.stream())
                .toList();
    }
}
