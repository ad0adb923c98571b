package dev.liveset.io.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.DomainState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BrokenMigrationTest {
    private static final VmId VM = VmId.parse("11111111-0000-4000-8000-000000000001");
    private static final DomainState RUNNING = new DomainState(1, 1);
    private static final DomainState PAUSED_BY_USER = new DomainState(3, 1);
    private static final DomainState MIGRATING = new DomainState(3, 2);

    private String status = "<domstatus><job type='none' async='migration out'/></domstatus>";

    @Test
    void shouldGiveUpOnlyASourceThatStaysPausedWithoutAJob() throws Exception {
        assertTrue(DomainMove.isStranded(() -> MIGRATING, () -> false));

        assertFalse(DomainMove.isStranded(() -> MIGRATING, () -> true));
        assertFalse(DomainMove.isStranded(List.of(MIGRATING, RUNNING).iterator()::next, () -> false));
        assertFalse(DomainMove.isStranded(() -> PAUSED_BY_USER, () -> false));
        assertFalse(DomainMove.isStranded(() -> null, () -> false));
    }

    @Test
    void shouldReportAPauseOnlyWhenItHasOutlastedItsJob() {
        StrandedSources sources = new StrandedSources(vm -> Optional.of(status));
        Map<VmId, DomainState> paused = Map.of(VM, MIGRATING);
        long patience = StrandedSources.PATIENCE_NANOS;
        assertEquals(List.of(), sources.among(paused, 0));
        assertEquals(List.of(), sources.among(paused, patience));

        status = "<domstatus/>";
        assertEquals(List.of(), sources.among(paused, 2 * patience));
        assertEquals(List.of(VM), sources.among(paused, 3 * patience));
        assertEquals(List.of(), sources.among(Map.of(VM, RUNNING), 4 * patience));
    }
}
