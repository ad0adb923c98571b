package dev.liveset.recovery.moves;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.failover.AntiAffinityGroup;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.VmPreference;
import dev.liveset.failover.search.RebalanceStep;
import dev.liveset.failover.search.Rebalancing;
import dev.liveset.failover.search.Rebalancing.Move;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DeparturesTest {
    private static final int TARGET = 1;
    private static final List<VmPreference> NO_RULES = List.of(VmPreference.NONE, VmPreference.NONE);
    private static final PlannerVm VM = PlannerVm.named("vm", 8);

    private final List<String> notes = List.of(
            new Departures(twoVms(0, 0).build(), NO_RULES, TARGET, List.of("", "")).note(new Move(0, 0, 1)), "");

    @Test
    void shouldHoldWhetherOrNotTheMoveSucceeds() {
        assertEquals(HostSet.of(0), hostsLeft(twoVms(1, 0)));
        assertEquals(HostSet.of(0), hostsLeft(twoVms(0, 0)));
    }

    @Test
    void shouldAllowAReturnOnceSomethingElseHasChanged() {
        assertEquals(HostSet.EMPTY, hostsLeft(twoVms(1, 2)));
        assertEquals(HostSet.EMPTY, hostsLeft(twoVms(0, 1)));
        assertEquals(HostSet.EMPTY, hostsLeft(twoVms(1, PlannerVm.NO_HOST)));
        assertEquals(HostSet.EMPTY, hostsLeft(twoVms(1, 0).set(0, VM.on(1).allowedOn(HostSet.of(0)))));
        assertEquals(
                HostSet.EMPTY,
                hostsLeft(twoVms(1, 0).set(2, PlannerHost.of("h2", 64).enabled(false))));
        PlannerPool moved = twoVms(1, 0).build();
        assertTrue(new Departures(moved, NO_RULES, TARGET + 1, notes).areOutdated());
        assertTrue(new Departures(moved, List.of(new VmPreference(1, 0, -1), VmPreference.NONE), TARGET, notes)
                .areOutdated());
    }

    @Test
    void shouldIgnoreANoteThatItCannotRead() {
        assertTrue(new Departures(twoVms(1, 0).build(), NO_RULES, TARGET, List.of("done", "1::")).areOutdated());
    }

    /** Only the notes pass from one step to the next, so each step could have another master. */
    @Test
    @Tag("slow")
    void shouldSendNoVmBackInAnyRound() {
        int wouldReturn = 0;
        for (long seed = 0; seed < 1_000; seed++) {
            Random random = new Random(seed);
            PlannerPool pool = random(random);
            List<VmPreference> rules = IntStream.range(0, pool.vmCount())
                    .mapToObj(vm -> new VmPreference(
                            random.nextInt(4) == 0 ? HostSet.of(random.nextInt(3)) : 0, random.nextInt(3), -1))
                    .toList();
            List<String> kept = new ArrayList<>(Collections.nCopies(pool.vmCount(), ""));
            Set<List<Integer>> visits = new HashSet<>();
            BitSet round = new BitSet();
            while (true) {
                Departures departures = new Departures(pool, rules, TARGET, kept);
                Optional<RebalanceStep> step = Rebalancing.next(
                        pool,
                        rules,
                        TARGET,
                        move -> !round.get(move.vm())
                                && !HostSet.contains(departures.hostsLeftBy(move.vm()), move.to()),
                        PlannerLimits.QUICK);
                if (step.isPresent()) {
                    Move move = step.get().move();
                    visits.add(List.of(move.vm(), move.from()));
                    assertTrue(visits.add(List.of(move.vm(), move.to())), "seed " + seed + ": " + move);
                    kept.set(move.vm(), departures.note(move));
                    round.set(move.vm());
                    pool = pool.toBuilder()
                            .set(move.vm(), pool.vm(move.vm()).on(move.to()))
                            .build();
                } else if (round.isEmpty()) {
                    break;
                } else {
                    round.clear();
                }
            }
            boolean isHeldBack = Rebalancing.next(pool, rules, TARGET, any -> true, PlannerLimits.QUICK)
                    .isPresent();
            wouldReturn += isHeldBack ? 1 : 0;
        }
        assertTrue(wouldReturn > 0, "no pool has needed the notes");
    }

    private long hostsLeft(PlannerPool.Builder pool) {
        return new Departures(pool.build(), NO_RULES, TARGET, notes).hostsLeftBy(0);
    }

    private static PlannerPool.Builder twoVms(int first, int second) {
        PlannerPool.Builder pool = threeHosts();
        pool.add(VM.on(first));
        pool.add(VM.on(second));
        return pool;
    }

    private static PlannerPool random(Random random) {
        PlannerPool.Builder pool = threeHosts();
        int apart = pool.add(new AntiAffinityGroup("apart", false));
        for (int vm = 0; vm < 8; vm++) {
            pool.add(PlannerVm.named("vm", 4 + random.nextInt(13))
                    .on(vm < 4 ? random.nextInt(3) : vm % 3)
                    .inGroup(random.nextInt(3) == 0 ? apart : PlannerVm.NO_GROUP));
        }
        return pool.build();
    }

    private static PlannerPool.Builder threeHosts() {
        PlannerPool.Builder pool = PlannerPool.builder();
        IntStream.range(0, 3).forEach(host -> pool.add(PlannerHost.of("h" + host, 64)));
        return pool;
    }
}
