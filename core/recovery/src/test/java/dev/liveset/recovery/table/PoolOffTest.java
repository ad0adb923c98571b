package dev.liveset.recovery.table;

import static dev.liveset.recovery.VmRecord.Protection.RESTART;
import static dev.liveset.recovery.VmRecord.Protection.UNPROTECTED;
import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.THREE;
import static dev.liveset.recovery.table.MasterFixture.TWO;
import static dev.liveset.recovery.table.MasterFixture.acting;
import static dev.liveset.recovery.table.MasterFixture.answers;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.claims;
import static dev.liveset.recovery.table.MasterFixture.die;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.ordered;
import static dev.liveset.recovery.table.MasterFixture.record;
import static dev.liveset.recovery.table.MasterFixture.run;
import static dev.liveset.recovery.table.MasterFixture.runningOnHostOne;
import static dev.liveset.recovery.table.MasterFixture.vm;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Hold;
import java.util.List;
import org.junit.jupiter.api.Test;

/** <i>pool off</i> and <i>pool on</i>, as the master carries them out. */
class PoolOffTest {
    @Test
    void shouldStopTheLastOrderFirstAndStartItLastOnItsFormerHost() {
        RecoveryFixture fixture = acting(3);
        run(fixture, ordered(ONE, 512, 1, 0), 2);
        run(fixture, ordered(TWO, 512, -1, 0), 2);
        done(fixture, PoolCommand.poolOff());
        assertTrue(record(fixture, ONE).isToRunNow());
        assertFalse(record(fixture, TWO).isToRunNow());
        answers(fixture, TWO, Answer.Kind.STOPPED);
        assertFalse(record(fixture, ONE).isToRunNow());
        answers(fixture, ONE, Answer.Kind.STOPPED);
        Permit first = assignment(fixture, ONE);
        Permit second = assignment(fixture, TWO);
        fixture.pass(30_000);
        assertEquals(first, assignment(fixture, ONE));

        done(fixture, PoolCommand.poolOn());
        assertNotEquals(first, assignment(fixture, ONE));
        assertEquals(second, assignment(fixture, TWO));
        claims(fixture, ONE, ClaimState.RUNNING);
        assertNotEquals(second, assignment(fixture, TWO));
        assertEquals(
                List.of(2, 2),
                List.of(
                        assignment(fixture, ONE).host(),
                        assignment(fixture, TWO).host()));
    }

    @Test
    void shouldBringBackWhatRanAndNothingElse() {
        RecoveryFixture fixture = runningOnHostOne(2, UNPROTECTED);
        run(fixture, vm(TWO, 512, UNPROTECTED), 1);
        run(fixture, vm(THREE, 512, RESTART), 1);
        answers(fixture, TWO, Answer.Kind.STOPPED);
        done(fixture, PoolCommand.poolOff());
        answers(fixture, ONE, Answer.Kind.STOPPED);
        answers(fixture, THREE, Answer.Kind.STOPPED);
        done(fixture, new PoolCommand.ShutdownVm(THREE));
        die(fixture, 1);
        done(fixture, PoolCommand.poolOn());
        assertEquals(List.of(ONE), started(fixture));
    }

    @Test
    void shouldStartOneVmWhileThePoolIsOffEvenBeforeItsStopHasEnded() {
        RecoveryFixture fixture = runningOnHostOne(2, UNPROTECTED);
        Permit before = assignment(fixture, ONE);
        done(fixture, PoolCommand.poolOff());
        done(fixture, new PoolCommand.StartVm(ONE, -1));
        assertEquals(before, assignment(fixture, ONE));
        answers(fixture, ONE, Answer.Kind.STOPPED);
        assertNotEquals(before, assignment(fixture, ONE));
        assertTrue(record(fixture, ONE).isToRunNow());
    }

    @Test
    void shouldWaitForAHostThatIsOnlyLateWithAHold() {
        RecoveryFixture fixture = runningOnHostOne(2, RESTART);
        done(fixture, PoolCommand.poolOff());

        fixture.pass(21_000);

        assertTrue(record(fixture, ONE).desiredRunning());
        assertEquals(Hold.OFF, record(fixture, ONE).hold());
    }

    @Test
    void shouldEndWhenThePoolBootsAgainWithoutTheHostThatRanTheVm() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        fixture.tables.put(2, off(new Permit(Permit.epoch(1, 2), 1, 2, 5)));
        die(fixture, 2);
        takeOver(fixture);
        assertFalse(fixture.ownTable.intent().poolOff());
        assertEquals(Hold.NONE, record(fixture, ONE).hold());
        assertNotEquals(2, assignment(fixture, ONE).host());
    }

    @Test
    void shouldLastWhenOnlyTheMasterChanges() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        fixture.follow(2, off(new Permit(Permit.epoch(1, 2), 1, 2, 5)));
        die(fixture, 2);
        takeOver(fixture);
        assertEquals(Hold.OFF, record(fixture, ONE).hold());
    }

    @Test
    void shouldLastWhenANewcomerIsMasterOfHostsThatStayedUp() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        fixture.tables.put(2, off(new Permit(Permit.epoch(1, 2), 1, 1, 5)));
        die(fixture, 2);
        takeOver(fixture);
        assertEquals(Hold.OFF, record(fixture, ONE).hold());
    }

    @Test
    void shouldLastWhenAMemberWithoutVmsSaysThatItStayedUp() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        fixture.tables.put(2, off(new Permit(Permit.epoch(1, 2), 1, 2, 5)));
        fixture.peers.put(
                1,
                new Manifest(
                        1,
                        5,
                        1,
                        0,
                        1,
                        true,
                        2000,
                        0,
                        4096,
                        List.of(),
                        List.of(),
                        0,
                        true,
                        false,
                        List.of(),
                        0,
                        true,
                        false,
                        Manifest.Fitness.FIT));
        die(fixture, 2);
        takeOver(fixture);
        assertEquals(Hold.OFF, record(fixture, ONE).hold());
    }

    @Test
    void shouldNotTakeATableFromBeforeTheColdStartForAMaster() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        fixture.peer(2, 6, 1, true, 0, List.of(), List.of());
        fixture.follow(2, off(new Permit(Permit.epoch(1, 2), 1, 2, 5)));
        die(fixture, 2);
        takeOver(fixture);
        assertFalse(fixture.ownTable.intent().poolOff());
    }

    private static void takeOver(RecoveryFixture fixture) {
        fixture.view.lockHolder = 0;
        fixture.settle();
        fixture.promise(1, List.of(), List.of());
        fixture.pass(1_000);
    }

    private static PoolTable off(Permit last) {
        VmRecord vm =
                vm(ONE, 512, UNPROTECTED).withDesired(true).withAssignment(last).withHold(Hold.OFF);
        return new PoolTable(
                last.epoch(),
                9,
                true,
                0,
                List.of(),
                List.of(vm),
                false,
                PoolIntent.NONE.withPoolOff(true).by(5),
                Attributes.NONE,
                List.of());
    }

    private static List<VmId> started(RecoveryFixture fixture) {
        return fixture.starts.stream().map(RecoveryFixture.Call::vm).toList();
    }
}
