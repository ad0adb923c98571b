package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rules E1 and E2 on the master's side: a new epoch, the newest table, and nothing done before all have promised. */
class EpochStoriesTest {
    private static final VmRecord VM = MasterFixture.vm(ONE, 64, VmRecord.Protection.RESTART);

    private static PoolTable table(long epoch, long sequence, VmRecord... vms) {
        return Stored.table(epoch, sequence, true, 1, List.of(), List.of(vms));
    }

    private static RecoveryFixture elected(RecoveryFixture fixture) {
        fixture.view.lockHolder = 0;
        fixture.pass(1000);
        return fixture;
    }

    @Test
    void shouldStandAboveEveryPromiseEveryClaimAndEveryTable() {
        RecoveryFixture promise = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        promise.peer(1, 5, 2, true, Permit.epoch(9, 1), List.of(), List.of());
        promise.tables.put(1, PoolTable.EMPTY);
        assertEquals(Permit.epoch(10, 0), elected(promise).ownTable.epoch());
        RecoveryFixture claim = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        Permit permit = new Permit(Permit.epoch(8, 1), 1, 1, 5);
        claim.peer(1, 5, 2, true, 0, List.of(new Claim(ONE, permit, ClaimState.RUNNING)), List.of());
        assertEquals(Permit.epoch(9, 0), elected(claim).ownTable.epoch());
        RecoveryFixture table = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        table.tables.put(1, table(Permit.epoch(7, 1), 3));
        assertEquals(Permit.epoch(8, 0), elected(table).ownTable.epoch());
    }

    @Test
    void shouldTakeTheTableOfTheLaterEpochWhenSequencesAreEqual() {
        for (int later = 1; later <= 2; later++) {
            RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
            fixture.tables.put(later, table(Permit.epoch(7, later), 20, VM));
            fixture.tables.put(3 - later, table(Permit.epoch(6, 3 - later), 20));
            assertEquals(1, elected(fixture).ownTable.vms().size());
        }
    }

    @Test
    void shouldTakeTheCopyOfATableThatHasKeptItsAssignments() {
        long epoch = Permit.epoch(7, 2);
        VmRecord wanted = VM.withDesired(true);
        Permit permit = new Permit(epoch, 1, 2, 5);
        for (int fuller = 1; fuller <= 2; fuller++) {
            RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
            fixture.tables.put(fuller, table(epoch, 20, wanted.withAssignment(permit)));
            fixture.tables.put(3 - fuller, table(epoch, 20, wanted));
            assertEquals(permit, elected(fixture).ownTable.find(ONE).assignment());
        }
    }

    @Test
    void shouldMissNoTableOfAHostThatLostItsManifest() {
        PoolTable older = table(Permit.epoch(6, 0), 20, VM.withDesired(true));
        PoolTable newest = table(Permit.epoch(7, 1), 900, VM);
        RecoveryFixture itself = new RecoveryFixture(1, 2, false, RecoveryRules.ALL, true);
        itself.readsOneByOne = true;
        itself.own = null;
        itself.ownTable = newest;
        itself.settle();
        assertTrue(itself.recovery.readyToJoin());
        itself.tables.put(0, older);
        itself.peer(0, 5, 2, true, Permit.epoch(6, 0), List.of(), List.of());
        itself.view.incarnation[1] = RecoveryFixture.INCARNATION;
        itself.view.online = true;
        itself.view.liveset = 0b11;
        itself.view.watchdogTimeoutMillis = 2000;
        itself.view.lockHolder = 1;
        itself.pass(1000);
        assertFalse(itself.ownTable.find(ONE).desiredRunning(), "it was shut down");

        RecoveryFixture another = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        another.readsOneByOne = true;
        another.ownTable = older;
        another.tables.put(1, newest);
        another.peer(1, 6, 1, false, itself.own.promisedEpoch(), List.of(), List.of());
        elected(another);
        assertFalse(another.ownTable.find(ONE).desiredRunning(), "it was shut down");
    }

