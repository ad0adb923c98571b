package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.VmSpec;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A VM's start order and delay hold for its start set, or for the whole pool if it has none. */
class StartSetsTest extends PoolFixture {

    @BeforeEach
    void begin() {
        pool = TestPool.of(3).asShipped().eachHost((host, member) -> member.vms(host.hypervisor(), 65_536));
    }

    private void protect(String name, String set, int order, int delaySeconds) {
        UUID vm = new UUID(0, vms.size() + 1);
        vms.put(name, vm);
        done(operations()
                .protect(VmSpec.builder(vm, name)
                        .memoryMib(1024)
                        .startSet(set)
                        .order(order)
                        .startDelay(Duration.ofSeconds(delaySeconds))
                        .build()));
    }

    private List<String> running() {
        return vms.keySet().stream().filter(vm -> !at(vm).isEmpty()).toList();
    }

    @ParameterizedTest
    @CsvSource({"a, a, true", "a, b, false", "a, '', false", "'', b, true", "'', '', true"})
    void shouldDelayOnlyTheVmsThatAnOrderHoldsFor(String ofFirst, String ofSecond, boolean waits) {
        protect("db", ofFirst, 1, 20);
        protect("web", ofSecond, 2, 0);
        pass(5);
        assertEquals(waits ? List.of("db") : List.of("db", "web"), running());
        pass(20);
        assertEquals(List.of("db", "web"), running());
    }

    @Test
    void shouldKeepEachSetsOrderInAFailoverAndNameTheVmThatIsWaitedFor() {
        start("a-db", 1, "h3", "start-set=a", "order=1", "delay=10s");
        start("a-web", 1, "h3", "start-set=a", "order=4");
        start("b-db", 1, "h3", "start-set=b", "order=2", "delay=40s");
        start("b-web", 1, "h3", "start-set=b", "order=3");

        pool.play("power-off h3").runUntil(() -> running().isEmpty());
        pool.runUntil(() -> !running().isEmpty());
        pass(3);
        assertEquals(List.of("a-db", "b-db"), running());
        pass(12);
        assertEquals(List.of("a-db", "a-web", "b-db"), running());
        String why =
                view().vm("b-web").orElseThrow().whyNotRunning().orElseThrow().message();
        assertTrue(why.contains("such as b-db"), why);
        pass(30);
        assertEquals(4, running().size());
    }
}
