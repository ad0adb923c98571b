package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A VM that another tool migrates to a machine outside the pool. */
class MigratedOutTest {
    private static final long EPOCH = Permit.epoch(1, 0);
    private static final Permit PERMIT = new Permit(EPOCH, 1, 1, RecoveryFixture.INCARNATION);
    private static final VmRecord RUNNING =
            MasterFixture.vm(ONE, 512, Protection.RESTART).withDesired(true).withAssignment(PERMIT);

    private static PoolTable table(long sequence, VmRecord record) {
        return Stored.table(EPOCH, sequence, true, 1, List.of(), List.of(record));
    }

    private static void migrate(RecoveryFixture fixture) {
        fixture.sights = List.of(new VmSight(ONE, VmState.MIGRATED, ""));
        fixture.pass(3000);
    }

    /** A member on which the VM runs. */
    private static RecoveryFixture source() {
        RecoveryFixture fixture = RecoveryFixture.movingLive(1, 3);
        fixture.follow(0, table(1, RUNNING));
        fixture.running = Set.of(ONE);
        fixture.started(fixture.starts.get(0), CallOutcome.DONE);
        fixture.pass(2000);
        return fixture;
    }

    /** A master on which the VM ran until it was migrated away. */
    private static RecoveryFixture gone() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        MasterFixture.run(fixture, MasterFixture.vm(ONE, 512, Protection.RESTART), 0);
        migrate(fixture);
        assertTrue(record(fixture, ONE).gone());
        return fixture;
    }

    @Test
    void shouldRecordItAsGoneAndStartItOnlyOnCommand() {
        RecoveryFixture fixture = gone();
        assertInstanceOf(PoolNews.Missing.class, fixture.news.get(0));
        assertFalse(fixture.recovery.hostsPoolVms());
        MasterFixture.die(fixture, 2);
        fixture.pass(60_000);
        assertEquals(1, fixture.starts.size());
        assertEquals(List.of(), fixture.stops);

        done(fixture, new PoolCommand.StartVm(ONE, 0));
        fixture.pass(1000);
        assertEquals(2, fixture.starts.size());
        assertFalse(record(fixture, ONE).gone());
    }

    @Test
    void shouldAdoptItWhenItReturns() {
        RecoveryFixture fixture = gone();
        fixture.promise(2, List.of(found(true)), List.of());
        assertTrue(record(fixture, ONE).desiredRunning());
        assertEquals(2, assignment(fixture, ONE).host());
    }

    @Test
    void shouldNotAdoptACopyThatWasStartedAtBoot() {
        RecoveryFixture fixture = gone();
        fixture.promise(2, List.of(found(false)), List.of());
        assertTrue(record(fixture, ONE).gone());
    }

    private static Claim found(boolean arrived) {
        return new Claim(
                ONE, new Permit(0, 0, 2, 5), ClaimState.RUNNING, Claim.Migration.NONE, arrived, Claim.Problem.NONE, 0);
    }

    @Test
    void shouldRecordItAsGoneWhenItsSourceDiesWhileLookingForIt() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Claim looking = new Claim(
                ONE,
                assignment(fixture, ONE),
                ClaimState.UNKNOWN,
                Claim.Migration.UNRESOLVED,
                false,
                Claim.Problem.NONE,
                0);
        fixture.promise(1, List.of(looking), List.of());
        assertFalse(record(fixture, ONE).gone());
        MasterFixture.die(fixture, 1);
        fixture.pass(15_000);
        assertTrue(record(fixture, ONE).gone());
        assertEquals(1, assignment(fixture, ONE).host());
    }

    @Test
    void shouldKeepTheClaimAcrossARebootUntilTheTableHasIt() {
        RecoveryFixture before = source();
        migrate(before);
        RecoveryFixture fixture = before.rebooted();
        fixture.join(0b111);
        fixture.follow(0, table(2, RUNNING));
        fixture.pass(5000);
        assertEquals(
                List.of(new Claim(
                        ONE, PERMIT, ClaimState.UNKNOWN, Claim.Migration.OUTSIDE, true, Claim.Problem.NONE, 0)),
                fixture.own.claims());
        fixture.follow(0, table(3, RUNNING.asGone()));
        assertEquals(List.of(), fixture.own.claims());
        assertEquals(List.of(), fixture.starts);
    }

    @Test
    void shouldNotStartItUnderARenewedPermit() {
        RecoveryFixture fixture = source();
        migrate(fixture);
        fixture.follow(0, table(2, RUNNING.withAssignment(new Permit(EPOCH, 2, 1, RecoveryFixture.INCARNATION))));
        fixture.pass(5000);
        assertEquals(1, fixture.starts.size());
    }

    @Test
    void shouldAskTheDestinationAfterAMoveOfThePoolThatThrew() {
        Permit move = new Permit(EPOCH, 2, 2, 5);
        for (boolean arrived : new boolean[] {true, false}) {
            RecoveryFixture fixture = source();
            List<Claim> incoming = List.of(
                    new Claim(ONE, move, ClaimState.INCOMING, Claim.Migration.NONE, arrived, Claim.Problem.NONE, 0));
            fixture.peers.put(
                    2,
                    new Manifest(
                            2,
                            5,
                            9,
                            0,
                            2,
                            true,
                            2000,
                            EPOCH,
                            4096,
                            incoming,
                            List.of(),
                            0,
                            true,
                            false,
                            List.of(),
                            0,
                            true,
                            true,
                            Manifest.Fitness.FIT));
            fixture.view.regionSequence[2] = 9;
            fixture.follow(0, table(2, RUNNING.withAssignment(move).withMove(move)));
            fixture.stopped(fixture.stops.get(0), CallOutcome.RETURNED_LATE);
            migrate(fixture);
            assertEquals(
                    arrived
                            ? List.of()
                            : List.of(new Claim(
                                    ONE,
                                    PERMIT,
                                    ClaimState.UNKNOWN,
                                    Claim.Migration.OUTSIDE,
                                    false,
                                    Claim.Problem.NONE,
                                    0)),
                    fixture.own.claims());
        }
    }

    @Test
    void shouldNotAnswerThePermitWhenTheSourceLeavesWithItsVms() {
        RecoveryFixture fixture = source();
        migrate(fixture);
        fixture.recovery.evacuate();
        fixture.pass(5000);
        assertEquals(List.of(), fixture.stops);
        assertEquals(List.of(), fixture.own.answers());
    }

    @Test
    void shouldNotStopItWhenItReturnsBeforeTheSourceHasReadThatItIsGone() {
        RecoveryFixture fixture = source();
        migrate(fixture);
        fixture.sights = null;
        fixture.pass(2000);
        fixture.follow(0, table(2, RUNNING.asGone()));
        fixture.pass(2000);
        assertEquals(List.of(), fixture.stops);
    }

    @Test
    void shouldCountItAsGoneWhenOnlyALostHostHadClaimedIt() {
        RecoveryFixture fixture = source();
        fixture.peersList = false;
        migrate(fixture);
        Claim arrived = new Claim(ONE, new Permit(0, 0, 2, 5), ClaimState.RUNNING);
        fixture.peer(2, 5, 2, true, EPOCH, List.of(arrived), List.of());
        fixture.leave(2);
        fixture.peersList = true;
        fixture.pass(3000);
        assertEquals(1, fixture.starts.size());
        assertEquals(Claim.Migration.OUTSIDE, fixture.own.claims().get(0).migration());
    }
}
