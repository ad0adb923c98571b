package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Pool;
import dev.liveset.recovery.CommandResult;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test kit's client changes the pool as a real one does. */
@Tag("slow")
class KitClientChangesTest {
    private final TestPool pool = TestPool.of(3);

    @AfterEach
    void close() {
        pool.close();
    }

    @Test
    void shouldMoveTheStatefileAndStillFailOver() {
        UUID vm = pool.startVm("db", "h3");
        Pool client = pool.client();

        client.moveStatefile("/srv/new/statefile", 2_000).join();

        assertNotEquals(Optional.empty(), client.view().join().statefile());
        pool.play("power-off h3").runUntil(() -> pool.bootsOf(vm) == 2);
    }

    @Test
    void shouldReplaceADeadHostAndEjectIt() {
        Pool client = pool.client();
        UUID dead = pool.host("h3").id();
        pool.play("power-off h3").run(Duration.ofMinutes(1));

        client.replace(dead, "spare").join();
        assertEquals("spare", client.view().join().host(dead).orElseThrow().name());
        client.eject(dead).join();

        assertEquals(2, client.view().join().hosts().size());
    }

    /** The pool cannot see the VMs of another scheduler. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAwaitAHostWithoutAWatchdogUntilItIsConfirmedOff(boolean ownScheduler) {
        if (ownScheduler) {
            pool.eachHost((host, member) ->
                    member.livesetOnly(() -> !host.runningVms().isEmpty()));
        }
        pool.startVm("db", "h3");
        UUID host = pool.host("h3").id();
        var operations = pool.member("h1").operations();
        operations.enableHa(false).join().orThrow();
        pool.run(Duration.ofSeconds(10)).play("power-off h3").run(Duration.ofSeconds(30));
        operations.beginMaintenance(host).join().orThrow();

        CommandResult early = operations.awaitMaintenance(host).join();
        assertEquals(CommandResult.Status.UNKNOWN, early.status());
        assertTrue(early.sentence().contains("no armed watchdog, so VMs may be running there"), early::sentence);

        operations.confirmOff(host).join().orThrow();
        CommandResult late = operations.awaitMaintenance(host).join();
        assertEquals(ownScheduler, late.status() == CommandResult.Status.DONE, late::sentence);
        assertEquals(!ownScheduler, late.sentence().contains("are still down: db"), late::sentence);
    }
}
