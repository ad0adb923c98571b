package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.VmId;
import dev.liveset.member.Member;
import dev.liveset.recovery.CommandResult;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A call succeeds only if its goal holds, whatever has become of its host or member. */
class EvidenceTest extends SmallPool {
    private UUID begin(boolean ownScheduler) {
        if (ownScheduler) {
            pool.eachHost((host, member) ->
                    member.livesetOnly(() -> !host.runningVms().isEmpty()));
        }
        return pool.startVm("db", "h3");
    }

    private void assertFails(String cause, CompletableFuture<?> call) {
        Throwable thrown = assertThrows(CompletionException.class, () -> pool.await(call));
        String message =
                assertInstanceOf(LivesetException.class, thrown.getCause()).getMessage();
        assertTrue(message.contains(cause), message);
    }

    private void suspend() {
        pool.await(pool.member("h3").suspend());
        pass(10);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldNotCallASuspendedHostEmpty(boolean ownScheduler, boolean forReboot) {
        UUID vm = begin(ownScheduler);
        suspend();
        Member other = pool.member("h1");

        assertFails("suspended", forReboot ? other.leaveForReboot(id("h3")) : other.enterMaintenance(id("h3")));
        assertEquals("h3", hostOf(vm));
    }

    @Test
    void shouldEmptyASuspendedHostWhenItsAdviceIsFollowed() {
        UUID vm = begin(false);
        suspend();
        assertFails("Start Liveset there", pool.member("h1").enterMaintenance(id("h3")));
        pool.play("power-on h3");
        pass(30);

        pool.await(pool.member("h3").enterMaintenance());
        assertNotEquals("h3", hostOf(vm));
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, cut-network",
        "false, true, cut-network",
        "true, false, cut-network",
        "true, true, cut-network",
        "false, false, hang-storage",
        "false, true, hang-storage",
        "true, false, hang-storage",
        "true, true, hang-storage"
    })
    @Tag("slow")
    void shouldNotCallItselfEmptyBeforeItHasRejoined(boolean ownScheduler, boolean forReboot, String fault) {
        UUID vm = begin(ownScheduler);
        suspend();
        pool.play(fault + " h3", "power-on h3");
        pass(5);
        Member back = pool.member("h3");

        if (forReboot && !ownScheduler) {
            assertEquals(Set.of(VmId.of(vm)), pool.await(back.leaveForReboot()));
        } else {
            assertFails("VMs may be running", forReboot ? back.leaveForReboot() : back.enterMaintenance());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void shouldCallAHostWithoutAWatchdogEmptyOnlyOnceItIsConfirmedOff(boolean ownScheduler) {
        begin(ownScheduler);
        done(operations().enableHa(false));
        pass(10);
        pool.play("power-off h3");
        pass(30);
        assertFails("watchdog", pool.member("h1").enterMaintenance(id("h3")));

        done(operations().confirmOff(id("h3")));
        pass(5);
        assertEquals(Set.of(), pool.await(pool.member("h1").enterMaintenance(id("h3"))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCallAFencedHostEmpty(boolean ownScheduler) {
        begin(ownScheduler);
        pool.play("power-off h3");
        pass(30);

        assertEquals(Set.of(), pool.await(pool.member("h1").enterMaintenance(id("h3"))));
    }

    @Test
    void shouldFinishNoOperationOnTheVmOfASuspendedHost() {
        UUID vm = begin(false);
        suspend();

        assertNotDone(operations().evacuate(id("h3")));
        assertNotDone(operations().migrate(vm, id("h1")).done());
        assertNotDone(operations().restart(vm).done());
        assertNotDone(operations().poolOff());
        assertNotDone(operations().stop(vm).done());
        assertNotDone(operations().remove(vm));
    }

    @Test
    void shouldNotSwitchThePoolOffBeforeAStoppedVmIsDown() {
        UUID vm = begin(false);
        suspend();
        done(operations().stop(vm).written());

        assertNotDone(operations().poolOff());
    }

    @Test
    void shouldNotClaimToHaveMovedTheVmsOfAnotherScheduler() {
        begin(true);

        assertNotDone(operations().poolOff());
        assertNotDone(operations().evacuate(id("h3")));
    }

    private void assertNotDone(CompletableFuture<CommandResult> call) {
        assertNotEquals(CommandResult.Status.DONE, pool.await(call).status());
    }

    @Test
    void shouldNotSayThatTheWatchdogHasStoppedAfterAHandOver() {
        begin(false);
        Member member = pool.member("h3");
        pool.await(member.handOver());

        assertFails("watchdog", member.suspend());
        assertFails("watchdog", member.leave());
        pool.await(member.handOver());
        member.close();
    }

    @Test
    void shouldNotSayThatASuspendedHostHasLeft() {
        begin(false);
        Member member = pool.member("h3");
        suspend();

        assertFails("suspended", member.leave());
        pool.await(member.suspend());
        member.close();
    }
}