    @Test
    void shouldNotUseAnEpochTwiceWhoseWriteNeverCompleted() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        fixture.tables.put(1, PoolTable.EMPTY);
        fixture.writesFail = true;
        elected(fixture);
        fixture.view.lockHolder = 1;
        fixture.pass(1000);
        fixture.writesFail = false;
        elected(fixture);
        assertEquals(Permit.epoch(2, 0), fixture.ownTable.epoch(), "its first epoch may stand on the disk after all");
    }

    @Test
    void shouldLetATableWinOverOneThatAPersonGaveUp() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        fixture.peer(2, 5, 2, true, Permit.epoch(7, 2), List.of(), List.of());
        fixture.tables.put(2, table(Permit.epoch(7, 2), 900, VM));
        fixture.tables.put(1, table(Permit.epoch(6, 1), 20));
        fixture.unreadable.add(2);
        fixture.leave(2);
        fixture.view.lockHolder = 0;
        fixture.settle();
        fixture.leap(9_999);
        assertEquals(List.of(), fixture.warnings);
        fixture.leap(1);
        assertEquals(1, fixture.warnings.size());
        assertTrue(fixture.warnings.get(0).contains("host2"), fixture.warnings.get(0));
        fixture.pass(5000);
        assertEquals(1, fixture.warnings.size(), "told once");
        fixture.command(new PoolCommand.ConfirmHostDead(2, 4));
        fixture.pass(500);
        assertTrue(fixture.ownTable.sequence() < 900, "somebody said it before the host started again");
        fixture.command(new PoolCommand.ConfirmHostDead(64 + 2));
        fixture.pass(500);
        assertTrue(fixture.ownTable.sequence() < 900, "that is no host");
        fixture.command(new PoolCommand.ConfirmHostDead(2));
        fixture.pass(500);
        assertTrue(fixture.ownTable.sequence() > 900, "the other's table may show up again and must not be the newest");
    }

    @Test
    void shouldSayWhoHasNotPromisedAfterTenSecondsAndOnlyOnce() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        fixture.view.lockHolder = 0;
        fixture.settle();
        fixture.promise(1, List.of(), List.of());
        fixture.pass(9_900);
        assertEquals(List.of(), fixture.warnings);
        fixture.leap(100);
        assertEquals(1, fixture.warnings.size());
        assertTrue(fixture.warnings.get(0).contains("host2 has not promised"), fixture.warnings.get(0));
        fixture.pass(20_000);
        assertEquals(1, fixture.warnings.size());
        fixture.promise(2, List.of(), List.of());
        fixture.view.incarnation[2] = 6;
        fixture.pass(12_000);
        assertEquals(2, fixture.warnings.size(), "another boot is another trouble");
    }

    @Test
    void shouldWriteNothingMoreOfATableOnceTheLockIsLost() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.tableWritesHang = true;
        fixture.command(new PoolCommand.DefineVm(VM));
        fixture.command(new PoolCommand.EnableHa(false));
        fixture.view.lockHolder = 1;
        fixture.settle();
        fixture.tableWritesHang = false;
        fixture.pass(2000);
        assertEquals(1, fixture.ownTable.vms().size(), "that write was under way");
        assertTrue(fixture.ownTable.haEnabled(), "this one was not");
    }

    @Test
    void shouldWriteATableAgainThatFailedAFifthOfASecondAgo() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.writesFail = true;
        assertNull(fixture.command(new PoolCommand.EnableHa(false)));
        fixture.writesFail = false;
        fixture.leap(199);
        assertTrue(fixture.ownTable.haEnabled());
        fixture.leap(1);
        assertFalse(fixture.ownTable.haEnabled());
        assertEquals(CommandResult.OK, fixture.answers.get(2L));
    }

    @Test
    void shouldNotKnowWhatBecameOfACommandWhenItsEpochIsOvertaken() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.tableWritesHang = true;
        assertNull(fixture.command(new PoolCommand.EnableHa(false)));
        fixture.peer(1, 5, 9, true, Permit.epoch(40, 1), List.of(), List.of());
        fixture.settle();
        assertEquals(CommandResult.Status.UNKNOWN, fixture.answers.get(2L).status());
    }

    @Test
    void shouldRepairItsTableWhenTheDiskHoldsAnother() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        PoolTable former = fixture.ownTable;
        fixture.command(new PoolCommand.DefineVm(VM));
        PoolTable newest = fixture.ownTable;
        fixture.ownTable = former;
        fixture.pass(6000);
        assertEquals(newest, fixture.ownTable);
        assertEquals(1, fixture.warnings.size());
        assertTrue(fixture.warnings.get(0).startsWith("The pool table of this host"), fixture.warnings.get(0));
        fixture.pass(12_000);
        assertEquals(1, fixture.warnings.size());
    }

    @Test
    void shouldLeaveATableThatWasGivenUpAndYetCameToBeOnTheDisk() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        PoolTable durable = fixture.ownTable;
        fixture.writesFail = true;
        fixture.command(new PoolCommand.DefineVm(VM));
        fixture.view.lockHolder = 1;
        fixture.settle();
        fixture.writesFail = false;
        fixture.ownTable = Stored.table(durable.epoch(), durable.sequence() + 1, true, 0, List.of(), List.of());
        fixture.pass(6000);
        assertEquals(durable.sequence() + 1, fixture.ownTable.sequence());
        assertEquals(List.of(), fixture.warnings);
        fixture.ownTable = durable;
        fixture.pass(6000);
        assertEquals(durable.sequence() + 1, fixture.ownTable.sequence(), "from now on it is what is repaired");
    }

    @Test
    void shouldWriteItsRegionsAgainWhereOneOfTheirTwoSlotsIsDamaged() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        PoolTable table = fixture.ownTable;
        long manifests = fixture.own.sequence();
        int writes = fixture.tablesWritten;
        fixture.slots = RegionStatus.VALID_IN_ONE_SLOT;
        fixture.pass(6000);
        fixture.slots = RegionStatus.VALID;
        fixture.settle();
        assertEquals(table, fixture.ownTable, "its content stays");
        assertEquals(writes + 1, fixture.tablesWritten);
        assertTrue(fixture.own.sequence() > manifests);
        assertEquals(1, fixture.warnings.size(), fixture.warnings.toString());
        assertTrue(
                fixture.warnings.get(0).startsWith("One of the two copies of this host's VM list and pool table"),
                fixture.warnings.get(0));
        fixture.pass(12_000);
        assertEquals(1, fixture.warnings.size());
        assertEquals(writes + 1, fixture.tablesWritten);
    }

    @Test
    void shouldKeepTheTableReadableThatAFormerLifeWrote() {
        PoolTable table = Stored.table(Permit.epoch(7, 0), 20, true, 1, List.of(), List.of());
        RecoveryFixture fixture = new RecoveryFixture(0, 2, false, RecoveryRules.ALL);
        fixture.own = Stored.manifest(0, 9, 7, 0, 1, true, 2000, Permit.epoch(7, 0), 4096, List.of(), List.of());
        fixture.ownTable = table;
        fixture.settle();
        fixture.view.online = true;
        fixture.view.liveset = 0b11;
        fixture.ownTable = null; // both slots have rotted
        fixture.pass(650_000);
        assertEquals(table, fixture.ownTable, "without it no host can become master that may act");
        fixture.slots = RegionStatus.VALID_IN_ONE_SLOT;
        fixture.pass(6000);
        fixture.slots = RegionStatus.VALID;
        assertEquals(2, fixture.tablesWritten);
        assertEquals(2, fixture.warnings.size(), fixture.warnings.toString());
    }

    @Test
    void shouldWriteAnEmptyTableForALostOneThatAnotherMasterOutlived() {
        RecoveryFixture fixture = bootWithoutATable(Permit.epoch(8, 1));
        assertEquals(PoolTable.EMPTY, fixture.ownTable, "host 1 had copied it, or a person gave it up");
    }

    @Test
    void shouldWriteNoTableForALostOneThatMayBeTheNewestBeforeAnotherMasterIsSeen() {
        RecoveryFixture fixture = bootWithoutATable(Permit.epoch(7, 0));
        fixture.view.online = true;
        fixture.view.liveset = 0b11;
        fixture.follow(1, Stored.table(Permit.epoch(6, 1), 30, true, 1, List.of(), List.of()));
        assertNull(fixture.ownTable);
        fixture.follow(1, Stored.table(Permit.epoch(8, 1), 40, true, 1, List.of(), List.of()));
        assertEquals(PoolTable.EMPTY, fixture.ownTable);
        assertEquals(Permit.epoch(8, 1), fixture.own.promisedEpoch());
    }

    @Test
    void shouldNotTouchATableThatIsThereWhenAnotherMasterIsSeen() {
        RecoveryFixture fixture = new RecoveryFixture(0, 2, false, RecoveryRules.ALL);
        fixture.own = Stored.manifest(0, 9, 7, 0, 1, true, 2000, Permit.epoch(7, 0), 4096, List.of(), List.of());
        fixture.ownTable = Stored.table(Permit.epoch(7, 0), 20, true, 1, List.of(), List.of());
        fixture.settle();
        fixture.view.online = true;
        fixture.view.liveset = 0b11;
        fixture.follow(1, Stored.table(Permit.epoch(8, 1), 40, true, 1, List.of(), List.of()));
        assertEquals(0, fixture.tablesWritten);
    }

    private static RecoveryFixture bootWithoutATable(long promised) {
        RecoveryFixture fixture = new RecoveryFixture(0, 2, false, RecoveryRules.ALL);
        fixture.own = Stored.manifest(0, 9, 7, 0, 1, true, 2000, promised, 4096, List.of(), List.of());
        fixture.settle();
        return fixture;
    }

    @Test
    void shouldNotRepairWhatItCannotRead() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        PoolTable table = fixture.ownTable;
        Manifest manifest = fixture.own;
        fixture.unreadable.add(0);
        fixture.pass(12_000);
        assertEquals(List.of(), fixture.warnings);
        assertEquals(table, fixture.ownTable);
        assertEquals(manifest.sequence(), fixture.own.sequence());
    }

    @Test
    void shouldLookAtItsOwnRegionsEveryFiveSeconds() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.pass(10_000);
        long before = ownLooks(fixture);
        fixture.pass(20_000);
        assertEquals(before + 4, ownLooks(fixture));
    }

    private static long ownLooks(RecoveryFixture fixture) {
        return fixture.readsAsked.stream()
                .filter(read -> read.equals(new RecoveryFixture.Read(0, RegionKind.MANIFEST)))
                .count();
    }

    @Test
    void shouldReadAManifestAgainThatCouldNotBeReadFiveTimesASecondAndNoMore() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.unreadable.add(1);
        fixture.peer(1, 5, 9, true, fixture.ownTable.epoch(), List.of(), List.of());
        fixture.settle();
        int asked = fixture.readsAsked.size();
        fixture.leap(199);
        assertEquals(asked, fixture.readsAsked.size());
        fixture.leap(1);
        assertEquals(asked + 1, fixture.readsAsked.size());
    }

    @Test
    void shouldNotTakeWhatItReadBeforeAHostLeftForItsLastWord() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        MasterFixture.die(fixture, 1);
        fixture.view.silentHosts = 0;
        fixture.view.liveset = 0b111;
        fixture.settle();
        MasterFixture.run(fixture, MasterFixture.allowedOn(VM, 0b110), 1);
        Permit former = MasterFixture.assignment(fixture, ONE);
        fixture.unreadable.add(1);
        MasterFixture.die(fixture, 1);
        fixture.pass(2000);
        assertEquals(former, MasterFixture.assignment(fixture, ONE));
        fixture.unreadable.clear();
        fixture.pass(500);
        assertEquals(2, MasterFixture.assignment(fixture, ONE).host());
    }

    @Test
    void shouldKeepAPersonsWordOfOneHostWhenAnotherComesBack() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        fixture.leave(1);
        fixture.leave(2);
        fixture.command(new PoolCommand.ConfirmHostDead(1));
        fixture.command(new PoolCommand.ConfirmHostDead(2));
        fixture.peer(1, 6, 1, true, 0, List.of(), List.of());
        fixture.pass(500);
        assertEquals(List.of(new ConfirmedDead(2, 5)), fixture.ownTable.confirmedDead());
        fixture.view.lockHolder = -1;
        fixture.settle();
        elected(fixture);
        assertEquals(Permit.epoch(2, 0), fixture.ownTable.epoch());
        assertEquals(List.of(new ConfirmedDead(2, 5)), fixture.ownTable.confirmedDead());
    }

    @Test
    void shouldNotTakeTheLastWordOfAFormerLeaveForThisOne() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        MasterFixture.run(fixture, MasterFixture.allowedOn(VM, 0b110), 1);
        Permit former = MasterFixture.assignment(fixture, ONE);
        fixture.view.liveset = 0b101;
        fixture.view.leftNanos[1] = fixture.view.nowNanos;
        fixture.leap(200);
        fixture.view.liveset = 0b111;
        fixture.pass(1_000);
        fixture.unreadable.add(1);
        MasterFixture.die(fixture, 1);
        fixture.pass(2_000);
        assertEquals(former, MasterFixture.assignment(fixture, ONE), "what it wrote meanwhile is unknown");
        fixture.unreadable.clear();
        fixture.pass(500);
        assertEquals(2, MasterFixture.assignment(fixture, ONE).host());
    }
}
