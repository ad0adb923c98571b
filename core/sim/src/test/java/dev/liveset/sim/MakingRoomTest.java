package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.JournalEvent;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A VM that can run, runs, and automatic rebalancing says why it rests. */
@Tag("slow")
class MakingRoomTest extends PoolFixture {
    @Override
    Member member() {
        return pool.member("h2");
    }

    private void hosts(int count, int gib) {
        pool = TestPool.of(count)
                .asShipped()
                .migrateLive(Duration.ofSeconds(15))
                .eachHost((host, member) -> member.vms(host.hypervisor(), gib * 1024L));
        allowOvercommit();
    }

    /** Leaves h2 and h3 with 28 GiB free each, which is too little for the VM of h1. */
    private void fragment(int hosts, String... settings) {
        hosts(hosts, 64);
        start("big", 32, "h1");
        start("a", 20, "h2", settings);
        start("b", 16, "h2", settings);
        start("c", 20, "h3", settings);
        start("d", 16, "h3", settings);
    }

    private String advice() {
        return pool.await(operations().rebalanceAdvice()).orElse("");
    }

    @Test
    void shouldAdviseTheMigrationThatMakesRoom() {
        fragment(3);
        pool.play("lose-host h1");
        pass(90);
        assertEquals("", at("big"));
        assertEquals("1 migration would make room for big, which is down.", advice());

        done(operations().rebalance(pool.await(operations().planRebalance())));
        pass(10);
        assertNotEquals("", at("big"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "a maintenance", "an anti-affinity rule"})
    void shouldMakeRoomAtOnceDespite(String obstacle) {
        fragment(obstacle.equals("a maintenance") ? 4 : 3);
        if (obstacle.equals("a maintenance")) {
            done(operations().beginMaintenance(host("h4"), MaintenanceOptions.NONE.withAnyway(true)));
            done(operations().awaitMaintenance(host("h4")));
        } else if (obstacle.equals("an anti-affinity rule")) {
            List.of("b", "d")
                    .forEach(vm -> done(operations().setVm(vms.get(vm), Map.of("group", "1", "apart", "always"))));
        }
        done(operations().setPool("rebalance", "auto"));
        pool.play("lose-host h1");
        pass(60);

        assertNotEquals("", at("big"));
        assertEquals(6, vms.values().stream().mapToInt(pool::bootsOf).sum());
        List<String> moves = member().journal().history().stream()
                .filter(event -> event.type() == JournalEvent.Type.VM_MIGRATED)
                .map(JournalEvent::message)
                .toList();
        assertEquals(1, moves.size(), moves::toString);
        assertTrue(moves.get(0).endsWith("to make room for a VM that is down."), moves::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lose-host h3", "cut-network h3"})
    void shouldMakeRoomAtOnceIfTheMasterSurvives(String fault) {
        hosts(3, 64);
        start("big", 32, "h3");
        List.of("h1", "h2").forEach(host -> List.of(20, 16).forEach(gib -> start(host + "-" + gib, gib, host)));
        done(operations().setPool("rebalance", "auto"));
        pass(5);
        pool.play(fault);
        pass(45);
        assertEquals(2, pool.bootsOf(vms.get("big")));
    }

    @Test
    void shouldSayWhyItMakesNoRoom() {
        fragment(3, "stays-put=yes");
        done(operations().setPool("rebalance", "auto"));
        pool.play("lose-host h1");
        pass(180);
        assertEquals("", at("big"));
        assertTrue(advice().matches(".* Automatic rebalancing rests, because [a-d] stays put\\."), this::advice);

        done(operations().setVm(vms.get("a"), Map.of("stays-put", "none")));
        pass(90);
        assertNotEquals("", at("big"));
    }

    @Test
    void shouldSpreadTheVmsOfOneHostAlthoughAMigrationLeavesOnlyTheTarget() {
        hosts(3, 128);
        IntStream.range(0, 5).forEach(number -> start("vm" + number, number < 3 ? 32 : 16, "h1"));
        done(operations().setPool("rebalance", "auto"));
        assertTrue(advice().endsWith("begins once the pool has been quiet for five minutes."), this::advice);
        done(operations().enableHa(false));
        assertTrue(advice().endsWith("rests, because HA is off."), this::advice);
        done(operations().enableHa(true));
        pass(480);

        assertTrue(pool.hosts().stream().noneMatch(host -> host.runningVms().isEmpty()));
        assertEquals(2, view().failuresTolerated().orElseThrow());
    }
}
