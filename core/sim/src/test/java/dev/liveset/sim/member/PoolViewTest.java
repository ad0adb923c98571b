package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.member.HostView;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.Problem.Code;
import dev.liveset.member.VmView;
import dev.liveset.runtime.host.HostBuilder;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What an application sees of its pool. */
class PoolViewTest {
    private final TestPool pool = TestPool.of(3);

    @AfterEach
    void close() {
        pool.close();
    }

    private PoolView view(String host) {
        return pool.await(pool.member(host).view());
    }

    private static List<Code> codes(PoolView view) {
        return view.problems().stream().map(Problem::code).toList();
    }

    @Test
    void everyMemberShowsWhereAVmRuns() {
        UUID db = pool.startVm("db", "h2");
        pool.run(Duration.ofSeconds(5));
        for (TestHost host : pool.hosts()) {
            PoolView view = view(host.name());
            assertEquals(host.id(), view.observer());
            assertEquals(Optional.empty(), view.whyStale());
            assertEquals("db RUNNING on h2", view.vm(db).orElseThrow().toString());
            assertEquals(view.vms(), view.host("h2").orElseThrow().vms());
            assertEquals(host.member().master(), view.master().map(HostView::id));
            assertEquals(OptionalInt.of(2), view.failuresTolerated());
            assertEquals(List.of(), view.problems());
        }
        assertTrue(pool.await(pool.member("h2").metrics()).contains("host=\"h2\",state=\"runs\"} 1\n"));
    }

    @Test
    void aFailureIsAProblemUntilTheHostIsBackAndChangesNoEarlierView() {
        UUID db = pool.startVm("db", "h3");
        pool.run(Duration.ofSeconds(5));
        PoolView before = view("h2");
        pool.play("power-off h3").run(Duration.ofSeconds(40));

        PoolView after = view("h2");
        assertEquals(List.of(Code.HOST_FAILED), codes(after));
        Problem failure = after.problems().get(0);
        assertEquals(Optional.of(pool.host("h3").id()), failure.host());
        assertEquals(Problem.Severity.CRITICAL, failure.severity());
        assertTrue(Duration.between(before.time(), failure.since().orElseThrow())
                        .abs()
                        .toSeconds()
                < 3);
        assertEquals(failure.key(), view("h1").problems().get(0).key());
        assertEquals(
                pool.hostOf(db).map(TestHost::id),
                after.vm("db").flatMap(VmView::host).map(HostView::id));
        assertEquals("[db RUNNING on h3]", before.vms().toString());
        assertEquals(List.of(), before.problems());

        pool.play("power-on h3", "40 expect-online all");
        assertEquals(List.of(), view("h2").problems());
    }

    @Test
    void aViewIsStaleWithoutTheStatefile() {
        pool.startVm("db", "h2");
        pool.play("hang-all-storage for 40").run(Duration.ofSeconds(20));
        assertTrue(view("h1").isStale());
        assertEquals(Code.POOL_LOST_STATEFILE, codes(view("h1")).get(0));
        pool.run(Duration.ofSeconds(60));
        assertFalse(view("h1").isStale());
    }

    @Test
    void aHostThatIsOutShowsWhatItLastKnew() {
        pool.startVm("db", "h2");
        pool.await(pool.member("h3").enterMaintenance());
        pool.run(Duration.ofSeconds(10));
        PoolView out = view("h3");
        assertTrue(out.isStale());
        assertEquals("[h1 UNKNOWN, h2 UNKNOWN, h3 MAINTENANCE]", out.hosts().toString());
        assertEquals("[db UNKNOWN on h2]", out.vms().toString());
        assertEquals(List.of(Code.OBSERVER_OFFLINE), codes(out));
        assertEquals(OptionalInt.empty(), out.failuresTolerated());
        assertEquals(
                "[h1 ONLINE, h2 ONLINE, h3 MAINTENANCE]", view("h1").hosts().toString());
    }

    @Test
    void aViewKeepsItsVmsThroughAChangeOfThePool() {
        pool.startVm("db", "h2");
        pool.run(Duration.ofSeconds(5));
        CompletableFuture<Void> change =
                pool.member("h1").change(config -> config.withPolicy(PoolConfig.Policy.MAJORITY));
        while (!change.isDone()) {
            assertEquals("[db RUNNING on h2]", view("h3").vms().toString());
            pool.run(Duration.ofMillis(50));
        }
        change.join();
    }

    @Test
    void storageThatReturnsBeforeADeadHostIsRemovedIsReportedOnce() {
        List<Boolean> access = new ArrayList<>(List.of(true));
        pool.eachHost((host, member) -> member.vms(host.hypervisor(), 4096)
                .customize(agent -> HostBuilder.of(agent).observer(event -> {
                    if (host.name().equals("h2")
                            && event instanceof PoolEvent.StatusChanged changed
                            && changed.status().statefileAccess() != access.get(access.size() - 1)) {
                        access.add(changed.status().statefileAccess());
                    }
                })));
        pool.startVm("db", "h1");
        pool.await(pool.member("h1").change(config -> config.withPolicy(PoolConfig.Policy.MAJORITY)));
        pool.run(Duration.ofSeconds(20));
        access.subList(1, access.size()).clear();

        // The others see the last write of h1 only after the stall, so they wait for its watchdog from then on.
        pool.play("0 hang-storage h2 for 26", "0 hang-storage h3 for 26", "1 lose-host h1")
                .run(Duration.ofSeconds(60));

        assertEquals(List.of(true, false, true), access);
    }

    @Test
    void anApplicationAddsItsOwnProblemsEvenIfOneSourceThrows() {
        Problem fan = Problem.of("fan", "2", "Fan 2 has stopped.", "Replace it.");
        pool.eachHost((host, member) -> member.vms(host.hypervisor(), 4096)
                        .problems(() -> {
                            throw new IllegalStateException("no sensor");
                        })
                        .problems(() -> List.of(fan)))
                .start()
                .run(Duration.ofSeconds(5));
        assertEquals(List.of(fan), view("h1").problems());
        assertTrue(pool.member("h1").problem().orElseThrow().contains("no sensor"));
    }
}
