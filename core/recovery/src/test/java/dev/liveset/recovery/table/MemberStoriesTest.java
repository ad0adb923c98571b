package dev.liveset.recovery.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a host that follows another master does with its own VMs. */
public class MemberStoriesTest {
    private static final VmId VM = new VmId(0, 1);
    private static final long EPOCH = Permit.epoch(3, 0);
    private static final Permit PERMIT = new Permit(EPOCH, 1, 1, RecoveryFixture.INCARNATION);

    private static VmRecord record(boolean running, Permit assignment, Permit move) {
        return Stored.vm(VM, "vm", 512, VmRecord.Protection.RESTART, 1, 0, -1L, 0, false, running, assignment, move);
    }

    private static PoolTable table(long epoch, long sequence, VmRecord... vms) {
        return Stored.table(epoch, sequence, true, 1, List.of(), List.of(vms));
    }

    private static RecoveryFixture running() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        fixture.follow(0, table(EPOCH, 1, record(true, PERMIT, null)));
        fixture.running = Set.of(VM);
        fixture.started(fixture.starts.get(0), CallOutcome.DONE);
        assertEquals(ClaimState.RUNNING, fixture.own.claims().get(0).state());
        return fixture;
    }

    @Test
    void shouldPromiseAHigherEpochOfTheLockHolderOnly() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        fixture.tables.put(2, table(Permit.epoch(4, 2), 1));
        fixture.follow(0, table(EPOCH, 1));
        assertEquals(EPOCH, fixture.own.promisedEpoch());
        fixture.follow(2, table(Permit.epoch(4, 2), 1));
        assertEquals(Permit.epoch(4, 2), fixture.own.promisedEpoch());
        fixture.follow(0, table(EPOCH, 2, record(true, PERMIT, null)));
        assertEquals(Permit.epoch(4, 2), fixture.own.promisedEpoch());
        assertTrue(fixture.starts.isEmpty());
    }

    @Test
    void shouldStartOnlyOnceTheClaimIsDurable() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        fixture.manifestWritesHang = true;
        fixture.follow(0, table(EPOCH, 1, record(true, PERMIT, null)));
        assertTrue(fixture.starts.isEmpty());
        fixture.manifestWritesHang = false;
        fixture.settle();
        assertEquals(PERMIT, fixture.starts.get(0).permit());
        assertEquals(
                new Claim(VM, PERMIT, ClaimState.CLAIMED), fixture.own.claims().get(0));
    }

    @Test
    void shouldNotStartWhenAHigherEpochWasPromisedBeforeTheClaimWasDurable() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        fixture.manifestWritesHang = true;
        fixture.follow(0, table(EPOCH, 1, record(true, PERMIT, null)));
        fixture.follow(2, table(Permit.epoch(4, 2), 1, record(true, PERMIT, null)));
        fixture.manifestWritesHang = false;
        fixture.settle();
        assertTrue(fixture.starts.isEmpty());
        assertEquals(List.of(new Answer(VM, PERMIT, Answer.Kind.REFUSED)), fixture.own.answers());
        assertTrue(fixture.own.claims().isEmpty());
    }

    @Test
    void shouldRefuseAPermitMadeForItsFormerIncarnation() {
        assertEquals(0, startsUnderAFormerIncarnationsPermit());
    }

    static int startsUnderAFormerIncarnationsPermit() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        Permit former = new Permit(EPOCH, 1, 1, RecoveryFixture.INCARNATION - 1);
        fixture.follow(0, table(EPOCH, 1, record(true, former, null)));
        int starts = fixture.starts.size();
        if (starts == 0) {
            assertEquals(List.of(new Answer(VM, former, Answer.Kind.REFUSED)), fixture.own.answers());
        }
        return starts;
    }

    @Test
    void shouldRefuseWhileItsWatchdogDoesNotRun() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        fixture.view.watchdogTimeoutMillis = 0;
        fixture.settle();
        fixture.settle();
        assertTrue(fixture.recovery.durablyDisarmed());
        fixture.follow(0, table(EPOCH, 1, record(true, PERMIT, null)));
        assertTrue(fixture.starts.isEmpty());
        assertEquals(Answer.Kind.REFUSED, fixture.own.answers().get(0).kind());
    }

    @Test
    void shouldBeDurablyDisarmedOnlyWhenTheManifestSaysSo() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        assertTrue(fixture.own.armed());
        fixture.manifestWritesHang = true;
        fixture.view.watchdogTimeoutMillis = 0;
        fixture.settle();
        assertFalse(fixture.recovery.durablyDisarmed());
        fixture.manifestWritesHang = false;
        fixture.settle();
        assertFalse(fixture.recovery.durablyDisarmed(), "the trailer does not name it yet");
        fixture.settle();
        assertTrue(fixture.recovery.durablyDisarmed());
        assertFalse(fixture.own.armed());
    }

    @Test
    void shouldNotBeDurablyDisarmedWhileVmsRunOnceAnArmedManifestWasGivenUp() {
        RecoveryFixture fixture = running();
        fixture.writesFail = true;
        fixture.follow(0, table(Permit.epoch(9, 0), 2, record(true, PERMIT, null)));
        fixture.writesFail = false;
        fixture.view.watchdogTimeoutMillis = 0;
        fixture.pass(1000);
        assertFalse(fixture.own.armed());
        assertEquals(1, fixture.own.claims().size());
        assertFalse(
                fixture.recovery.durablyDisarmed(),
                "the armed one may land over it, and an old section over the trailer");
        fixture.follow(0, table(Permit.epoch(9, 0), 3, record(false, PERMIT, null)));
        fixture.running = Set.of();
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        fixture.pass(1000);
        assertTrue(fixture.recovery.durablyDisarmed());
    }

    @Test
    void shouldStopAVmThatIsShutDownAndAnswer() {
        RecoveryFixture fixture = running();
        fixture.follow(0, table(EPOCH, 2, record(false, PERMIT, null)));
        assertEquals(ClaimState.STOPPING, fixture.own.claims().get(0).state());
        fixture.running = Set.of();
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        assertTrue(fixture.own.claims().isEmpty());
        assertEquals(List.of(new Answer(VM, PERMIT, Answer.Kind.STOPPED)), fixture.own.answers());
    }

    @Test
    void shouldRestartAGuestThatHaltedUnderItsDurableClaimEvenWithoutStatefile() {
        RecoveryFixture fixture = running();
        fixture.view.statefileUsable = false;
        fixture.running = Set.of();
        fixture.pass(2500);
        assertEquals(1, fixture.starts.size(), "another tool may have moved it, and nobody can be asked");
        fixture.sights = List.of(new VmSight(VM, VmState.HALTED, ""));
        fixture.pass(2500);
        assertEquals(2, fixture.starts.size());
        assertEquals(PERMIT, fixture.starts.get(1).permit());
    }

    @Test
    void shouldTakeUpNothingNewWithoutStatefile() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        fixture.follow(0, table(EPOCH, 1));
        fixture.view.statefileUsable = false;
        fixture.follow(0, table(EPOCH, 2, record(true, PERMIT, null)));
        fixture.pass(2000);
        assertTrue(fixture.starts.isEmpty());
        assertTrue(fixture.own.claims().isEmpty());
    }

    @Test
    void shouldStartNothingOnceItIsNoLongerOnline() {
        RecoveryFixture fixture = running();
        fixture.view.online = false;
        fixture.running = Set.of();
        fixture.pass(5000);
        assertEquals(1, fixture.starts.size());
    }

    @Test
    void shouldAnswerFailedAfterThreeFailedStarts() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        fixture.follow(0, table(EPOCH, 1, record(true, PERMIT, null)));
        for (int i = 0; i < 3; i++) {
            assertEquals(i + 1, fixture.starts.size());
            fixture.started(fixture.starts.get(i), CallOutcome.FAILED);
            fixture.pass(1500);
        }
        assertEquals(List.of(new Answer(VM, PERMIT, Answer.Kind.FAILED)), fixture.own.answers());
        assertTrue(fixture.own.claims().isEmpty());
        fixture.pass(3000);
        assertEquals(3, fixture.starts.size());
    }

    @Test
    void shouldKeepTheClaimOfAStartPastItsDeadlineUntilItReturnedAndAStopIsConfirmed() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        fixture.follow(0, table(EPOCH, 1, record(true, PERMIT, null)));
        fixture.started(fixture.starts.get(0), CallOutcome.TIMED_OUT);
        assertEquals(ClaimState.UNKNOWN, fixture.own.claims().get(0).state());
        fixture.follow(0, table(EPOCH, 2, record(false, PERMIT, null)));
        fixture.pass(5000);
        assertTrue(fixture.stops.isEmpty(), "the call has not returned");
        fixture.started(fixture.starts.get(0), CallOutcome.RETURNED_LATE);
        fixture.pass(1500);
        assertEquals(1, fixture.own.claims().size());
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        assertTrue(fixture.own.claims().isEmpty());
        assertEquals(PERMIT, fixture.own.answers().get(0).permit());
    }

    @Test
    void shouldClaimAnArrivingVmAndStartItOnlyUnderAPermitOfItsOwn() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        Permit source = new Permit(EPOCH, 1, 0, 5);
        Permit move = new Permit(EPOCH, 2, 1, RecoveryFixture.INCARNATION);
        Permit go = new Permit(EPOCH, 3, 1, RecoveryFixture.INCARNATION);
        fixture.follow(0, table(EPOCH, 1, record(true, source, move)));
        assertEquals(
                new Claim(VM, move, ClaimState.INCOMING), fixture.own.claims().get(0));
        fixture.follow(0, table(EPOCH, 2, record(true, move, move)));
        assertTrue(fixture.starts.isEmpty());
        fixture.follow(0, table(EPOCH, 3, record(true, go, null)));
        assertEquals(go, fixture.starts.get(0).permit());
    }

    @Test
    void shouldRefuseAnArrivingVmWhenItIsDisarmed() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        Permit source = new Permit(EPOCH, 1, 0, 5);
        Permit move = new Permit(EPOCH, 2, 1, RecoveryFixture.INCARNATION);
        fixture.follow(0, table(EPOCH, 1, record(true, source, move)));
        fixture.follow(0, table(EPOCH, 2, record(true, move, move)));
        assertEquals(1, fixture.own.claims().size());
        fixture.view.watchdogTimeoutMillis = 0;
        fixture.pass(500);
        assertTrue(fixture.own.claims().isEmpty());
        assertEquals(
                new Answer(VM, move, Answer.Kind.REFUSED), fixture.own.answers().get(0));
        fixture.view.watchdogTimeoutMillis = 2000;
        fixture.pass(500);
        assertTrue(fixture.own.claims().isEmpty(), "what is answered is over");
    }

    @Test
    void shouldLetAMovedVmGoAsItsSource() {
        RecoveryFixture fixture = running();
        Permit move = new Permit(EPOCH, 2, 0, 5);
        fixture.follow(0, table(EPOCH, 2, record(true, PERMIT, move)));
        fixture.pass(1500);
        assertTrue(fixture.stops.isEmpty());
        fixture.manifestWritesHang = true;
        fixture.follow(0, table(EPOCH, 3, record(true, move, move)));
        assertTrue(fixture.stops.isEmpty(), "STOPPING is not durable");
        fixture.manifestWritesHang = false;
        fixture.settle();
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        assertEquals(List.of(), fixture.own.claims());
    }

    @Test
    void shouldDropAnArrivingVmWhenTheMoveIsCancelled() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        Permit source = new Permit(EPOCH, 1, 0, 5);
        Permit move = new Permit(EPOCH, 2, 1, RecoveryFixture.INCARNATION);
        fixture.follow(0, table(EPOCH, 1, record(true, source, move)));
        fixture.follow(0, table(EPOCH, 2, record(true, source, null)));
        assertEquals(List.of(), fixture.own.claims());
        assertTrue(fixture.stops.isEmpty());
    }

    @Test
    void shouldClaimWhatTheHypervisorRunsUnasked() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        fixture.running = Set.of(VM);
        fixture.pass(1500);
        assertEquals(VM, fixture.own.foreign().get(0).vm());
        fixture.follow(0, table(EPOCH, 1, record(false, null, null)));
        assertEquals(VM, fixture.own.claims().get(0).vm());
        fixture.pass(1500);
        assertTrue(fixture.stops.isEmpty(), "it was never started by the pool");
        fixture.running = Set.of();
        fixture.pass(2500);
        assertEquals(List.of(), fixture.own.claims());
    }

    @Test
    void shouldWriteItsManifestAgainAndStartNothingBeforeWhenTheDiskHoldsAnother() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        Manifest last = fixture.own;
        fixture.own = Stored.manifest(1, 9, 40, 0, 1, true, 2000, 0, 4096, List.of(), List.of());
        fixture.manifestWritesHang = true;
        fixture.pass(6000);
        fixture.follow(0, table(EPOCH, 1, record(true, PERMIT, null)));
        assertEquals(1, fixture.warnings.size());
        assertTrue(fixture.starts.isEmpty());
        fixture.manifestWritesHang = false;
        fixture.settle();
        assertTrue(fixture.own.sequence() > last.sequence());
        assertEquals(1, fixture.starts.size());
    }

    @Test
    void shouldDisarmWithANewManifestTenMinutesAfterTheFailedWriteHasReturned() {
        RecoveryFixture fixture = running();
        fixture.writesFail = true;
        fixture.follow(0, table(Permit.epoch(9, 0), 2, record(true, PERMIT, null)));
        fixture.writesFail = false;
        fixture.view.hasHangingWrite = true;
        fixture.view.watchdogTimeoutMillis = 0;
        fixture.pass(100_000);
        fixture.view.hasHangingWrite = false;

        fixture.pass(595_000);
        assertFalse(fixture.recovery.durablyDisarmed());
        fixture.manifestWritesHang = true;
        fixture.pass(20_000);
        assertFalse(fixture.recovery.durablyDisarmed(), "the late write may be what the disk has now");
        fixture.manifestWritesHang = false;
        fixture.pass(1_000);
        assertTrue(fixture.recovery.durablyDisarmed());
    }

    @Test
    void shouldKeepAnEmptyHostArmedAfterAFailedWriteWhileHaIsOff() {
        RecoveryFixture fixture = emptyAndDisarmingWhileHaIsOff(true);

        fixture.pass(595_000);
        assertFalse(fixture.recovery.durablyDisarmed(), "it would start VMs, and the late write says that it is armed");
        fixture.pass(20_000);
        assertTrue(fixture.recovery.durablyDisarmed());
    }

    @Test
    void shouldDisarmAnEmptyHostAtOnceIfItLeavesOrNoWriteHasFailed() {
        RecoveryFixture leaving = emptyAndDisarmingWhileHaIsOff(true);
        leaving.view.online = false;
        leaving.view.leaves = true;
        leaving.pass(1_000);

        assertTrue(leaving.recovery.durablyDisarmed());
        assertTrue(emptyAndDisarmingWhileHaIsOff(false).recovery.durablyDisarmed());
    }

    private static RecoveryFixture emptyAndDisarmingWhileHaIsOff(boolean hasFailedWrite) {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        fixture.writesFail = hasFailedWrite;
        fixture.follow(
                0,
                new PoolTable(
                        EPOCH, 1, false, 1, List.of(), List.of(), true, PoolIntent.NONE, Attributes.NONE, List.of()));
        fixture.writesFail = false;
        fixture.view.watchdogTimeoutMillis = 0;
        fixture.pass(2_000);
        return fixture;
    }
}
