package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.member.Member;
import dev.liveset.member.MemberState;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a program needs from its member when a service manager runs it. */
class ServiceOptionsTest {
    @ParameterizedTest
    @CsvSource({"true, OUT_UNTIL_REBOOT", "false, ENDED"})
    void shouldOutliveALeaveThatAnotherHostOrdersOnlyIfToldTo(boolean stays, MemberState expected) {
        try (TestPool pool = TestPool.of(3)) {
            if (stays) {
                pool.eachHost((host, member) -> member.stayUntilReboot());
            }
            Member leaver = pool.member("h3");

            pool.await(pool.member("h1").leaveForReboot(leaver.id()));
            pool.run(Duration.ofSeconds(20));

            assertEquals(expected, leaver.state());
        }
    }

    @Test
    void shouldTryAgainOnlyWhileTheApplicationSaysSo() {
        List<LivesetException> failures = new ArrayList<>();
        try (TestPool pool = TestPool.of(3)) {
            pool.eachHost((host, member) -> member.retryIf(failure -> failures.add(failure) && failures.size() < 2));
            pool.start().member("h3").close();
            pool.play("hang-storage h3", "power-on h3").run(Duration.ofSeconds(1));
            Member member = pool.member("h3");
            assertFalse(member.knowsVms());

            pool.runUntil(() -> member.state() == MemberState.ENDED);

            assertEquals(2, failures.size(), failures::toString);
            assertTrue(pool.member("h1").knowsVms());
        }
    }

    @Test
    void shouldFenceItselfForAForcedLeaveOnlyIfItHasVms() {
        try (TestPool pool = TestPool.of(3).allowExtraResets()) {
            UUID vm = pool.startVm("db", "h3");
            pool.await(pool.member("h2").forceLeave());
            assertEquals(0, pool.host("h2").fences());

            var unused = pool.member("h3").forceLeave();
            pool.runUntil(() -> pool.bootsOf(vm) == 2);

            assertEquals(1, pool.host("h3").fences());
            assertNotEquals("h2", pool.hostOf(vm).orElseThrow().name());
        }
    }
}
