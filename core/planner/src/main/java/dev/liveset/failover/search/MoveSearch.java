package dev.liveset.failover.search;

import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.VmPreference;
import dev.liveset.failover.search.RebalanceStep.Goal;
import dev.liveset.failover.search.Rebalancing.Move;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the migrations of a {@link Rebalancing}. It repeatedly takes the migration that helps most, and then searches
 * breadth-first, within a limit, for a shorter list or one that restores more rules. If the pool still misses its target
 * after them, a {@link TargetSearch} goes first. A {@link RoomSearch} goes before all.
 */
final class MoveSearch {
    /** Two hosts count as balanced if their loads differ by at most this share of the higher one. */
    private static final double TOLERATED_GAP = 0.1;

    private static final double ROUNDING = 1e-12;

    /** The limit of the breadth-first search, in placements visited times VMs times hosts. */
    private static final long SEARCH_STEPS = 2_000_000;

    /** The limit on migrations and placements that are rejected because the pool would tolerate too little. */
    private static final int REJECTIONS = 64;

    /** A placement, as the migrations that lead to it and the change in penalty that they cause. */
    private record Node(List<Move> moves, long penalty) {
        Node then(Move move, long change) {
            return new Node(Stream.concat(moves.stream(), Stream.of(move)).toList(), penalty + change);
        }
    }

    private record Step(Move move, long penalty) {}

    private final PlannerPool pool;
    private final List<VmPreference> preferences;
    private final PlannerLimits limits;
    private final int target;
    private final Predicate<Move> mayMove;
    private final Layout layout;
    private final Set<Move> rejected = new HashSet<>();
    private boolean isFewest = true;

    MoveSearch(
            PlannerPool pool,
            List<VmPreference> preferences,
            int target,
            Predicate<Move> mayMove,
            PlannerLimits limits) {
        this.pool = pool;
        this.mayMove = mayMove;
        this.preferences = preferences;
        this.target = target;
        this.limits = limits;
        layout = new Layout(pool, preferences);
    }

    Rebalancing run() {
        List<Move> room = new RoomSearch(pool, layout, mayMove).find();
        if (!room.isEmpty()) {
            // The VM starts as soon as it fits, so any further migration would be planned for the wrong pool.
            return new Rebalancing(room, BrokenRule.in(Layout.after(pool, room), preferences), room.size() == 1, true);
        }
        Rebalancing plain = forRulesAndBalance();
        PlannerPool after = Layout.after(pool, plain.moves());
        Tolerance reached = Tolerance.upTo(target, after, limits);
        if (target <= 0 || reached.hosts() >= target || plain.isPartial()) {
            return plain;
        }
        Tolerance wanted = new Tolerance(target, reached.rack());
        List<Move> first = new TargetSearch(pool, preferences, wanted, limits, mayMove, any -> true).find();
        if (first.isEmpty() && !plain.moves().isEmpty()) {
            List<Move> last = new TargetSearch(after, preferences, wanted, limits, mayMove, any -> true).find();
            first = last.isEmpty() ? last : joined(plain.moves(), last);
        }
        if (first.isEmpty()) {
            return plain;
        }
        Rebalancing rest =
                new MoveSearch(Layout.after(pool, first), preferences, target, mayMove, limits).forRulesAndBalance();
        List<Move> all = joined(first, rest.moves());
        return all.size() > Rebalancing.MAX_MOVES
                ? plain
                : new Rebalancing(all, rest.stillBroken(), all.size() == 1, false);
    }

