package dev.liveset.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.liveset.TimingPresets;
import dev.liveset.member.HostView;
import dev.liveset.member.Member;
import dev.liveset.member.MemberState;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemberExitTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void shouldKeepItsVmsRunningUnlessTheMachineStops(boolean machineStops) {
        try (TestPool pool = TestPool.of(2)) {
            UUID vm = pool.startVm("db", "h2");

            MemberExit.end(pool.member("h2"), machineStops);

            pool.run(Duration.ofSeconds(60)).play("expect-died none", "expect-online 10");
            assertEquals(
                    machineStops ? "h1" : "h2", pool.hostOf(vm).orElseThrow().name());
        }
    }

    @Test
    void shouldStaySuspendedIfItIsStoppedBeforeItHasRejoined() {
        try (TestPool pool = TestPool.of(3)) {
            UUID vm = restartWith("cut-network h3", pool);

            MemberExit.end(pool.member("h3"), false);

            pool.run(Duration.ofSeconds(60)).play("expect-died none");
            assertEquals("h3", pool.hostOf(vm).orElseThrow().name());
            assertEquals(
                    HostView.State.SUSPENDED,
                    pool.member("h1").view().join().host("h3").orElseThrow().state());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cut-network h3", "hang-storage h3", "fail-storage h3", "unmount 001"})
    @Tag("slow")
    void shouldRejoinToMoveItsVmsBeforeTheMachineStops(String fault) {
        try (TestPool pool = TestPool.of(3)) {
            UUID vm = restartWith(fault + " for 10", pool);
            assertEquals(MemberState.JOINING, pool.member("h3").state());

            MemberExit.end(pool.member("h3"), true);

            pool.play("power-off h3").run(Duration.ofSeconds(60));
            assertNotEquals("h3", pool.hostOf(vm).orElseThrow().name());
        }
    }

    /** Returns a VM that runs on h3, whose new member cannot join. */
    private static UUID restartWith(String fault, TestPool pool) {
        UUID vm = pool.startVm("db", "h3");
        MemberExit.end(pool.member("h3"), false);
        pool.run(Duration.ofSeconds(10)).play(fault, "power-on h3").run(Duration.ofSeconds(5));
        return vm;
    }

    @ParameterizedTest
    @CsvSource({
        "hang-all-storage for 35, 0",
        "hang-all-storage for 400, 1",
        "fail-all-storage for 100, 30",
        "unmount all for 40, 1",
        "cut-all-links for 120, 20",
        "fail-regions all for 40, 0"
    })
    @Tag("slow")
    void shouldOutwaitAFaultThatThePoolSurvives(String fault, int secondsBefore) {
        try (TestPool pool = TestPool.of(SimPools.withTimings(2, TimingPresets.balanced()), SimSettings.calm())) {
            UUID vm = pool.startVm("db", "h2");
            Member member =
                    pool.play(fault).run(Duration.ofSeconds(secondsBefore)).member("h2");

            MemberExit.end(member, false);

            assertEquals(MemberState.ENDED, member.state());
            pool.run(Duration.ofSeconds(60)).play("expect-died none");
            assertEquals("h2", pool.hostOf(vm).orElseThrow().name());
        }
    }
}
