package dev.liveset.failover.search;

import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.VmPreference;
import dev.liveset.failover.search.Rebalancing.Move;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds migrations after which a pool meets the failure target that it misses. Each list that it tries costs a proof, so
 * it tries few: single migrations, then lists that gather the free memory on one host, and then pairs.
 */
final class TargetSearch {
    /** The limit of the search, in proofs times VMs times hosts. */
    private static final long STEPS = 400_000;

    private static final int FEWEST_PROOFS = 16;
    private static final int MOST_PROOFS = 1_000;

    /** A migration, and the change in the rules' penalty that it causes. */
    private record Option(Move move, long penalty) {}

    private final PlannerPool pool;
    private final List<VmPreference> preferences;
    private final Tolerance wanted;
    private final PlannerLimits limits;
    private final Predicate<Move> mayMove;
    private final Predicate<List<Move>> isAcceptable;
    private long proofsLeft;

    /** @param isAcceptable a further test of a list that reaches the target */
    TargetSearch(
            PlannerPool pool,
            List<VmPreference> preferences,
            Tolerance wanted,
            PlannerLimits limits,
            Predicate<Move> mayMove,
            Predicate<List<Move>> isAcceptable) {
        this.pool = pool;
        this.preferences = preferences;
        this.wanted = wanted;
        this.limits = limits;
        this.mayMove = mayMove;
        this.isAcceptable = isAcceptable;
        long size = Math.max(1, (long) pool.vmCount() * pool.hostCount());
        proofsLeft = Math.max(FEWEST_PROOFS, Math.min(MOST_PROOFS, STEPS / size));
    }

    /** Returns an empty list if it finds none. */
    List<Move> find() {
        if (!hasEnoughMemory()) {
            return List.of();
        }
        List<Move> singles = options(pool);
        for (Move move : singles.subList(0, (int) Math.min(singles.size(), proofsLeft / 2))) {
            if (reaches(List.of(move))) {
                return List.of(move);
            }
        }
        for (int host : byFreeMemory()) {
            List<Move> moves = proofsLeft > 0 ? emptying(host) : List.of();
            for (int count = 1; count <= moves.size(); count++) {
                if (reaches(moves.subList(0, count))) {
                    return moves.subList(0, count);
                }
            }
        }
        for (Move first : singles) {
            for (Move second : proofsLeft > 0 ? options(Layout.after(pool, List.of(first))) : List.<Move>of()) {
                if (second.vm() != first.vm() && reaches(List.of(first, second))) {
                    return List.of(first, second);
                }
            }
        }
        return List.of();
    }

    /** Whether the hosts that are left after the worst loss could hold the VMs that are free to fail over. */
    private boolean hasEnoughMemory() {
        long left = IntStream.range(0, pool.hostCount())
                .mapToObj(pool::host)
                .filter(PlannerHost::alive)
                .map(host -> host.memoryMib() - host.reservedMib())
                .sorted(Comparator.reverseOrder())
                .skip(wanted.hosts())
                .reduce(0L, Long::sum);
        long needed = IntStream.range(0, pool.vmCount())
                .mapToObj(pool::vm)
                .filter(vm -> vm.protection() == Protection.PROTECTED && vm.allowedHosts() == null)
                .mapToLong(PlannerVm::memoryMib)
                .sum();
        return needed <= left;
    }

    private boolean reaches(List<Move> moves) {
        return proofsLeft-- > 0 && wanted.holdsIn(Layout.after(pool, moves), limits) && isAcceptable.test(moves);
    }

    /** Returns one migration of each kind, beginning with those that are best for the rules. */
    private List<Move> options(PlannerPool from) {
        Layout layout = new Layout(from, preferences);
        Set<List<?>> kinds = new HashSet<>();
        List<Option> options = new ArrayList<>();
        for (int vm = 0; vm < from.vmCount(); vm++) {
            for (Option option : optionsOf(vm, layout)) {
                if (kinds.add(kindOf(from, preferences, option.move))) {
                    options.add(option);
                }
            }
        }
        return options.stream()
                .sorted(Comparator.comparingLong(Option::penalty))
                .map(Option::move)
                .toList();
    }

    /** Returns a key that is equal for migrations with the same effect on the pool. */
    static List<?> kindOf(PlannerPool pool, List<VmPreference> preferences, Move move) {
        PlannerVm vm = pool.vm(move.vm());
        VmPreference preference = preferences.get(move.vm());
        return Arrays.asList(
                move.from(),
                move.to(),
                vm.memoryMib(),
                vm.protection(),
                vm.allowedHosts(),
                vm.group(),
                vm.resources(),
                preference.hosts(),
                preference.together());
    }

    private List<Option> optionsOf(int vm, Layout layout) {
        List<Option> options = new ArrayList<>();
        if (layout.isMovable(vm)) {
            int from = layout.state.hostOf(vm);
            layout.stop(vm);
            for (int to = 0; to < pool.hostCount(); to++) {
                if (to != from && layout.fits(vm, to) && mayMove.test(new Move(vm, from, to))) {
                    options.add(new Option(new Move(vm, from, to), layout.penalty(vm, to) - layout.penalty(vm, from)));
                }
            }
            layout.start(vm, from);
        }
        return options;
    }

    private List<Integer> byFreeMemory() {
        return IntStream.range(0, pool.hostCount())
                .filter(host -> pool.host(host).alive())
                .boxed()
                .sorted(Comparator.comparingLong(host -> -pool.freeMib(host)))
                .toList();
    }

    /** Sends the host's VMs to the fullest hosts that take them, so that it can take a large VM after a failure. */
    private List<Move> emptying(int host) {
        Layout layout = new Layout(pool, preferences);
        List<Move> moves = new ArrayList<>();
        IntStream.range(0, pool.vmCount())
                .filter(vm -> pool.vm(vm).host() == host)
                .boxed()
                .sorted(Comparator.comparingLong(vm -> -pool.vm(vm).memoryMib()))
                .forEach(vm -> optionsOf(vm, layout).stream()
                        .min(Comparator.comparingLong(Option::penalty)
                                .thenComparingDouble(option -> -layout.load(option.move.to(), 0)))
                        .ifPresent(option -> {
                            layout.stop(vm);
                            layout.start(vm, option.move.to());
                            moves.add(option.move);
                        }));
        return moves;
    }
}
