package dev.liveset.recovery.table;

import static dev.liveset.recovery.VmRecord.Protection.RESTART;
import static dev.liveset.recovery.VmRecord.Protection.UNPROTECTED;
import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.TWO;
import static dev.liveset.recovery.table.MasterFixture.acting;
import static dev.liveset.recovery.table.MasterFixture.allowedOn;
import static dev.liveset.recovery.table.MasterFixture.answers;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.die;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.ordered;
import static dev.liveset.recovery.table.MasterFixture.record;
import static dev.liveset.recovery.table.MasterFixture.refused;
import static dev.liveset.recovery.table.MasterFixture.run;
import static dev.liveset.recovery.table.MasterFixture.runningOnHostOne;
import static dev.liveset.recovery.table.MasterFixture.start;
import static dev.liveset.recovery.table.MasterFixture.vm;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Hold;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Hosts that go into maintenance or leave for a reboot: what the master does, and what the host itself does. */
class MaintenanceTest {
    @Test
    void shouldMoveEveryVmAwayWhateverItsProtection() {
        RecoveryFixture fixture = runningOnHostOne(3, UNPROTECTED);
        run(fixture, vm(TWO, 512, RESTART), 1);
        done(fixture, PoolCommand.maintenance(1));
        assertTrue(fixture.ownTable.intent().isInMaintenance(1));
        assertNotEquals(1, record(fixture, ONE).move().host());
        assertNotEquals(1, record(fixture, TWO).move().host());
    }

    @Test
    void shouldPlaceNothingOnAHostInMaintenanceUntilItIsOn() {
        RecoveryFixture fixture = runningOnHostOne(3, RESTART);
        done(fixture, PoolCommand.maintenance(2));
        assertTrue(refused(fixture, new PoolCommand.MoveVm(ONE, 2)).contains("maintenance"));
        start(fixture, allowedOn(vm(TWO, 512, RESTART), HostSet.of(2)), 2);
        assertNull(assignment(fixture, TWO));
        done(fixture, PoolCommand.hostOn(2));
        assertEquals(2, assignment(fixture, TWO).host());
    }

    @Test
    void shouldRefuseWhatWouldBreakThePromise() {
        RecoveryFixture fixture = acting(3);
        run(fixture, vm(ONE, 2400, RESTART), 0);
        run(fixture, vm(TWO, 2400, RESTART), 1);
        done(fixture, new PoolCommand.SetHostFailuresToTolerate(1));
        String why = refused(fixture, PoolCommand.maintenance(0));
        assertTrue(
                why.startsWith("HA_OPERATION_WOULD_BREAK_FAILOVER_PLAN: Without host0 the pool can take only 0 host"
                        + " failures, but its target is 1: after a loss of host1 there is no place for vm2."),
                why);
        assertEquals(HostSet.EMPTY, fixture.ownTable.intent().draining());
        done(fixture, new PoolCommand.SetHostFailuresToTolerate(2)); // That does not hold now either.
        done(fixture, PoolCommand.maintenance(0));
    }

    @Test
    void shouldCountAHostThatIsStillBeingEmptiedAsGone() {
        RecoveryFixture fixture = acting(3);
        run(fixture, vm(ONE, 2400, RESTART), 0);
        run(fixture, vm(TWO, 2400, RESTART), 1);
        done(fixture, PoolCommand.maintenance(0));
        String why = refused(fixture, PoolCommand.maintenance(1));
        assertTrue(
                why.contains("Without host1 the pool cannot run all protected VMs: there is no place for vm2."), why);
    }

    @Test
    void shouldRefuseWhenAnUnprotectedVmHasNoOtherPlace() {
        RecoveryFixture fixture = acting(2);
        run(fixture, allowedOn(vm(ONE, 512, UNPROTECTED), HostSet.of(1)), 1);
        assertTrue(refused(fixture, PoolCommand.maintenance(1)).contains("vm1: it is allowed on no other host"));
        assertTrue(refused(fixture, PoolCommand.maintenance(2)).contains("no host 2"));
    }

    @Test
    void shouldTakeBothCommandsForAHostThatIsDown() {
        RecoveryFixture fixture = acting(3);
        die(fixture, 2);
        done(fixture, PoolCommand.maintenance(2));
        assertTrue(fixture.ownTable.intent().isInMaintenance(2));
        done(fixture, PoolCommand.hostOn(2));
        assertEquals(
                new PoolIntent(0, 0, 0, HostSet.of(2), false).by(RecoveryFixture.INCARNATION),
                fixture.ownTable.intent());
    }

