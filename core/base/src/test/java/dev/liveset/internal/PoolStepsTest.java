package dev.liveset.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolStepsTest {
    private static final Generation GENERATION = new Generation("5eed0000000000000000000000000001");
    private static final Timings SLOW = TimingPresets.patient();
    private static final Timings QUICK = TimingPresets.balanced();
    private final PoolConfig now = pool(QUICK, host(1, "10.0.0.1"), host(2, "10.0.0.2"), host(3, "10.0.0.3"));

    private static HostConfig host(int number, String... addresses) {
        List<InetSocketAddress> all = new ArrayList<>();
        for (String address : addresses) {
            all.add(new InetSocketAddress(address, 21694));
        }
        return new HostConfig(new HostId(String.format("%032x", number)), "h" + number, all);
    }

    private static PoolConfig pool(Timings timings, HostConfig... hosts) {
        return new PoolConfig("P", GENERATION, List.of(hosts), timings, PoolConfig.Mode.STRICT);
    }

    @Test
    void shouldTakeAHostBehindAllOthers() {
        assertNull(PoolSteps.refusal(now, pool(QUICK, now.host(0), now.host(1), now.host(2), host(4, "10.0.0.4")), 0));
        assertNotNull(
                PoolSteps.refusal(now, pool(QUICK, now.host(0), now.host(1), now.host(2), host(0, "10.0.0.4")), 0));
    }

    @Test
    void shouldGiveNoHostTheAddressOfAnother() {
        assertEquals(
                "Host h4 would have an address of host h2; give it one of its own.",
                PoolSteps.refusal(now, pool(QUICK, now.host(0), now.host(1), now.host(2), host(4, "10.0.0.2")), 0));
        assertNotNull(PoolSteps.refusal(now, pool(QUICK, host(1, "10.0.0.2"), now.host(1), now.host(2)), 0b001));
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.4 10.1.0.4, one for each network",
        "fd00::4, IPv4 and IPv6",
        "127.0.1.1, loopback",
        "0.0.0.0, one port of one machine",
        "224.0.0.1, one port of one machine"
    })
    void shouldRefuseAddressesThatNoHostCouldUse(String addresses, String words) {
        HostConfig added = host(4, addresses.split(" ", -1));
        HostConfig replaced = new HostConfig(now.idOf(2), "h3", added.addresses());

        assertTrue(PoolSteps.refusal(now, pool(QUICK, now.host(0), now.host(1), now.host(2), added), 0)
                .contains(words));
        assertTrue(PoolSteps.refusal(now, pool(QUICK, now.host(0), now.host(1), replaced), 0b100)
                .contains(words));
    }

    @ParameterizedTest
    @CsvSource({"127.0.1.1, 10.0.0.2, h1", "10.0.0.1, 127.0.1.1, h2"})
    void shouldNameTheHostThatHasALoopbackAddress(String first, String second, String named) {
        String problem = PoolAddresses.problem(pool(QUICK, host(1, first), host(2, second)));

        assertTrue(problem.contains("of host " + named + " is a loopback address"), problem);
    }

    @Test
    void shouldRefuseALaterStepBeforeTheFirstOneIsTaken() {
        PoolConfig two = pool(QUICK, host(1, "10.0.0.1", "10.1.0.1")).withPolicy(PoolConfig.Policy.MAJORITY);
        PoolConfig wanted = two.withHosts(List.of(two.host(0), host(2, "10.0.0.2", "10.0.0.2")));

        assertNull(PoolSteps.refusal(two, PoolSteps.between(two, wanted).get(0), 0));
        assertTrue(PoolSteps.firstRefusal(two, wanted, 0).contains("already used"));
    }

    @Test
    void shouldRemoveAHostFromAMajorityInSteps() {
        PoolConfig majority = now.withPolicy(PoolConfig.Policy.MAJORITY);
        PoolConfig without =
                majority.withHosts(List.of(now.host(0), now.host(1), now.host(2).vacated()));

        assertNotNull(PoolSteps.refusal(majority, without, 0b100));
        assertNull(PoolSteps.firstRefusal(majority, without, 0b100));
    }

    @Test
    void shouldLetGoOnlyOfAHostThatIsOut() {
        PoolConfig without = pool(QUICK, now.host(0), now.host(1).vacated(), now.host(2));

        assertNotNull(PoolSteps.refusal(now, without, 0));
        assertNull(PoolSteps.refusal(now, without, 0b010));
        assertNull(PoolSteps.refusal(without, now, 0b010));
        assertNotNull(PoolSteps.refusal(now, pool(QUICK, now.host(0), now.host(1)), 0b100));
    }

    @Test
    void shouldKeepOneNetworkOfAllHostsThatRun() {
        PoolConfig moved = pool(QUICK, host(1, "10.9.0.1"), now.host(1), now.host(2));
        PoolConfig both = pool(
                QUICK,
                host(1, "10.9.0.1", "10.0.0.1"),
                host(2, "10.9.0.2", "10.0.0.2"),
                host(3, "10.9.0.3", "10.0.0.3"));
        PoolConfig other = pool(QUICK, host(1, "10.9.0.1"), host(2, "10.9.0.2"), host(3, "10.9.0.3"));

        assertNotNull(PoolSteps.refusal(now, moved, 0));
        assertNull(PoolSteps.refusal(now, moved, 0b001));
        assertNull(PoolSteps.refusal(now, both, 0));
        assertNull(PoolSteps.refusal(both, other, 0));
        assertNotNull(PoolSteps.refusal(now, other, 0));
    }

    @Test
    void shouldTakeOnOtherTimingsInStepsThatAreEachSafe() {
        PoolConfig wanted = pool(SLOW, now.host(0), now.host(1), now.host(2));
        List<PoolConfig> steps = PoolSteps.between(now, wanted);

        assertNotNull(PoolSteps.refusal(now, wanted, 0));
        PoolConfig last = now;
        for (PoolConfig step : steps) {
            assertNull(PoolSteps.refusal(last, step, 0));
            long longest = Math.max(SLOW.watchdogTimeoutNanos(), QUICK.watchdogTimeoutNanos());
            boolean waits = last.longestWatchdogNanos() == longest || step.longestWatchdogNanos() == longest;
            assertTrue(waits);
            last = step;
        }
        assertTrue(PoolSteps.isSame(SLOW, last.timings()));
        assertNull(last.edition().others());
        assertEquals(3, steps.size());
        // Somebody gave up half way: the rest of the way is safe as well.
        for (PoolConfig half : steps) {
            PoolConfig at = half;
            for (PoolConfig step : PoolSteps.between(half, wanted)) {
                assertNull(PoolSteps.refusal(at, step, 0));
                at = step;
            }
        }
    }

    @Test
    void shouldFindSafeStepsToEveryAimFromTheMiddleOfEveryChange() {
        PoolConfig majority = now.withPolicy(PoolConfig.Policy.MAJORITY);
        List<PoolConfig> aims = List.of(
                now,
                majority,
                majority.withTimings(SLOW),
                now.withTimings(SLOW).withStatefile(new StatefilePlace("b", 10)),
                majority.withStatefile(new StatefilePlace("c", 20)));
        List<PoolConfig> middles = new ArrayList<>();
        aims.forEach(from -> aims.forEach(to -> middles.addAll(PoolSteps.between(from, to))));
        for (PoolConfig middle : middles) {
            for (PoolConfig aim : aims) {
                PoolConfig at = middle;
                for (PoolConfig step : PoolSteps.between(middle, aim)) {
                    assertNull(PoolSteps.refusal(at, step, 0));
                    assertTrue(at.policy() == step.policy() || PoolSteps.waitsForWatchdogs(at, step));
                    at = step;
                }
                assertFalse(at.edition().isUnderWay());
                assertEquals(aim.policy(), at.policy());
                assertTrue(PoolSteps.isSame(aim.timings(), at.timings()));
            }
        }
    }

    @Test
    void shouldGrowAMajorityOnlyWhileNobodyLivesByIt() {
        PoolConfig three = now.withPolicy(PoolConfig.Policy.MAJORITY);
        PoolConfig four = three.withHosts(List.of(now.host(0), now.host(1), now.host(2), host(4, "10.0.0.4")));
        List<PoolConfig> steps = PoolSteps.between(three, four);

        assertNotNull(PoolSteps.refusal(three, four, 0));
        assertNull(PoolSteps.refusal(steps.get(0), steps.get(1), 0));
        assertTrue(PoolSteps.waitsForWatchdogs(steps.get(0), steps.get(1)));
        assertEquals(4, steps.get(1).hostCount());
    }

    @Test
    void shouldLeaveOutNoStepOfAMoveOrOfAnotherPolicy() {
        for (PoolConfig aim :
                List.of(now.withStatefile(new StatefilePlace("b", 10)), now.withPolicy(PoolConfig.Policy.MAJORITY))) {
            List<PoolConfig> steps = PoolSteps.between(now, aim);

            assertEquals(aim.edition(), steps.get(2).edition());
            assertNotNull(PoolSteps.refusal(now, steps.get(1), 0));
            assertNotNull(PoolSteps.refusal(now, steps.get(2), 0));
            assertNotNull(PoolSteps.refusal(steps.get(0), steps.get(2), 0));
        }
    }

    @Test
    void shouldKeepWhatHostsCannotHaveSideBySide() {
        assertNotNull(PoolSteps.refusal(now, now.withPolicy(PoolConfig.Policy.MAJORITY), 0));
        PoolConfig other = new PoolConfig(
                "P", new Generation("5eed0000000000000000000000000002"), now.hosts(), QUICK, PoolConfig.Mode.STRICT);
        assertNotNull(PoolSteps.refusal(now, other, 0));
    }
}
