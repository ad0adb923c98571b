package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Reason;
import dev.liveset.member.RestartRisk;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades, shutdowns and restores end where they began. The pool has three hosts with 64 GiB each. */
@Tag("slow")
class ChoresTest extends PoolFixture {

    @BeforeEach
    void begin() {
        pool = newPool();
    }

    @Test
    void shouldSeeNoRestartRiskInAPinnedVm() {
        start("web", 4, "h1");
        start("dongle", 1, "h1", "hosts=h1");

        assertEquals(List.of(), risks("h1"));
    }

    @Test
    void shouldSeeNoRestartRiskInAGroupWithAVmOnEveryHost() {
        done(operations().tolerate(0));
        IntStream.rangeClosed(1, 3).forEach(host -> start("etcd" + host, 1, "h" + host, "group=1", "apart=always"));

        assertEquals(List.of(), risks("h1"));
    }

    @Test
    void shouldSeeARestartRiskOnlyWhileAVmWithoutRoomIsProtected() {
        done(operations().tolerate(0));
        IntStream.rangeClosed(1, 3).forEach(host -> start("db" + host, 40, "h" + host));
        assertTrue(risks("h1").get(0).isLackOfRoom());

        done(operations().setVm(vms.get("db1"), Map.of("protection", "none")));

        assertEquals(List.of(), risks("h1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"h1 h2 h3", "h2 h3 h1", "h3 h1 h2"})
    void shouldReturnVmsAfterPoolOffWhicheverHostBootsFirst(String order) {
        Map<String, String> before = startTwoOnEachHost();
        String[] hosts = order.split(" ", -1);

        shutDown();
        pool.play("power-on " + hosts[0], "90 power-on " + hosts[1], "200 power-on " + hosts[2]);
        pool.run(Duration.ofMinutes(5));

        assertEquals(before, layout());
        vms.values().forEach(vm -> assertEquals(2, pool.bootsOf(vm)));
    }

    @Test
    void shouldReturnVmsToAHostThatWasDownAtPoolOn() {
        Map<String, String> before = startTwoOnEachHost();
        done(operations().poolOff());
        pool.play("switch-off h3").run(Duration.ofMinutes(1));

        done(operations().poolOn());
        pool.run(Duration.ofMinutes(2));
        assertEquals(
                6,
                pool.host("h1").runningVms().size()
                        + pool.host("h2").runningVms().size());
        pool.play("power-on h3").run(Duration.ofMinutes(4));

        assertEquals(before, layout());
    }

    @Test
    void shouldLeaveVmsWhereTheyStartAfterPoolOffUnlessTheyAreToReturn() {
        Map<String, String> before = startTwoOnEachHost();
        done(operations().setPool("return-vms", "no"));

        shutDown();
        pool.play("power-on h3", "90 power-on h1", "200 power-on h2").run(Duration.ofMinutes(5));

        assertNotEquals(before, layout());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRestoreWhetherTheTargetWasChosen(boolean isChosen) {
        IntStream.range(0, 9).forEach(number -> start("vm" + number, 8, "h" + (1 + number % 3)));
        if (isChosen) {
            done(operations().tolerate(1));
        }
        String export = pool.await(operations().export());
        pool.close();
        pool = newPool();

        done(operations().restore(export.lines().toList()));
        pool.run(Duration.ofMinutes(1));

        assertEquals(export, pool.await(operations().export()));
        assertEquals(
                isChosen,
                pool.await(operations().beginMaintenance(pool.host("h3").id())).reason()
                        == Reason.BREAKS_FAILOVER_PLAN);
    }

    private static TestPool newPool() {
        return TestPool.of(3).asShipped().migrateLive(Duration.ofSeconds(5));
    }

    private Map<String, String> startTwoOnEachHost() {
        IntStream.range(0, 6).forEach(number -> start("vm" + number, 8, "h" + (1 + number % 3)));
        return layout();
    }

    private void shutDown() {
        done(operations().poolOff());
        pool.play("switch-off h1", "2 switch-off h2", "4 switch-off h3").run(Duration.ofMinutes(2));
    }

    private List<RestartRisk> risks(String host) {
        pool.run(Duration.ofSeconds(10));
        return pool.await(pool.member("h2").restartRisks(pool.host(host).id()));
    }

    private Map<String, String> layout() {
        Map<String, String> layout = new LinkedHashMap<>();
        vms.forEach((name, vm) ->
                layout.put(name, pool.hostOf(vm).map(TestHost::name).orElse("down")));
        return layout;
    }
}
