package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.VmRecord.Protection;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A statefile that is set back to a snapshot while the host is off. */
class RestoredStatefileTest {
    private static boolean warns(RecoveryFixture fixture) {
        return fixture.news.stream().anyMatch(PoolNews.StatefileRestored.class::isInstance);
    }

    private static void becomeMaster(RecoveryFixture fixture, long liveset, int other) {
        fixture.view.writing = liveset;
        fixture.join(liveset);
        fixture.view.lockHolder = 0;
        fixture.pass(1000);
        fixture.promise(other, List.of(), List.of());
        fixture.pass(15_000);
    }

    @Test
    void shouldKeepAnAcknowledgedShutdownAndWarn() {
        RecoveryFixture before = MasterFixture.runningOnHostOne(2, Protection.RESTART);
        Manifest oldManifest = before.own;
        PoolTable oldTable = before.ownTable;
        done(before, new PoolCommand.ShutdownVm(ONE));

        RecoveryFixture fixture = before.rebooted();
        fixture.own = oldManifest;
        fixture.ownTable = oldTable;
        becomeMaster(fixture, 0b11, 1);
        assertFalse(record(fixture, ONE).desiredRunning());
        assertTrue(warns(fixture));
    }

    @Test
    void shouldStartFromWhatItRemembersWhenBothOfItsRegionsAreLost() {
        RecoveryFixture fixture =
                MasterFixture.runningOnHostOne(2, Protection.RESTART).rebooted();
        fixture.own = null;
        fixture.ownTable = null;
        becomeMaster(fixture, 0b11, 1);
        assertTrue(record(fixture, ONE).desiredRunning());
    }

    @Test
    void aRebootedHostWithoutRegionsOrMemoryStartsAndWarns() {
        RecoveryFixture fixture = new RecoveryFixture(1, 2, false, RecoveryRules.ALL, true);
        fixture.own = null;
        fixture.pass(5000);

        assertTrue(fixture.recovery.readyToJoin());
        assertTrue(warns(fixture));
    }

    @Test
    void shouldNotWarnOfAStatefileThatIsAsItWasLeft() {
        RecoveryFixture fixture =
                MasterFixture.runningOnHostOne(2, Protection.RESTART).rebooted();
        becomeMaster(fixture, 0b11, 1);
        assertFalse(warns(fixture));
    }

    @Test
    void shouldBeginWithAnEmptyTableAfterAFormat() {
        RecoveryFixture fixture =
                MasterFixture.runningOnHostOne(2, Protection.RESTART).rebooted();
        fixture.own = Manifest.initial(0);
        fixture.ownTable = null;
        fixture.peer(1, 6, 1, true, 0, List.of(), List.of());
        becomeMaster(fixture, 0b11, 1);
        assertEquals(List.of(), fixture.ownTable.vms());
    }

    @Test
    void shouldNotTakeAHostForFencedByAManifestOfTheSnapshot() {
        RecoveryFixture before = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Manifest armed = before.peers.get(1);
        before.peer(1, 5, armed.sequence() + 1, false, armed.promisedEpoch(), armed.claims(), List.of());
        MasterFixture.die(before, 1);

        RecoveryFixture fixture = before.rebooted();
        fixture.peers.put(1, armed);
        becomeMaster(fixture, 0b101, 2);
        assertEquals(1, assignment(fixture, ONE).host());
        assertTrue(warns(fixture));
        assertTrue(fixture.failures.get(0).contains("confirm that host1"), fixture.failures.get(0));
        assertEquals(0b010, fixture.own.rolledBack());

        done(fixture, new PoolCommand.ConfirmHostDead(1));
        assertTrue(assignment(fixture, ONE).host() != 1);
    }

    @Test
    void shouldBelieveAMemberThatHasKnownANewerManifest() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        long epoch = fixture.ownTable.epoch();
        fixture.peers.put(
                2,
                new Manifest(
                        2,
                        5,
                        50,
                        0,
                        2,
                        true,
                        2000,
                        epoch,
                        4096,
                        List.of(),
                        List.of(),
                        0,
                        true,
                        false,
                        List.of(),
                        0b10,
                        true,
                        false,
                        Manifest.Fitness.FIT));
        fixture.view.regionSequence[2] = 50;
        fixture.settle();
        MasterFixture.die(fixture, 1);
        fixture.pass(15_000);
        assertEquals(1, assignment(fixture, ONE).host());
    }
}
