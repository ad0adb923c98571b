package dev.liveset.daemon.vms;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReportingHypervisorTest {
    private static final VmId REMOVED = new VmId(0, 1);
    private static final VmId KEPT = new VmId(0, 2);
    private static final VmId NEXT = new VmId(0, 3);
    private static final Permit PERMIT = new Permit(Permit.epoch(1, 0), 1, 0, 1);

    @Test
    void shouldForgetTheNameOfAVmThatHasLeftThePool() throws Exception {
        List<String> lines = new ArrayList<>();
        Hypervisor hypervisor = new ReportingHypervisor(new Idle(), (vm, what) -> lines.add(vm + " " + what));
        hypervisor.start(vm(REMOVED, "old"), PERMIT);
        hypervisor.start(vm(KEPT, "db"), PERMIT);
        hypervisor.attach(() -> Optional.of(Set.of(KEPT, NEXT)));
        hypervisor.start(vm(NEXT, "web"), PERMIT);
        lines.clear();

        hypervisor.stop(REMOVED, PERMIT);
        hypervisor.stop(KEPT, PERMIT);

        assertEquals(List.of(REMOVED + " stopped", "db stopped"), lines);
    }

    private static VmRecord vm(VmId id, String name) {
        return VmRecord.agile(id, name, 64, VmRecord.Protection.RESTART);
    }

    private static final class Idle implements Hypervisor {
        @Override
        public Set<VmId> running() {
            return Set.of();
        }

        @Override
        public void start(VmRecord vm, Permit permit) {}

        @Override
        public void stop(VmId vm, Permit permit) {}
    }
}
