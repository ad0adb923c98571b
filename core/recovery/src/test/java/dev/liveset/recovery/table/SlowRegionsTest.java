package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.VmRecord.Protection;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Reads and writes of manifests and pool tables that are slow, fail, or overlap. */
class SlowRegionsTest {
    private static final List<RecoveryFixture.Read> OWN_REGIONS =
            List.of(new RecoveryFixture.Read(0, RegionKind.MANIFEST), new RecoveryFixture.Read(0, RegionKind.MASTER));

    /** A master whose periodic check of its own regions is waiting for the disk. */
    private static RecoveryFixture checkingItsRegions() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.readsAsked.clear();
        fixture.readsHang = true;
        fixture.pass(20_000);
        assertEquals(OWN_REGIONS, fixture.readsAsked, "one check at a time");
        return fixture;
    }

    @Test
    void shouldNotRepeatAPendingReadAtStart() {
        RecoveryFixture fixture = new RecoveryFixture(0, 2, false, RecoveryRules.ALL);
        fixture.unreadable.add(0);
        fixture.settle();
        fixture.unreadable.clear();
        fixture.readsAsked.clear();
        fixture.readsHang = true;
        fixture.pass(5000);
        assertEquals(OWN_REGIONS, fixture.readsAsked);
        assertFalse(fixture.recovery.readyToJoin());
        fixture.readsHang = false;
        fixture.readsOneByOne = true;
        fixture.pass(2000);
        assertTrue(fixture.recovery.readyToJoin());
        assertTrue(fixture.recovery.durablyDisarmed(), "it has never been armed");
    }

    @Test
    void shouldNotJoinBeforeItsFirstPoolTableIsDurable() {
        RecoveryFixture fixture = new RecoveryFixture(0, 2, false, RecoveryRules.ALL);
        fixture.tableWritesHang = true;
        fixture.pass(2000);
        assertFalse(fixture.recovery.readyToJoin());
        fixture.tableWritesHang = false;
        fixture.writesFail = true;
        fixture.pass(1000);
        assertFalse(fixture.recovery.readyToJoin());
        fixture.writesFail = false;
        fixture.pass(1000);
        assertTrue(fixture.recovery.readyToJoin());
        assertEquals(PoolTable.EMPTY, fixture.ownTable);
    }

    @Test
    void shouldNotMistakeItsOwnNewerWritesForDamage() {
        RecoveryFixture fixture = checkingItsRegions();
        MasterFixture.done(fixture, new PoolCommand.DefineVm(MasterFixture.vm(ONE, 512, Protection.RESTART)));
        int written = fixture.tablesWritten;
        fixture.readsHang = false;
        fixture.readsOneByOne = true;
        fixture.settle();
        assertEquals(List.of(), fixture.warnings);
        assertEquals(written, fixture.tablesWritten);
    }

    @Test
    void shouldIgnoreACheckThatOverlapsAWrite() {
        RecoveryFixture fixture = checkingItsRegions();
        fixture.manifestWritesHang = true;
        fixture.tableWritesHang = true;
        fixture.command(new PoolCommand.DefineVm(MasterFixture.vm(ONE, 512, Protection.RESTART)));
        fixture.running = Set.of(MasterFixture.TWO);
        fixture.pass(2000);
        fixture.slots = RegionStatus.VALID_IN_ONE_SLOT; // as a half-finished write leaves them
        fixture.readsHang = false;
        fixture.settle();
        assertEquals(List.of(), fixture.warnings);
    }

    @Test
    void shouldNotCheckItsPoolTableWhileWritingIt() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.tableWritesHang = true;
        fixture.command(new PoolCommand.DefineVm(MasterFixture.vm(ONE, 512, Protection.RESTART)));
        fixture.readsAsked.clear();
        fixture.pass(6000);
        assertEquals(List.of(new RecoveryFixture.Read(0, RegionKind.MANIFEST)), fixture.readsAsked);
    }

    @Test
    void shouldRetryTheFirstTableOfItsEpochWithTheSameSequenceNumber() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        fixture.writesFail = true;
        fixture.view.lockHolder = 0;
        fixture.pass(1000);
        fixture.writesFail = false;
        fixture.pass(1000);
        assertEquals(MasterFixture.elected(2).ownTable, fixture.ownTable);
    }

    @Test
    void shouldNotRetryAFailedTableWriteAfterGoingOffline() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.tableWritesHang = true;
        fixture.command(new PoolCommand.DefineVm(MasterFixture.vm(ONE, 512, Protection.RESTART)));
        fixture.view.online = false;
        fixture.settle();
        fixture.tableWritesHang = false;
        fixture.writesFail = true;
        fixture.settle();
        fixture.writesFail = false;
        fixture.pass(1000);
        assertNull(fixture.ownTable.find(ONE));
    }

    /** The host wrote "not armed", but no section names that manifest. A late write then restores "armed". */
    @Test
    void shouldNotBelieveAManifestOlderThanOneItHasRead() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Manifest last = fixture.peers.get(1);
        long named = last.sequence() + 1;
        fixture.peer(1, 5, named + 1, false, last.promisedEpoch(), last.claims(), List.of());
        fixture.view.regionSequence[1] = named;
        fixture.settle();
        fixture.peer(1, 5, named, true, last.promisedEpoch(), last.claims(), List.of());
        MasterFixture.die(fixture, 1);
        fixture.pass(5000);
        assertEquals(1, assignment(fixture, ONE).host());
    }

    @Test
    void shouldNotExcuseAnUnreadableHostThatIsInTheLiveset() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        fixture.unreadable.add(1);
        fixture.view.lockHolder = 0;
        fixture.settle();
        fixture.command(new PoolCommand.EnableHa(true));
        fixture.command(new PoolCommand.ConfirmHostDead(1));
        fixture.pass(20_000);
        assertEquals(PoolTable.EMPTY, fixture.ownTable);
    }
}
