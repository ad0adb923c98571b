package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.recovery.VmState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class InstallerRebootTest {
    private final TestPool pool = TestPool.of(2);

    /** Unlike {@link TestHost#hypervisor}, the standard stack reports how a VM has ended. */
    @BeforeEach
    void useTheStandardStack() {
        var unused = new StandardStack(pool, true);
    }

    @AfterEach
    void close() {
        pool.close();
    }

    @Test
    void shouldStartTheVmAgainWithoutAnAlertButStillReportALaterCrash() {
        UUID vm = pool.startVm("db", "h2");

        end(vm, VmState.REBOOTED);
        assertTrue(runs(vm));
        assertEquals(List.of(), alerts(vm));

        end(vm, VmState.FAILED);
        assertTrue(alerts(vm).contains(Problem.Code.VM_CRASH_RESTARTED));
    }

    @Test
    void shouldLeaveAVmDownThatIsToStayDownBecauseItsGuestMayHaveHalted() {
        UUID vm = pool.startVm("db", "h2");
        pool.await(pool.member("h1").operations().setVm(vm, Map.of("stays-down", "yes")));
        pool.run(Duration.ofSeconds(5));

        end(vm, VmState.REBOOTED);

        assertFalse(runs(vm));
    }

    private void end(UUID vm, VmState how) {
        assertTrue(pool.world().host(1).hypervisor().end(VmId.of(vm), how));
        pool.run(Duration.ofSeconds(70));
    }

    private boolean runs(UUID vm) {
        return pool.world().hosts().stream().anyMatch(host -> host.hypervisor().runs(VmId.of(vm)));
    }

    private List<Problem.Code> alerts(UUID vm) {
        return pool.journal().history(vm).stream()
                .filter(JournalEvent.ProblemEvent.class::isInstance)
                .map(event -> ((JournalEvent.ProblemEvent) event).problem())
                .filter(Problem::isAlert)
                .map(Problem::code)
                .toList();
    }
}
