package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.THREE;
import static dev.liveset.recovery.table.MasterFixture.TWO;
import static dev.liveset.recovery.table.MasterFixture.allowedOn;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.record;
import static dev.liveset.recovery.table.MasterFixture.refused;
import static dev.liveset.recovery.table.MasterFixture.run;
import static dev.liveset.recovery.table.MasterFixture.vm;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import dev.liveset.recovery.master.CommandQueue;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What the master says to commands, in sentences that an operator can act on. */
class CommandStoriesTest {
    private static void assertSays(String expected, String sentence) {
        assertTrue(sentence.contains(expected), () -> "'" + sentence + "' does not say '" + expected + "'");
    }

    private static VmRecord named(VmId id, String name, long mib, int startDelayMillis) {
        return Stored.vm(id, name, mib, Protection.RESTART, 0, startDelayMillis, -1L, 0, false, false, null, null);
    }

    @Test
    void shouldTolerateAtMostAllHostsButOne() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        assertSays("0 to 1 host failures; 2", refused(fixture, new PoolCommand.SetHostFailuresToTolerate(2)));
        assertSays("0 to 1 host failures; -1", refused(fixture, new PoolCommand.SetHostFailuresToTolerate(-1)));
        done(fixture, new PoolCommand.SetHostFailuresToTolerate(1));
        assertEquals(1, fixture.ownTable.hostFailuresToTolerate());
        done(fixture, new PoolCommand.SetHostFailuresToTolerate(0));
        assertEquals(0, fixture.ownTable.hostFailuresToTolerate());
    }

    @Test
    void shouldNotCountThePlaceOfARemovedHostAmongTheFailuresToTolerate() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        fixture.view.vacant = 0b100;
        assertSays("2 hosts can tolerate 0 to 1", refused(fixture, new PoolCommand.SetHostFailuresToTolerate(2)));
        done(fixture, new PoolCommand.SetHostFailuresToTolerate(1));
    }

    @Test
    void shouldDefineOnlyAVmThatCanBeKept() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        assertSays("'' has 0", refused(fixture, new PoolCommand.DefineVm(named(ONE, "", 1, 0))));
        assertSays("1 to 63 bytes", refused(fixture, new PoolCommand.DefineVm(named(ONE, "ü".repeat(32), 1, 0))));
        assertSays("at least 1 MiB", refused(fixture, new PoolCommand.DefineVm(named(ONE, "a", 0, 0))));
        assertSays("start delay of 0 or more", refused(fixture, new PoolCommand.DefineVm(named(ONE, "a", 1, -1))));
        VmRecord nowhere = allowedOn(named(ONE, "a", 1, 0), 0b100);
        assertSays("allowed on no host", refused(fixture, new PoolCommand.DefineVm(nowhere)));
        assertEquals(List.of(), fixture.ownTable.vms());
        done(fixture, new PoolCommand.DefineVm(named(ONE, "a".repeat(63), 1, 0)));
        done(fixture, new PoolCommand.DefineVm(allowedOn(named(TWO, "b", 1, 0), 0b10)));
        assertEquals(2, fixture.ownTable.vms().size());
    }

    @Test
    void shouldKeepNoMoreVmsThanTheDiskWasFormattedForButStillChangeThose() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        for (int i = 1; i <= 8; i++) {
            done(fixture, new PoolCommand.DefineVm(named(new VmId(0, i), "vm" + i, 1, 0)));
        }
        assertSays(
                "formatted for 8 VMs", refused(fixture, new PoolCommand.DefineVm(named(new VmId(0, 9), "vm9", 1, 0))));
        done(fixture, new PoolCommand.DefineVm(named(ONE, "other", 2, 0)));
        assertEquals("other", record(fixture, ONE).name());
        assertEquals(8, fixture.ownTable.vms().size());
    }

    @Test
    void shouldLeaveWishAndAssignmentOfAVmAloneThatIsDefinedAnew() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        run(fixture, vm(ONE, 512, Protection.RESTART), 1);
        Permit permit = assignment(fixture, ONE);
        done(fixture, new PoolCommand.DefineVm(named(ONE, "renamed", 600, 0)));
        assertEquals("renamed", record(fixture, ONE).name());
        assertTrue(record(fixture, ONE).desiredRunning());
        assertEquals(permit, assignment(fixture, ONE));
    }

    @Test
    void shouldTakeOutOnlyAVmThatIsShutDownAndRunsNowhere() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        done(fixture, new PoolCommand.RemoveVm(ONE));
        done(fixture, new PoolCommand.DefineVm(vm(TWO, 64, Protection.RESTART)));
        done(fixture, new PoolCommand.DefineVm(vm(THREE, 64, Protection.RESTART)));
        run(fixture, vm(ONE, 512, Protection.RESTART), 1);
        assertSays("shut it down first", refused(fixture, new PoolCommand.RemoveVm(ONE)));
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        assertNull(fixture.command(new PoolCommand.RemoveVm(ONE)));
        fixture.pass(3000);
        assertSays("may still run on a host", fixture.lastAnswer().sentence());
        assertNull(fixture.command(new PoolCommand.RemoveVm(ONE)), "it has overtaken the host's manifest");
        MasterFixture.answers(fixture, ONE, Answer.Kind.STOPPED);
        assertEquals(CommandResult.OK, fixture.lastAnswer());
        done(fixture, new PoolCommand.RemoveVm(TWO));
        assertEquals(
                List.of(THREE),
                fixture.ownTable.vms().stream().map(VmRecord::vm).toList());
        done(fixture, new PoolCommand.RemoveVm(TWO));
    }

    @Test
    void shouldStartAVmOnceAndOnlyWhereAHostIs() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        assertSays("define it first", refused(fixture, new PoolCommand.StartVm(ONE, -1)));
        run(fixture, vm(TWO, 1024, Protection.RESTART), 1);
        done(fixture, new PoolCommand.DefineVm(vm(ONE, 512, Protection.RESTART)));
        assertSays("no host -2", refused(fixture, new PoolCommand.StartVm(ONE, -2)));
        assertSays("no host 2; its hosts are 0 to 1", refused(fixture, new PoolCommand.StartVm(ONE, 2)));
        assertFalse(record(fixture, ONE).desiredRunning());
        Permit permit = assignment(fixture, TWO);
        done(fixture, new PoolCommand.StartVm(TWO, 0));
        assertEquals(permit, assignment(fixture, TWO), "it runs already");
    }

    @Test
    void shouldStartAVmWhereTheOperatorWantsItWhateverThePlannerThinks() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.command(new PoolCommand.DefineVm(vm(TWO, 2000, Protection.RESTART)));
        fixture.command(new PoolCommand.StartVm(TWO, 0));
        assertEquals(0, assignment(fixture, TWO).host());
        fixture.command(new PoolCommand.DefineVm(vm(ONE, 2096, Protection.RESTART)));
        fixture.command(new PoolCommand.StartVm(ONE, 0));
        fixture.settle();
        assertEquals(0, assignment(fixture, ONE).host(), "host 1 is empty, but host 0 has just enough room");
        fixture.command(new PoolCommand.DefineVm(vm(THREE, 64, Protection.RESTART)));
        fixture.command(new PoolCommand.StartVm(THREE, 0));
        fixture.settle();
        assertEquals(1, assignment(fixture, THREE).host(), "host 0 is full");
    }

    @Test
    void shouldStartAVmThatIsOnItsWayDownOnlyWhenItIsDown() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        run(fixture, vm(ONE, 512, Protection.RESTART), 1);
        assertSays("define it first", refused(fixture, new PoolCommand.ShutdownVm(TWO)));
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        Permit stopping = assignment(fixture, ONE);
        done(fixture, new PoolCommand.StartVm(ONE, -1));
        assertEquals(stopping, assignment(fixture, ONE));
        assertFalse(record(fixture, ONE).isToRunNow());
        MasterFixture.answers(fixture, ONE, Answer.Kind.STOPPED);
        assertTrue(record(fixture, ONE).isToRunNow());
        assertTrue(assignment(fixture, ONE).sequence() > stopping.sequence());
    }

    @Test
    void shouldStartAnUnprotectedVmAgainThatWentDownByItself() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        run(fixture, vm(ONE, 512, Protection.UNPROTECTED), 1);
        Permit former = assignment(fixture, ONE);
        MasterFixture.answers(fixture, ONE, Answer.Kind.STOPPED);
        fixture.pass(2000);
        assertEquals(former, assignment(fixture, ONE));
        done(fixture, new PoolCommand.StartVm(ONE, -1));
        fixture.settle();
        assertTrue(assignment(fixture, ONE).sequence() > former.sequence());
    }

    @Test
    void shouldTakeChargeOfAVmThatRanUnaskedToShutItDown() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        done(fixture, new PoolCommand.DefineVm(vm(ONE, 512, Protection.RESTART)));
        fixture.promise(1, List.of(new Claim(ONE, new Permit(0, 0, 1, 5), ClaimState.RUNNING)), List.of());
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        assertEquals(1, assignment(fixture, ONE).host(), "the host may stop only what it has a permit for");
    }

    @Test
    void shouldStopAVmThatRanUnaskedOnTheMasterItself() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.running = Set.of(ONE);
        fixture.pass(1500);
        done(fixture, new PoolCommand.DefineVm(vm(ONE, 512, Protection.RESTART)));
        assertEquals(ClaimState.RUNNING, fixture.own.claims().get(0).state());
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        fixture.settle();
        assertEquals(ONE, fixture.stops.get(0).vm());
        fixture.running = Set.of();
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        assertEquals(List.of(), fixture.own.claims());
    }

    @Test
    void shouldShutDownWhatRanUnaskedAlsoWhenItsHostKnewAnotherMasterBefore() {
        Permit ordered = new Permit(Permit.epoch(7, 1), 3, 1, 5);
        VmRecord halted = vm(ONE, 512, Protection.RESTART).withAssignment(ordered);
        RecoveryFixture fixture = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        fixture.tables.put(1, Stored.table(Permit.epoch(7, 1), 20, true, 0, List.of(), List.of(halted)));
        fixture.view.lockHolder = 0;
        fixture.settle();
        Claim found = new Claim(ONE, new Permit(0, 0, 1, 5), ClaimState.RUNNING);
        fixture.promise(1, List.of(found), List.of());
        fixture.pass(500);
        assertEquals(ordered, assignment(fixture, ONE));
        fixture.promise(1, List.of(found), List.of(new Answer(ONE, ordered, Answer.Kind.REFUSED)));
        fixture.pass(500);
        Permit anew = assignment(fixture, ONE);
        assertEquals(new Permit(fixture.ownTable.epoch(), 1, 1, 5), anew, "the order was answered");
        assertFalse(record(fixture, ONE).desiredRunning());
        fixture.promise(1, List.of(found), List.of(new Answer(ONE, anew, Answer.Kind.REFUSED)));
        fixture.pass(500);
        assertEquals(anew, assignment(fixture, ONE), "once for each master");
    }

    @Test
    void shouldNotForgetAMoveThatIsNotAnsweredWhenItShutsDownWhatRanUnasked() {
        Permit ordered = new Permit(Permit.epoch(7, 1), 3, 1, 5);
        Permit move = new Permit(Permit.epoch(7, 1), 4, 2, 5);
        VmRecord halted =
                vm(ONE, 512, Protection.RESTART).withAssignment(ordered).withMove(move);
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        fixture.tables.put(1, Stored.table(Permit.epoch(7, 1), 20, true, 0, List.of(), List.of(halted)));
        fixture.tables.put(2, PoolTable.EMPTY);
        fixture.view.lockHolder = 0;
        fixture.settle();
        Claim found = new Claim(ONE, new Permit(0, 0, 1, 5), ClaimState.RUNNING);
        fixture.promise(2, List.of(), List.of());
        fixture.promise(1, List.of(found), List.of(new Answer(ONE, ordered, Answer.Kind.REFUSED)));
        fixture.pass(500);
        assertEquals(move, record(fixture, ONE).move());
        fixture.promise(2, List.of(), List.of(new Answer(ONE, move, Answer.Kind.REFUSED)));
        fixture.pass(500);
        assertNull(record(fixture, ONE).move());
        assertEquals(new Permit(fixture.ownTable.epoch(), 1, 1, 5), assignment(fixture, ONE));
    }

    @Test
    void shouldNotPromiseToShutDownWhatRanUnaskedOnAHostThatTakesNoOrders() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        done(fixture, new PoolCommand.DefineVm(vm(ONE, 512, Protection.RESTART)));
        fixture.promise(1, List.of(new Claim(ONE, new Permit(0, 0, 1, 5), ClaimState.RUNNING)), List.of());
        fixture.view.withoutStatefile = 0b10;
        assertSays("host host1, which cannot be told", refused(fixture, new PoolCommand.ShutdownVm(ONE)));
        fixture.view.withoutStatefile = 0;
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        assertEquals(1, assignment(fixture, ONE).host());
    }

    @Test
    void shouldMoveOnlyWhatRunsToAHostThatCanTakeIt() {
        RecoveryFixture fixture = MasterFixture.acting(4);
        fixture.peer(3, 5, 9, false, fixture.ownTable.epoch(), List.of(), List.of());
        fixture.settle();
        assertSays("define it first", refused(fixture, new PoolCommand.MoveVm(ONE, 2)));
        done(fixture, new PoolCommand.DefineVm(vm(ONE, 512, Protection.RESTART)));
        assertSays("does not run", refused(fixture, new PoolCommand.MoveVm(ONE, 2)));
        run(fixture, allowedOn(vm(ONE, 512, Protection.RESTART), 0b1111), 1);
        run(fixture, vm(TWO, 3800, Protection.RESTART), 2);
        run(fixture, allowedOn(vm(THREE, 64, Protection.RESTART), 0b0010), 1);
        assertSays("no host -1", refused(fixture, new PoolCommand.MoveVm(ONE, -1)));
        assertSays("no host 4; its hosts are 0 to 3", refused(fixture, new PoolCommand.MoveVm(ONE, 4)));
        assertSays("not enough free memory for VM vm1 (512", refused(fixture, new PoolCommand.MoveVm(ONE, 2)));
        assertSays("its watchdog is not armed", refused(fixture, new PoolCommand.MoveVm(ONE, 3)));
        assertSays("not allowed on host host0", refused(fixture, new PoolCommand.MoveVm(THREE, 0)));
        done(fixture, new PoolCommand.MoveVm(ONE, 1));
        assertNull(record(fixture, ONE).move(), "it is there already");
        done(fixture, new PoolCommand.MoveVm(ONE, 0));
        assertEquals(0, record(fixture, ONE).move().host());
        assertSays("on its way to host host0", refused(fixture, new PoolCommand.MoveVm(ONE, 0)));
    }

    @Test
    void shouldAskToWaitForAVmThatIsStartingAndThenMoveIt() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        MasterFixture.start(fixture, vm(ONE, 512, Protection.RESTART), 1);
        assertSays("on its way to host host1", refused(fixture, new PoolCommand.MoveVm(ONE, 2)));
        MasterFixture.claims(fixture, ONE, ClaimState.CLAIMED);
        assertSays("on its way to host host1", refused(fixture, new PoolCommand.MoveVm(ONE, 2)));
        MasterFixture.claims(fixture, ONE, ClaimState.RUNNING);
        done(fixture, new PoolCommand.MoveVm(ONE, 2));
        assertEquals(2, record(fixture, ONE).move().host());
    }

    @Test
    void shouldNotStartOnAHostWhoseWatchdogDoesNotRun() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.peer(1, 5, 9, false, fixture.ownTable.epoch(), List.of(), List.of());
        fixture.settle();
        done(fixture, new PoolCommand.DefineVm(allowedOn(vm(ONE, 512, Protection.RESTART), 0b10)));
        done(fixture, new PoolCommand.StartVm(ONE, 1));
        fixture.pass(3000);
        assertNull(assignment(fixture, ONE));
        fixture.peer(1, 5, 10, true, fixture.ownTable.epoch(), List.of(), List.of());
        fixture.settle();
        assertEquals(1, assignment(fixture, ONE).host());
    }

    @Test
    void shouldTakeAPersonsWordOnlyForAHostThatIsOut() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        assertSays("no host -1", refused(fixture, new PoolCommand.ConfirmHostDead(-1)));
        assertSays("no host 3", refused(fixture, new PoolCommand.ConfirmHostDead(3)));
        assertSays("in the liveset", refused(fixture, new PoolCommand.ConfirmHostDead(0)));
        fixture.leave(1);
        fixture.leave(2);
        done(fixture, new PoolCommand.ConfirmHostDead(1));
        done(fixture, new PoolCommand.ConfirmHostDead(2));
        done(fixture, new PoolCommand.ConfirmHostDead(2));
        assertEquals(List.of(new ConfirmedDead(1, 5), new ConfirmedDead(2, 5)), fixture.ownTable.confirmedDead());
    }

    @Test
    void shouldCommandNothingWithoutTheStatefile() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.view.statefileUsable = false;
        assertSays("the statefile is unavailable", refused(fixture, new PoolCommand.EnableHa(false)));
        assertTrue(fixture.ownTable.haEnabled());
    }

    @Test
    void shouldHoldACommandForHalfAMinuteUntilTheMasterMayAct() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        fixture.view.lockHolder = 0;
        fixture.settle();
        assertNull(fixture.command(new PoolCommand.EnableHa(true)), "host 1 has not promised yet");
        fixture.pass(29_900);
        assertNull(fixture.answers.get(1L));
        fixture.leap(100);
        assertEquals(Status.REFUSED, fixture.answers.get(1L).status());
        assertSays("may not act yet", fixture.answers.get(1L).sentence());
        assertNull(fixture.command(new PoolCommand.EnableHa(true)));
        fixture.promise(1, List.of(), List.of());
        assertEquals(CommandResult.OK, fixture.answers.get(2L));
    }

    @Test
    void shouldAnswerInTimeWhileTheDiskIsAway() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        fixture.view.lockHolder = 0;
        fixture.settle();
        assertNull(fixture.command(new PoolCommand.EnableHa(true)));
        fixture.view.statefileUsable = false;
        fixture.pass(30_000);
        assertEquals(Status.REFUSED, fixture.answers.get(1L).status());
    }

    @Test
    void shouldApplyNoCommandThatHasWaitedTooLong() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.recovery.onCommand(1000, new PoolCommand.EnableHa(false), fixture.view, fixture);
        fixture.leap(30_000); // the process stood still
        assertEquals(Status.REFUSED, fixture.answers.get(1000L).status());
        assertTrue(fixture.ownTable.haEnabled());
    }

    @Test
    void shouldTakeAPersonsWordForTheBootOfWhichItWasGiven() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        fixture.tables.put(1, PoolTable.EMPTY);
        fixture.tables.put(2, PoolTable.EMPTY);
        fixture.leave(2);
        fixture.view.lockHolder = 0;
        fixture.settle();
        assertNull(fixture.command(new PoolCommand.ConfirmHostDead(2)), "host 1 has not promised yet");
        fixture.peer(2, 6, 1, false, 0, List.of(), List.of());
        fixture.settle();
        fixture.promise(1, List.of(), List.of());
        fixture.pass(500);
        assertSays("has started since", fixture.answers.get(1L).sentence());
        assertEquals(List.of(), fixture.ownTable.confirmedDead());
        done(fixture, new PoolCommand.ConfirmHostDead(2));
    }

    @Test
    void shouldTakeAWordThatWasPassedOnForTheBootThatThePersonSaw() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        fixture.leave(2);
        fixture.peer(2, 6, 1, false, 0, List.of(), List.of());
        fixture.settle();
        assertSays("has started since", refused(fixture, new PoolCommand.ConfirmHostDead(2, 5)));
        assertEquals(List.of(), fixture.ownTable.confirmedDead());
        done(fixture, new PoolCommand.ConfirmHostDead(2, 6));
    }

    @Test
    void shouldHoldABoundedNumberOfCommands() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.tableWritesHang = true;
        fixture.command(new PoolCommand.EnableHa(false));
        fixture.promise(1, List.of(), List.of());
        fixture.view.incarnation[1] = 6;
        fixture.settle();
        for (int i = 1; i < CommandQueue.CAPACITY; i++) {
            fixture.recovery.onCommand(1000 + i, new PoolCommand.EnableHa(true), fixture.view, fixture);
        }
        assertNull(fixture.answers.get(1000L + CommandQueue.CAPACITY - 1), "the last that finds a place");
        assertSays("Too many commands", refused(fixture, new PoolCommand.EnableHa(true)));
    }

    @Test
    void shouldSendWhoWaitsAwayWhenTheLockIsLost() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        fixture.view.lockHolder = 0;
        fixture.settle();
        assertNull(fixture.command(new PoolCommand.EnableHa(true)));
        fixture.view.lockHolder = -1;
        fixture.settle();
        assertEquals(Status.NOT_MASTER, fixture.answers.get(1L).status());
        assertSays("no master now", fixture.answers.get(1L).sentence());
        RecoveryFixture other = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        other.view.lockHolder = 0;
        assertSays(
                "master is host host0",
                other.command(new PoolCommand.EnableHa(true)).sentence());
    }
}
