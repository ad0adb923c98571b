package dev.liveset.runtime.disk;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The counter-examples of {@code disks.pml}, as host 0 of three reads them. */
class DiskAgreementTest {
    private static final int NOT_AGREED = 1;
    private static final int HAS_AGREED = 2;

    private final DiskAgreement agreement = new DiskAgreement(3, 0, 1, false);
    private final StatefileSnapshot disk = new StatefileSnapshot(3);
    private final int[] marks = {0, 100, 200};
    private final int[] echoes = {NOT_AGREED, NOT_AGREED, NOT_AGREED};

    @BeforeEach
    void beginTrial() {
        for (int host = 0; host < marks.length; host++) {
            disk.status[host] = SectionStatus.VALID;
            disk.section[host].trailer = true;
        }
        reopen();
    }

    @Test
    void shouldNeedTheEchoOfEveryMember() {
        assertFalse(usesDiskAfterEchoesOf());
        assertFalse(usesDiskAfterEchoesOf(1));
        assertTrue(usesDiskAfterEchoesOf(2));
    }

    @Test
    void shouldNotCombineEchoesOfDifferentSums() {
        assertFalse(usesDiskAfterEchoesOf(1));
        // Host 1 leaves for another disk, where host 2 echoes it. Host 2 then comes here.
        marks[2] = 300;

        assertFalse(usesDiskAfterEchoesOf(2));
        assertTrue(usesDiskAfterEchoesOf(1));
    }

    @Test
    void shouldNotTakeEchoesOfAnEarlierMark() {
        assertTrue(usesDiskAfterEchoesOf(1, 2));
        reopen();

        assertFalse(usesDiskAfterEchoesOf());
    }

    @Test
    void shouldFollowASingleHostOnlyIfItIsAMemberThatUsesTheDisk() {
        echoes[1] = Arrays.stream(marks).sum() | HAS_AGREED;
        assertFalse(usesDiskAfterEchoesOf());

        disk.section[1].currentLiveset = 0b111;
        assertTrue(usesDiskAfterEchoesOf());
    }

    @Test
    void shouldSayInEveryMarkWhetherTheHostWritesToBothDisks() {
        DiskAgreement mirroring = new DiskAgreement(3, 0, 1, true);
        for (int handle = 0; handle < 20; handle++) {
            assertTrue(DiskAgreement.isOnBothDisks(mirroring.mark()));
            assertFalse(DiskAgreement.isOnBothDisks(agreement.mark()));
            mirroring.onOpened(handle, DiskAgreement.State.ON_TRIAL);
            agreement.onOpened(handle, DiskAgreement.State.ON_TRIAL);
        }
    }

    private void reopen() {
        agreement.onOpened(1, DiskAgreement.State.ON_TRIAL);
        marks[0] = agreement.mark();
    }

    private boolean usesDiskAfterEchoesOf(int... peers) {
        for (int peer : peers) {
            echoes[peer] = Arrays.stream(marks).sum() | NOT_AGREED;
        }
        agreement.onRead(disk, host -> marks[host], host -> echoes[host], 0b111);
        return agreement.state() == DiskAgreement.State.AGREED;
    }
}