    @Test
    void shouldLeaveAVmRunningWhoseMoveFailsAndTryAgainLater() {
        RecoveryFixture fixture = runningOnHostOne(3, RESTART);
        done(fixture, PoolCommand.maintenance(0));
        done(fixture, PoolCommand.maintenance(1));
        fixture.promise(
                2, List.of(), List.of(new Answer(ONE, record(fixture, ONE).move(), Answer.Kind.REFUSED)));
        assertEquals(Hold.CANNOT_MOVE, record(fixture, ONE).hold());
        assertNull(record(fixture, ONE).move());
        fixture.pass(61_000);
        assertEquals(2, record(fixture, ONE).move().host());
    }

    @Test
    void shouldStopWhatCannotMoveBeforeARebootLastOrderFirst() {
        RecoveryFixture fixture = acting(2);
        run(fixture, allowedOn(ordered(ONE, 512, 1, 0), HostSet.of(1)), 1);
        run(fixture, allowedOn(ordered(TWO, 512, 2, 0), HostSet.of(1)), 1);
        done(fixture, PoolCommand.leaveForReboot(1));
        assertTrue(record(fixture, ONE).isToRunNow());
        assertFalse(record(fixture, TWO).isToRunNow());
        answers(fixture, TWO, Answer.Kind.STOPPED);
        assertFalse(record(fixture, ONE).isToRunNow());
        assertTrue(record(fixture, ONE).desiredRunning() && record(fixture, TWO).desiredRunning());
    }

    @Test
    void shouldStartAVmThatWasStoppedForARebootOnAnotherHostWhenThatHasRoom() {
        RecoveryFixture fixture = stoppedForAReboot();
        done(fixture, PoolCommand.hostOn(0));
        assertEquals(0, assignment(fixture, ONE).host());
        assertEquals(Hold.NONE, record(fixture, ONE).hold());
        assertEquals(HostSet.EMPTY, fixture.ownTable.intent().rebooting());
    }

    @Test
    void shouldLetALaterStopWin() {
        RecoveryFixture fixture = stoppedForAReboot();
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        done(fixture, PoolCommand.hostOn(0));
        assertEquals(List.of(), fixture.starts);
    }

    private static RecoveryFixture stoppedForAReboot() {
        RecoveryFixture fixture = runningOnHostOne(2, UNPROTECTED);
        done(fixture, PoolCommand.maintenance(0));
        done(fixture, PoolCommand.leaveForReboot(1));
        assertEquals(Hold.RESUME, record(fixture, ONE).hold());
        answers(fixture, ONE, Answer.Kind.STOPPED);
        die(fixture, 1);
        return fixture;
    }

    @Test
    void shouldForgetTheRebootOfAHostThatIsBackAlready() {
        RecoveryFixture fixture = acting(2);
        done(fixture, PoolCommand.leaveForReboot(1));
        fixture.peer(1, 6, 1, true, fixture.ownTable.epoch(), List.of(), List.of());
        fixture.settle();
        assertEquals(HostSet.EMPTY, fixture.ownTable.intent().draining());
    }

    @Test
    void shouldWaitForTheEndOfItsMaintenanceAfterSlowStorageHasRecovered() {
        RecoveryFixture master = acting(3);
        done(master, PoolCommand.maintenance(1));
        RecoveryFixture host = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        host.view.online = false;
        host.command(PoolCommand.hostOn(1));
        host.view.online = true;
        host.view.slowIoNanos = 2_000_000_000L;
        host.follow(0, master.ownTable);
        host.pass(30_000);
        assertFalse(host.recovery.isDrained());

        host.view.slowIoNanos = 0;
        host.pass(14_000);
        assertFalse(host.recovery.isDrained());
        host.pass(2_000);
        assertTrue(host.recovery.isDrained());
    }

    @Test
    void shouldLeaveOnlyWhenItsVmsAreDown() {
        RecoveryFixture fixture = acting(1);
        run(fixture, vm(ONE, 512, RESTART), 0);
        done(fixture, PoolCommand.leaveForReboot(0));
        assertFalse(fixture.recovery.isDrained());
        fixture.running = Set.of();
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        assertTrue(fixture.recovery.isDrained());
        assertEquals(1, fixture.starts.size());
    }