    private static List<Move> joined(List<Move> first, List<Move> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** See {@link Rebalancing#next}. */
    Optional<RebalanceStep> next() {
        List<Move> room = new RoomSearch(pool, layout, mayMove).find();
        if (!room.isEmpty()) {
            return Optional.of(new RebalanceStep(room.get(0), Goal.ROOM));
        }
        Tolerance now = Tolerance.of(pool, limits);
        if (target > 0 && now.hosts() < target) {
            Tolerance wanted = new Tolerance(target, now.rack());
            List<Move> moves =
                    new TargetSearch(pool, preferences, wanted, limits, mayMove, all -> keeps(now, all)).find();
            if (!moves.isEmpty()) {
                return Optional.of(new RebalanceStep(moves.get(0), Goal.TARGET));
            }
        }
        Step step = bestStepThatKeeps(now);
        List<Move> forRule = step != null && step.penalty < 0 ? List.of(step.move) : makingRoomForARule(now);
        return forRule.isEmpty()
                ? Optional.ofNullable(step).map(best -> new RebalanceStep(best.move, Goal.BALANCE))
                : Optional.of(new RebalanceStep(forRule.get(0), Goal.RULE));
    }

    private Step bestStepThatKeeps(Tolerance tolerance) {
        for (int tries = 0; tries < REJECTIONS; tries++) {
            Step step = bestStep();
            if (step == null || keeps(tolerance, List.of(step.move))) {
                return step;
            }
            List<?> kind = TargetSearch.kindOf(pool, preferences, step.move);
            IntStream.range(0, pool.vmCount())
                    .filter(vm -> pool.vm(vm).host() == step.move.from())
                    .mapToObj(vm -> new Move(vm, step.move.from(), step.move.to()))
                    .filter(move -> TargetSearch.kindOf(pool, preferences, move).equals(kind))
                    .forEach(rejected::add);
        }
        return null;
    }

    /**
     * Searches breadth-first for several migrations that help the rules together. Returns an empty list for none. None of
     * them harms a rule, because the next search would repair that with another VM, and the two would swap for ever.
     */
    private List<Move> makingRoomForARule(Tolerance tolerance) {
        if (BrokenRule.in(pool, preferences).isEmpty()) {
            return List.of();
        }
        Deque<Node> queue = new ArrayDeque<>(List.of(new Node(List.of(), 0)));
        Set<String> seen = new HashSet<>();
        for (int rejections = 0; !queue.isEmpty() && rejections < REJECTIONS; ) {
            Node node = queue.poll();
            if (node.penalty < 0) {
                if (keeps(tolerance, node.moves)) {
                    return node.moves;
                }
                rejections++;
            } else if (node.penalty == 0 && mayExpand(seen)) {
                node.moves.forEach(move -> put(move.vm(), move.to()));
                expand(node, queue, seen);
                undo(node);
            }
        }
        return List.of();
    }

    /** Whether the pool tolerates this much after each migration. While a VM has memory on both hosts, the target is enough. */
    private boolean keeps(Tolerance tolerance, List<Move> moves) {
        Tolerance meanwhile = new Tolerance(Math.min(target, tolerance.hosts()), tolerance.rack());
        PlannerPool state = pool;
        for (Move move : moves) {
            PlannerPool during = state.toBuilder()
                    .set(move.vm(), state.vm(move.vm()).migratingTo(move.to()))
                    .build();
            state = Layout.after(state, List.of(move));
            if (!meanwhile.holdsIn(during, limits) || !tolerance.holdsIn(state, limits)) {
                return false;
            }
        }
        return true;
    }

    private Rebalancing forRulesAndBalance() {
        Tolerance now = Tolerance.of(pool, limits);
        Tolerance forRules = new Tolerance(Math.min(target, now.hosts()), now.rack());
        Node best = greedy(null);
        if (!now.holdsIn(after(best), limits)) {
            best = greedy(forRules);
            rejected.clear();
        }
        best = shortest(best, forRules);
        return new Rebalancing(
                best.moves,
                BrokenRule.in(after(best), preferences),
                isFewest,
                best.moves.size() == Rebalancing.MAX_MOVES);
    }

    /** @param forRules what must hold after a migration that restores a rule, or null to check no migration */
    private Node greedy(Tolerance forRules) {
        Node node = new Node(List.of(), 0);
        Tolerance forBalance = null;
        while (node.moves.size() < Rebalancing.MAX_MOVES && rejected.size() < REJECTIONS) {
            Step step = bestStep();
            if (step == null) {
                break;
            }
            Node next = node.then(step.move, step.penalty);
            if (forRules != null && step.penalty == 0 && forBalance == null) {
                forBalance = Tolerance.of(after(node), limits);
            }
            if (forRules == null || (step.penalty < 0 ? forRules : forBalance).holdsIn(after(next), limits)) {
                put(step.move.vm(), step.move.to());
                node = next;
                forBalance = step.penalty < 0 ? null : forBalance;
            } else {
                rejected.add(step.move);
            }
        }
        undo(node);
        return node;
    }

    /** Returns the migration that helps the rules most, or else the balance. Returns null if none helps. */
    private Step bestStep() {
        Step best = null;
        double bestGain = 0;
        for (int vm = 0; vm < pool.vmCount(); vm++) {
            if (!layout.isMovable(vm)) {
                continue;
            }
            int from = layout.state.hostOf(vm);
            long mib = layout.arrays.need[vm];
            layout.stop(vm);
            long here = layout.penalty(vm, from);
            double load = layout.load(from, mib);
            for (int to = 0; to < pool.hostCount(); to++) {
                if (to == from || !layout.fits(vm, to)) {
                    continue;
                }
                long penalty = layout.penalty(vm, to) - here;
                boolean balances = layout.arrays.receives[from]
                        && layout.load(to, mib) < load - ROUNDING
                        && layout.load(to, 0) < load * (1 - TOLERATED_GAP);
                // The drop in the sum of squared loads, each weighted by its host's memory.
                double gain = mib * (load + layout.load(from, 0) - layout.load(to, 0) - layout.load(to, mib));
                boolean isBetter = best == null || penalty < best.penalty || penalty == best.penalty && gain > bestGain;
                if (isBetter
                        && (penalty < 0 || penalty == 0 && balances && gain > 0)
                        && !rejected.contains(new Move(vm, from, to))
                        && mayMove.test(new Move(vm, from, to))) {
                    best = new Step(new Move(vm, from, to), penalty);
                    bestGain = gain;
                }
            }
            layout.start(vm, from);
        }
        return best;
    }

    private Node shortest(Node greedy, Tolerance forRules) {
        Node best = greedy;
        Tolerance reached = Tolerance.of(after(greedy), limits);
        boolean keepsAllRules = BrokenRule.in(after(best), preferences).isEmpty();
        Deque<Node> queue = new ArrayDeque<>(List.of(new Node(List.of(), 0)));
        Set<String> seen = new HashSet<>();
        int depth = Integer.MAX_VALUE;
        int rejections = 0;
        while (!queue.isEmpty() && rejections < REJECTIONS) {
            Node node = queue.poll();
            if (keepsAllRules && node.moves.size() >= best.moves.size()) {
                break;
            }
            node.moves.forEach(move -> put(move.vm(), move.to()));
            boolean isBetter = node.penalty < best.penalty
                    || node.penalty == best.penalty && node.moves.size() < best.moves.size();
            if (isBetter && bestStep() == null) {
                if ((node.penalty < greedy.penalty ? forRules : reached).holdsIn(after(node), limits)) {
                    best = node;
                    keepsAllRules = BrokenRule.in(after(best), preferences).isEmpty();
                } else {
                    rejections++;
                }
            }
            if (mayExpand(seen)) {
                expand(node, queue, seen);
            } else {
                depth = Math.min(depth, node.moves.size());
            }
            undo(node);
        }
        // Every list of up to 'depth' migrations was tried.
        isFewest = best.moves.size() - 1 <= depth && rejections < REJECTIONS;
        return best;
    }

    private boolean mayExpand(Set<String> seen) {
        long size = (long) pool.vmCount() * pool.hostCount();
        return seen.size() + size < SEARCH_STEPS / Math.max(32, size);
    }

    private void expand(Node node, Deque<Node> queue, Set<String> seen) {
        Map<Integer, Integer> moved = new TreeMap<>();
        node.moves.forEach(move -> moved.put(move.vm(), move.to()));
        for (int vm = 0; vm < pool.vmCount(); vm++) {
            if (layout.isMovable(vm) && !moved.containsKey(vm)) {
                int from = layout.state.hostOf(vm);
                layout.stop(vm);
                for (int to = 0; to < pool.hostCount(); to++) {
                    if (to != from && layout.fits(vm, to) && mayMove.test(new Move(vm, from, to))) {
                        Map<Integer, Integer> next = new TreeMap<>(moved);
                        next.put(vm, to);
                        if (seen.add(next.toString())) {
                            queue.add(node.then(
                                    new Move(vm, from, to), layout.penalty(vm, to) - layout.penalty(vm, from)));
                        }
                    }
                }
                layout.start(vm, from);
            }
        }
    }

    private void put(int vm, int host) {
        layout.stop(vm);
        layout.start(vm, host);
    }

    private void undo(Node node) {
        for (int i = node.moves.size() - 1; i >= 0; i--) {
            put(node.moves.get(i).vm(), node.moves.get(i).from());
        }
    }

    private PlannerPool after(Node node) {
        return Layout.after(pool, node.moves);
    }
}
