package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.VmSpec;
import dev.liveset.runtime.VmOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One tenant creates many VMs, and another stops one. Each call of the hypervisor takes 5 s. */
@Tag("slow")
class StopsAmongStartsTest extends PoolFixture {

    @BeforeEach
    void begin() {
        pool = TestPool.of(2).asShipped().eachHost((host, member) -> member.vms(host.hypervisor(), 1 << 20));
        start("other", 1, "h2");
        pool.play("call-time 5000");
    }

    private void create(int count) {
        for (int number = 1; number <= count; number++) {
            var unused = operations()
                    .protect(VmSpec.builder(new UUID(7, number), "vm" + number)
                            .memoryMib(512)
                            .build());
        }
    }

    private void assertDoneWithin(int seconds, Supplier<VmOrder> order) {
        Instant asked = pool.now();
        done(order.get().done());
        Duration taken = Duration.between(asked, pool.now());
        assertTrue(taken.toSeconds() < seconds, taken::toString);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void shouldStopAVmDuringABurstOfStarts(int secondsLater) {
        create(300);
        pass(secondsLater);
        assertDoneWithin(12, () -> operations().stop(vms.get("other")));
        assertEquals("", at("other"));
    }

    @Test
    void shouldStopAVmWhoseOwnStartIsStillQueued() {
        create(300);
        pass(5);
        assertDoneWithin(20, () -> operations().stop(new UUID(7, 300)));
    }

    @Test
    void shouldStopAVmAlthoughTheMemberTakesNoMoreStarts() {
        create(1100);
        assertDoneWithin(12, () -> operations().stop(vms.get("other")));
    }

    @Test
    void shouldKeepAStopBehindTheWaitingCommandsForItsVm() {
        create(200);
        done(operations().stop(new UUID(7, 200)).done());
        assertTrue(view().vm("vm200").filter(vm -> !vm.shouldRun()).isPresent());
    }

    @Test
    void shouldStopAVmDuringAFailover() {
        pool.play("call-time 10");
        create(300);
        pass(20);
        pool.play("call-time 5000", "power-off h2");
        UUID survivor = pool.host("h1").runningVms().iterator().next();
        int before = pool.host("h1").runningVms().size();
        pool.runUntil(() -> pool.host("h1").runningVms().size() > before);
        assertDoneWithin(15, () -> operations().stop(survivor));
    }
}
