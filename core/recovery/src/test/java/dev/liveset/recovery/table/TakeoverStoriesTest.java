package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.ordered;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.regions.OwnTable;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How the new holder of the master lock (host 0) takes over: its epoch, the newest table, and the promises of all. */
public class TakeoverStoriesTest {
    @Test
    void shouldTakeAnEpochAboveEverythingAnyRegionShows() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        Permit high = new Permit(Permit.epoch(9, 2), 1, 1, 5);
        fixture.peer(1, 5, 2, true, Permit.epoch(9, 2), List.of(new Claim(ONE, high, ClaimState.RUNNING)), List.of());
        fixture.peer(2, 5, 2, true, Permit.epoch(4, 2), List.of(), List.of());
        fixture.tables.put(1, PoolTable.EMPTY);
        fixture.tables.put(2, Stored.table(Permit.epoch(7, 2), 3, true, 1, List.of(), List.of()));
        fixture.view.lockHolder = 0;
        fixture.settle();
        assertEquals(Permit.epoch(10, 0), fixture.ownTable.epoch());
        assertTrue(fixture.ownTable.haEnabled(), "the newest table is copied");
        assertEquals(3 + OwnTable.TENURE_LEAP + 1, fixture.ownTable.sequence());
        assertEquals(Permit.epoch(10, 0), fixture.own.promisedEpoch());
    }

    @Test
    void shouldCopyTheTableWithTheHighestSequenceNotTheHighestEpoch() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        fixture.tables.put(1, Stored.table(Permit.epoch(7, 1), 20, true, 1, List.of(), List.of()));
        fixture.tables.put(2, Stored.table(Permit.epoch(7, 2), 11, false, 0, List.of(), List.of()));
        fixture.view.lockHolder = 0;
        fixture.settle();
        assertTrue(fixture.ownTable.haEnabled(), "a late copy of an older table must not win");
    }

    @Test
    void shouldKeepItsEditsWhenADeadMastersManyLateWritesLand() {
        RecoveryFixture fixture = MasterFixture.elected(2);
        fixture.tables.put(1, Stored.table(Permit.epoch(7, 1), 20, true, 1, List.of(), List.of()));
        fixture.pass(1000);
        fixture.promise(1, List.of(), List.of());
        fixture.pass(1000);
        assertEquals(CommandResult.OK, fixture.command(new PoolCommand.EnableHa(false)));
        fixture.tables.put(1, Stored.table(Permit.epoch(7, 1), 20 + 500, true, 1, List.of(), List.of()));
        fixture.view.lockHolder = -1;
        fixture.settle();
        fixture.view.lockHolder = 0;
        fixture.pass(1000);
        assertFalse(fixture.ownTable.haEnabled(), "the order was answered");
    }

    @Test
    void shouldGoOnWithItsOwnNewestTableThatLateWritesHide() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        PoolTable former = fixture.ownTable;
        assertEquals(CommandResult.OK, fixture.command(new PoolCommand.SetHostFailuresToTolerate(1)));
        fixture.ownTable = former;
        fixture.view.lockHolder = -1;
        fixture.settle();
        fixture.view.lockHolder = 0;
        fixture.pass(1000);
        assertEquals(1, fixture.ownTable.hostFailuresToTolerate(), "the order was answered");
    }

    @Test
    void shouldNotBePastOneThatActedBecauseItTriedOftenAndNeverDid() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        fixture.tables.put(1, Stored.table(Permit.epoch(7, 1), 20, true, 1, List.of(), List.of()));
        fixture.view.lockHolder = 0;
        fixture.writesFail = true;
        fixture.pass(10_000);
        fixture.writesFail = false;
        fixture.pass(1000);
        assertEquals(20 + OwnTable.TENURE_LEAP + 1, fixture.ownTable.sequence());
    }

    @Test
    void shouldNotActWhileAFormerMastersTableIsUnknownUnlessAPersonSaysItIsOff() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        fixture.peer(2, 5, 2, true, Permit.epoch(7, 2), List.of(), List.of());
        fixture.leave(2);
        fixture.view.lockHolder = 0;
        fixture.pass(12_000);
        assertEquals(PoolTable.EMPTY, fixture.ownTable);
        assertEquals(1, fixture.warnings.size());
        fixture.command(new PoolCommand.ConfirmHostDead(2));
        fixture.pass(500);
        fixture.promise(1, List.of(), List.of());
        fixture.pass(500);
        assertEquals(Permit.epoch(8, 0), fixture.ownTable.epoch());
        assertEquals(List.of(new ConfirmedDead(2, 5)), fixture.ownTable.confirmedDead());
    }

    @Test
    void shouldAssignNothingBeforeAllHavePromised() {
        assertFalse(isAssignedBeforeAllHavePromised());
    }

    static boolean isAssignedBeforeAllHavePromised() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        VmRecord wanted = ordered(ONE, 512, 1, 0).withDesired(true);
        fixture.tables.put(1, Stored.table(Permit.epoch(7, 1), 20, true, 1, List.of(), List.of(wanted)));
        fixture.view.lockHolder = 0;
        fixture.settle();
        fixture.promise(1, List.of(), List.of());
        fixture.pass(2000);
        Permit before = assignment(fixture, ONE);
        fixture.promise(2, List.of(), List.of());
        fixture.pass(1000);
        assertNotEquals(null, assignment(fixture, ONE));
        return before != null;
    }

    @Test
    void shouldTakeAHigherEpochWhenAMemberPromisedMore() {
        RecoveryFixture fixture = MasterFixture.elected(2);
        fixture.tables.put(1, PoolTable.EMPTY);
        fixture.peer(1, 5, 9, true, Permit.epoch(40, 1), List.of(), List.of());
        fixture.pass(1000);
        assertEquals(Permit.epoch(41, 0), fixture.ownTable.epoch());
    }
}
