package dev.liveset.failover.search;

import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.search.Rebalancing.Move;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Finds migrations that make room for a protected VM which is down, and fits on no host. */
final class RoomSearch {
    /** The limit on the kinds of waiting VMs that it tries. Each costs up to a pass over all VMs for each host. */
    private static final int KINDS = 8;

    private final PlannerPool pool;
    private final Predicate<Move> mayMove;
    private final Layout layout;

    /** The layout is left as it was. */
    RoomSearch(PlannerPool pool, Layout layout, Predicate<Move> mayMove) {
        this.pool = pool;
        this.layout = layout;
        this.mayMove = mayMove;
    }

    /** Returns the migrations for the smallest such VM that it can help, or an empty list. */
    List<Move> find() {
        Set<List<?>> kinds = new HashSet<>();
        List<Integer> waiting = IntStream.range(0, pool.vmCount())
                .filter(vm -> layout.state.hostOf(vm) < 0 && pool.vm(vm).protection() == Protection.PROTECTED)
                .filter(vm -> hosts().noneMatch(host -> layout.fits(vm, host)))
                .boxed()
                .sorted(Comparator.comparingLong(vm -> pool.vm(vm).memoryMib()))
                .filter(vm -> kinds.add(kindOf(pool.vm(vm))))
                .limit(KINDS)
                .toList();
        for (int vm : waiting) {
            Optional<List<Move>> fewest = hosts().filter(
                            host -> layout.arrays.receives[host] && layout.arrays.allows(vm, host))
                    .mapToObj(host -> clearing(host, vm))
                    .filter(moves -> !moves.isEmpty())
                    .min(Comparator.<List<Move>>comparingInt(List::size).thenComparingLong(this::memoryMib));
            if (fewest.isPresent()) {
                return fewest.get();
            }
        }
        return List.of();
    }

    private static List<?> kindOf(PlannerVm vm) {
        return List.of(vm.memoryMib(), vm.group(), vm.resources(), Optional.ofNullable(vm.allowedHosts()));
    }

    private IntStream hosts() {
        return IntStream.range(0, pool.hostCount());
    }

    private long memoryMib(List<Move> moves) {
        return moves.stream().mapToLong(move -> pool.vm(move.vm()).memoryMib()).sum();
    }

    /** Sends every VM away that can leave, the largest first, and then takes back those that need not. */
    private List<Move> clearing(int host, int waiting) {
        List<Integer> residents = IntStream.range(0, pool.vmCount())
                .filter(vm -> layout.isMovable(vm) && layout.state.hostOf(vm) == host)
                .boxed()
                .sorted(Comparator.comparingLong(vm -> -pool.vm(vm).memoryMib()))
                .toList();
        List<Move> fewest = List.of();
        // The largest VM may take the only room that two smaller ones, which would free more, could share.
        for (int skipped = 0; skipped < Math.min(residents.size(), KINDS); skipped++) {
            List<Move> moves = sending(residents.subList(skipped, residents.size()), host, waiting);
            fewest = !moves.isEmpty() && (fewest.isEmpty() || moves.size() <= fewest.size()) ? moves : fewest;
        }
        return fewest;
    }

    private List<Move> sending(List<Integer> residents, int host, int waiting) {
        List<Move> tried = new ArrayList<>();
        for (int i = 0; i < residents.size() && !layout.fits(waiting, host); i++) {
            int vm = residents.get(i);
            layout.stop(vm);
            int to = hosts().filter(
                            other -> other != host && layout.fits(vm, other) && mayMove.test(new Move(vm, host, other)))
                    .boxed()
                    .min(Comparator.<Integer>comparingLong(other -> layout.penalty(vm, other))
                            .thenComparingDouble(other -> -layout.load(other, 0)))
                    .orElse(host);
            layout.start(vm, to);
            if (to != host) {
                tried.add(new Move(vm, host, to));
            }
        }
        List<Move> needed = new ArrayList<>();
        boolean suffices = layout.fits(waiting, host);
        for (Move move : tried) {
            put(move.vm(), host);
            if (suffices && !layout.fits(waiting, host)) {
                put(move.vm(), move.to());
                needed.add(move);
            }
        }
        needed.forEach(move -> put(move.vm(), host));
        return needed;
    }

    private void put(int vm, int host) {
        layout.stop(vm);
        layout.start(vm, host);
    }
}
