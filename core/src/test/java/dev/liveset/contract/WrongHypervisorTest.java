package dev.liveset.contract;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.VmStop;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The contract rejects faulty adapters, and tests that leave an ability out. */
class WrongHypervisorTest {
    private final Set<VmId> running = new HashSet<>();
    private final Hypervisor sound = new MemoryHypervisor(1024, running);

    private static HypervisorContract of(Supplier<Hypervisor> adapter) {
        return new MemoryHypervisorTest() {
            @Override
            protected Hypervisor hypervisor() {
                return adapter.get();
            }
        };
    }

    private static void assertRejected(String expected, Executable test) {
        String why = assertThrows(AssertionError.class, test).getMessage();
        assertTrue(why.contains(expected), why);
    }

    @Test
    void shouldRejectAShutdownThatReturnsEarly() {
        HypervisorContract contract = of(() -> new ForwardingHypervisor(sound) {
            @Override
            public boolean shutDown(VmStop order, Duration timeout) {
                return true;
            }
        });

        assertRejected(
                "must wait", () -> contract.shouldHaveNothingRunningAfterAShutdownThatSucceeded(VmStop.Reason.MOVE));
    }

    @Test
    void shouldRejectAListThatEndsWithItsProcess() {
        HypervisorContract contract = of(() -> new MemoryHypervisor(1024, new HashSet<>()));

        assertRejected("is not listed", contract::shouldListAndStopTheVmsOfAnEarlierProcess);
        assertRejected("override successor()", of(() -> sound)::shouldListAndStopTheVmsOfAnEarlierProcess);
    }

    @Test
    void shouldNotSkipADeclaredAbility() {
        HypervisorContract contract = of(() -> new ForwardingHypervisor(sound) {
            @Override
            public boolean movesRunningVms() {
                return true;
            }
        });

        assertRejected("override neighbour()", contract::shouldMoveARunningVm);
        assertRejected("override unreachable()", contract::shouldStillRunAVmThatCouldNotBeMoved);
        assertRejected("override endings()", contract::shouldTellHowAVmEnded);
    }
}