    @Test
    void shouldStayOutWithoutWritingUntilAnotherHostSaysOn() {
        RecoveryFixture fixture = startingInMaintenance();
        assertEquals(0, fixture.own.incarnation());
        assertTrue(fixture.recovery.whyNotReady().contains("host1 is in maintenance"));
        fixture.tables.put(2, table(8, PoolIntent.NONE));
        fixture.pass(3_000);
        assertTrue(fixture.recovery.readyToJoin());
    }

    @Test
    void shouldStartWithoutAMasterWhenToldSoItself() {
        RecoveryFixture fixture = startingInMaintenance();
        fixture.command(PoolCommand.hostOn(1));
        assertTrue(fixture.recovery.readyToJoin());
    }

    @Test
    void shouldLeaveAgainWhenTheCommandThatLetItInNeverReachesTheMaster() {
        RecoveryFixture fixture = startingInMaintenance();
        fixture.command(PoolCommand.hostOn(1));
        fixture.view.online = true;
        fixture.view.liveset = HostSet.firstHosts(2);
        fixture.follow(0, fixture.tables.get(0));
        fixture.pass(10_000);
        assertFalse(fixture.recovery.isDrained());
        fixture.pass(10_000);
        assertTrue(fixture.recovery.isDrained());
    }

    @Test
    void shouldStartWhenItsHypervisorHasStartedAVmThatThePoolRuns() {
        RecoveryFixture fixture = startingInMaintenance();
        List<VmRecord> vms = List.of(vm(ONE, 512, RESTART).withDesired(true), vm(TWO, 512, RESTART));
        fixture.tables.put(
                0,
                new PoolTable(
                        64,
                        8,
                        true,
                        0,
                        List.of(),
                        vms,
                        false,
                        fixture.tables.get(0).intent(),
                        Attributes.NONE,
                        List.of()));
        fixture.running = Set.of(TWO);
        fixture.pass(10_000);
        assertFalse(fixture.recovery.readyToJoin(), "the pool does not run that one");
        fixture.running = Set.of(ONE);
        fixture.pass(10_000);
        assertTrue(fixture.recovery.readyToJoin());
    }

    @Test
    void shouldJoinOnceWhenItsFormerClaimsHoldUpVms() {
        RecoveryFixture fixture = new RecoveryFixture(1, 3, false, RecoveryRules.ALL, true);
        PoolIntent intent = new PoolIntent(HostSet.of(1), 0, 0, 0, false);
        fixture.tables.put(
                0,
                new PoolTable(
                        64,
                        7,
                        true,
                        0,
                        List.of(),
                        List.of(vm(ONE, 512, RESTART)),
                        false,
                        intent,
                        Attributes.NONE,
                        List.of()));
        List<Claim> claims = List.of(new Claim(ONE, new Permit(64, 1, 1, 4), ClaimState.RUNNING));
        fixture.own = new Manifest(
                1,
                4,
                1,
                0,
                1,
                false,
                0,
                64,
                4096,
                claims,
                List.of(),
                RecoveryFixture.MACHINE,
                true,
                true,
                List.of(),
                0,
                false,
                false,
                Manifest.Fitness.FIT);
        fixture.pass(5_000);
        assertTrue(fixture.recovery.readyToJoin());
    }

    @Test
    void shouldJoinOnceWhenItsOwnTableIsLost() {
        RecoveryFixture fixture = startingInMaintenance();
        fixture.ownTable = PoolTable.EMPTY;
        fixture.own = new Manifest(
                1,
                4,
                1,
                0,
                1,
                false,
                0,
                64,
                4096,
                List.of(),
                List.of(),
                RecoveryFixture.MACHINE,
                false,
                true,
                List.of(),
                0,
                false,
                false,
                Manifest.Fitness.FIT);
        fixture.pass(10_000);
        assertFalse(fixture.recovery.readyToJoin());

        fixture.ownTable = null;
        fixture.pass(10_000);

        assertTrue(fixture.recovery.readyToJoin());
        assertEquals(PoolTable.EMPTY, fixture.ownTable);
    }

    private static RecoveryFixture startingInMaintenance() {
        RecoveryFixture fixture = new RecoveryFixture(1, 3, false, RecoveryRules.ALL, true);
        fixture.tables.put(0, table(7, new PoolIntent(HostSet.of(1), 0, 0, 0, false)));
        fixture.tables.put(2, table(6, PoolIntent.NONE));
        fixture.pass(10_000);
        assertFalse(fixture.recovery.readyToJoin());
        return fixture;
    }

    private static PoolTable table(long sequence, PoolIntent intent) {
        return new PoolTable(64, sequence, true, 0, List.of(), List.of(), false, intent, Attributes.NONE, List.of());
    }
}
