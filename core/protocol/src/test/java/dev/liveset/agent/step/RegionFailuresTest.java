package dev.liveset.agent.step;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.TimingPresets;
import dev.liveset.agent.step.RegionFailures.Decision;
import dev.liveset.quorum.membership.NetworkSigns;
import dev.liveset.recovery.table.RecoveryView;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.Arrays;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

/** Host 1 of four cannot write its manifest, and host 0 is the master. */
class RegionFailuresTest {
    private static final long SECOND = 1_000_000_000L;

    private final RecoveryView sickView = view(1);
    private final RegionFailures sick = new RegionFailures(TimingPresets.balanced(), sickView);
    private final RegionFailures master = new RegionFailures(TimingPresets.balanced(), view(0));
    private final StatefileSnapshot disk = new StatefileSnapshot(4);

    @Test
    void shouldFenceAHostThatTheMasterIsWaitingFor() {
        assertTrue(isFenced(() -> master.sign(0b0010), true));
    }

    @Test
    void shouldNotFenceWhileTheMasterCannotWriteEither() {
        assertFalse(isFenced(() -> master.sign(0b0010), false));
    }

    @Test
    void shouldNotFenceWhileTheMasterWaitsForAnotherHost() {
        disk.section[2].networkSigns = NetworkSigns.MANIFEST_FAILS;
        assertFalse(isFenced(() -> master.sign(0b0100), true));
    }

    @Test
    void shouldNotFenceIfMostMembersFail() {
        disk.section[2].networkSigns = NetworkSigns.MANIFEST_FAILS;
        disk.section[3].networkSigns = NetworkSigns.MANIFEST_FAILS;
        assertFalse(isFenced(() -> master.sign(0b1110), true));
    }

    @Test
    void shouldAssumeThatAMasterOfAnOlderReleaseIsWaiting() {
        assertTrue(isFenced(() -> 0, true));
    }

    private boolean isFenced(IntSupplier mastersSigns, boolean masterCanWrite) {
        Arrays.fill(disk.status, SectionStatus.VALID);
        for (long now = 0; now < 120 * SECOND; now += SECOND) {
            disk.section[1].networkSigns = sick.sign(HostSet.EMPTY);
            master.onRead(disk);
            disk.section[0].networkSigns = mastersSigns.getAsInt();
            sickView.regionSequence[0] += master.mustWrite(now) && masterCanWrite ? 1 : 0;
            sick.onRead(disk);
            if (sick.onWritten(now, RegionKind.MANIFEST, false) == Decision.FENCE) {
                return true;
            }
        }
        return false;
    }

    private static RecoveryView view(int self) {
        RecoveryView view = new RecoveryView();
        view.self = self;
        view.hostCount = 4;
        view.liveset = 0b1111;
        view.lockHolder = 0;
        view.online = true;
        return view;
    }
}
