package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.Hypervisor;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(90)
class SetUpTest {
    @Test
    void shouldRefuseAnUnfitHostOnlyBeforeItsFirstStart(@TempDir Path root) throws Exception {
        List<TestMachine> machines = TestMachine.several(root, 1);
        TestMachine.format(root, machines, TestMachine.TIMINGS, 4);
        TestMachine machine = machines.get(0);
        Hypervisor unfit = new ForwardingHypervisor(machine) {
            @Override
            public void setUp() {
                throw new LivesetException(LivesetException.Code.INVALID_CONFIG, "It has no hook.");
            }
        };

        try (Member refused = machine.builder().vms(unfit, 4096).start()) {
            String why = assertThrows(CompletionException.class, refused.joined()::join)
                    .getMessage();
            assertTrue(why.contains("It has no hook."), why);
            assertFalse(machine.armed);
        }
        try (Member first = machine.builder().start()) {
            first.joined().join().handOver().join();
        }
        try (Member upgraded = machine.builder().vms(unfit, 4096).start()) {
            upgraded.joined().join();
            assertEquals(List.of(), machine.history);
        }
    }
}
