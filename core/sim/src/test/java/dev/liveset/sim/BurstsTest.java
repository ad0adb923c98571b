package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Reason;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.VmPreference;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Member;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Counts the work that many commands at once cause. */
class BurstsTest {
    private static final class CountingPlanner implements FailoverPlanner {
        private final FailoverPlanner planner = new SearchingPlanner();
        int placements;

        @Override
        public FailoverPlan plan(PlannerPool pool, BitSet lostHosts) {
            return planner.plan(pool, lostHosts);
        }

        @Override
        public FailoverPlan place(PlannerPool pool, List<VmPreference> preferences, int target) {
            placements++;
            return planner.place(pool, preferences, target);
        }
    }

    private static CompletableFuture<CommandResult> protect(Member member, int number, long memoryMib) {
        return member.operations()
                .protect(VmSpec.builder(new UUID(2, number), "vm" + number)
                        .memoryMib(memoryMib)
                        .build());
    }

    private static List<CommandResult> results(TestPool pool, List<CompletableFuture<CommandResult>> calls) {
        return calls.stream().map(pool::await).toList();
    }

    @Test
    void shouldProtectAThousandVmsAtOnceWithFewPlansAndRefuseOneMoreAtOnce() {
        CountingPlanner planner = new CountingPlanner();
        try (TestPool pool = TestPool.of(3).roomFor(1_100).eachHost((host, member) -> member.planner(planner))) {
            Member member = pool.member("h2");
            List<CompletableFuture<CommandResult>> calls = burst(member, 1_000);

            assertEquals(Reason.BUSY, pool.await(protect(member, 1_000, 64)).reason());
            assertFalse(calls.get(999).isDone());
            assertEquals(List.of(Status.DONE), statuses(pool, calls));
            assertTrue(planner.placements < 300, planner.placements + " placements");
        }
    }

    private static List<CompletableFuture<CommandResult>> burst(Member member, int count) {
        return IntStream.range(0, count).mapToObj(vm -> protect(member, vm, 16)).toList();
    }

    private static List<Status> statuses(TestPool pool, List<CompletableFuture<CommandResult>> calls) {
        return results(pool, calls).stream()
                .map(CommandResult::status)
                .distinct()
                .toList();
    }

    @Test
    void shouldFinishABurstThatTakesLongerThanOneCommandMayWait() {
        try (TestPool pool = TestPool.of(3).asShipped().roomFor(500).start()) {
            pool.play("storage-latency 600 h1");
            Instant begun = pool.now();

            assertEquals(List.of(Status.DONE), statuses(pool, burst(pool.member("h2"), 500)));
            assertTrue(pool.now().isAfter(begun.plusSeconds(35)), "the burst outlasts the limit of one command");
        }
    }

    @Test
    void shouldRefuseTheRestOfABurstSoonIfTheStorageHangs() {
        try (TestPool pool = TestPool.of(3).roomFor(600).start()) {
            pool.play("hang-all-storage");
            List<CompletableFuture<CommandResult>> calls = burst(pool.member("h2"), 600);

            pool.run(Duration.ofSeconds(50));

            assertEquals(Reason.BUSY, calls.get(599).getNow(CommandResult.OK).reason());
        }
    }

    @Test
    void shouldKeepWhoBeganAnImportWhoseHostDies() {
        try (TestPool pool = TestPool.of(3)) {
            var unused = pool.member("h2").operations().restore(list(400));
            pool.runUntil(() -> !pool.world().diskView().newestTable().vms().isEmpty());

            pool.play("power-off h2").run(Duration.ofSeconds(2));

            assertEquals(
                    List.of(JournalEvent.Type.COMMAND_BEGUN),
                    pool.member("h1").journal().history().stream()
                            .filter(event -> event.message().contains("import"))
                            .map(JournalEvent::type)
                            .toList());
        }
    }

    private static List<String> list(int vms) {
        return IntStream.range(0, vms)
                .mapToObj(vm -> new UUID(2, vm) + " memory=64 name=vm" + vm)
                .toList();
    }

    @Test
    void shouldAdmitEachVmOfABurstAsIfItCameAlone() {
        try (TestPool pool = TestPool.of(3).asShipped()) {
            Member member = pool.member("h1");
            long half = TestPool.HOST_MEMORY_MIB / 2;
            List<CommandResult> results = results(
                    pool,
                    List.of(
                            protect(member, 1, half),
                            protect(member, 2, half),
                            protect(member, 2, half),
                            protect(member, 3, 4 * half),
                            protect(member, 4, half),
                            protect(member, 5, half),
                            protect(member, 6, half)));

            assertEquals(
                    List.of(
                            Reason.NONE,
                            Reason.NONE,
                            Reason.NONE,
                            Reason.NO_ROOM,
                            Reason.NONE,
                            Reason.NONE,
                            Reason.BREAKS_FAILOVER_PLAN),
                    results.stream().map(CommandResult::reason).toList());
        }
    }

    @Test
    void shouldImportManyVmsWithFewWritesAndOneCommandInTheJournal() {
        try (TestPool pool = TestPool.of(3)) {
            Member member = pool.member("h1");
            long before = pool.world().diskView().newestTable().sequence();

            pool.await(member.operations().restore(list(1_000))).orThrow();
            pool.run(Duration.ofSeconds(2));

            long writes = pool.world().diskView().newestTable().sequence() - before;
            assertTrue(writes < 25, writes + " writes");
            assertEquals(
                    1,
                    pool.journal().history().stream()
                            .filter(event -> event.type() == JournalEvent.Type.COMMAND
                                    && event.message().matches("(?s).*(import|define).*"))
                            .count());
        }
    }
}
