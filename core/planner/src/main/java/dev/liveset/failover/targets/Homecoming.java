package dev.liveset.failover.targets;

import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerPool;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.IntStream;

/**
 * Plans the migrations that bring running VMs back to their home hosts. If full hosts hold each other's VMs, some of
 * those VMs go to a third host first. No VM moves that is not away from its home.
 *
 * @param homes the home of each VM that is to return, by the VM's index
 */
public record Homecoming(PlannerPool pool, SortedMap<Integer, Integer> homes, Targets targets) {
    /**
     * How many single moves are checked against the targets, if all of them together break one. The smallest VMs come
     * first, because their return is the least likely to do that.
     */
    private static final int MOST_CHECKS = 16;

    /** @param vm the VM's index */
    public record Move(int vm, int to) {}

    /** Returns the next moves, at most one for each VM. Each has room once those before it are complete. */
    public List<Move> plan(FailoverPlanner planner) {
        Occupancy layout = new Occupancy(pool);
        List<Move> moves = new ArrayList<>();
        int planned;
        do {
            planned = moves.size();
            homes.forEach((vm, home) -> {
                if (layout.canMove(vm, home)) {
                    moves.add(layout.move(vm, home));
                }
            });
            if (moves.size() == planned) {
                moves.addAll(detour(layout));
            }
        } while (moves.size() > planned);
        // Only the end counts, because a pool that is half way back can be worse off than before or after.
        if (moves.isEmpty() || keepsTargets(moves, planner)) {
            Set<Integer> moved = new HashSet<>();
            return moves.stream().takeWhile(move -> moved.add(move.vm)).toList();
        }
        return withRoomAtHome().stream()
                .sorted(Comparator.comparingLong(vm -> pool.vm(vm).memoryMib()))
                .limit(MOST_CHECKS)
                .map(vm -> List.of(new Move(vm, homes.get(vm))))
                .filter(one -> keepsTargets(one, planner))
                .findFirst()
                .orElse(List.of());
    }

    /** Returns the VMs that fit on their homes now. If the plan has no move, only the targets keep these away. */
    public List<Integer> withRoomAtHome() {
        Occupancy now = new Occupancy(pool);
        return homes.keySet().stream()
                .filter(vm -> now.canMove(vm, homes.get(vm)))
                .toList();
    }

    private boolean keepsTargets(List<Move> moves, FailoverPlanner planner) {
        PlannerPool.Builder after = pool.toBuilder();
        moves.forEach(move -> after.set(move.vm, pool.vm(move.vm).on(move.to)));
        return targets.brokenBy(() -> pool, after.build(), planner).isEmpty();
    }

    /** Brings one VM home by moving visitors of its home aside. Returns no moves if that is possible for none. */
    private List<Move> detour(Occupancy layout) {
        for (Map.Entry<Integer, Integer> away : homes.entrySet()) {
            int vm = away.getKey();
            int home = away.getValue();
            if (layout.hostOf(vm) == home) {
                continue;
            }
            List<Move> moves = new ArrayList<>();
            for (int visitor : visitorsInTheWay(vm, layout)) {
                IntStream.range(0, pool.hostCount())
                        .filter(host -> layout.canMove(visitor, host))
                        .findFirst()
                        .ifPresent(host -> moves.add(layout.move(visitor, host)));
                if (layout.canMove(vm, home)) {
                    moves.add(layout.move(vm, home));
                    return moves;
                }
            }
            moves.forEach(move -> layout.move(move.vm, home));
        }
        return List.of();
    }

    /** Returns the visitors of the VM's home, first those that a rule keeps apart from it, and then the largest. */
    private List<Integer> visitorsInTheWay(int vm, Occupancy layout) {
        int home = homes.get(vm);
        return layout.vmsOn(home).stream()
                .filter(other -> homes.getOrDefault(other, home) != home)
                .sorted(Comparator.comparing((Integer other) -> !layout.areKeptApart(vm, other))
                        .thenComparingLong(other -> -pool.vm(other).memoryMib()))
                .toList();
    }
}
