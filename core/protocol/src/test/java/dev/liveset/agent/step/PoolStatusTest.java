package dev.liveset.agent.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.agent.step.ReplacementRule.Occasion;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import java.util.List;
import org.junit.jupiter.api.Test;

class PoolStatusTest {
    private static final VmId VM = new VmId(0, 1);

    @Test
    void shouldAllowARestartWhileVmsAreRunning() {
        assertEquals(null, ReplacementRule.refusal(Occasion.PLANNED, null, status(true, true, ClaimState.RUNNING)));
    }

    @Test
    void shouldRefuseARestartWhileTheHostIsJoining() {
        assertRefused("still joining", status(false, true, ClaimState.RUNNING));
    }

    @Test
    void shouldRefuseARestartDuringAStorageOutage() {
        assertRefused("statefile is unavailable", status(true, false, ClaimState.RUNNING));
    }

    @Test
    void shouldRefuseARestartWhileAVmIsArriving() {
        assertRefused("VM " + VM + " is starting, stopping or migrating", status(true, true, ClaimState.INCOMING));
    }

    private static void assertRefused(String reason, PoolStatus status) {
        String refusal = ReplacementRule.refusal(Occasion.PLANNED, null, status);
        assertTrue(refusal.contains(reason), refusal);
    }

    private static PoolStatus status(boolean online, boolean hasStatefile, ClaimState state) {
        List<Claim> claims = List.of(new Claim(VM, new Permit(64, 1, 0, 1), state));
        return PoolStatusBuilder.ofLiveset(1)
                .statefileAccess(hasStatefile)
                .claims(claims)
                .online(online)
                .build();
    }
}
