package dev.liveset.recovery.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.local.VmCalls;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A member's calls to its hypervisor and what it makes of the lists of what runs (E3, E5). */
class CallStoriesTest {
    private static final VmId VM = new VmId(0, 1);
    private static final VmId OTHER = new VmId(0, 2);
    private static final long EPOCH = Permit.epoch(3, 0);
    private static final Permit PERMIT = new Permit(EPOCH, 1, 1, RecoveryFixture.INCARNATION);

    private static VmRecord record(boolean running, Permit assignment) {
        return Stored.vm(VM, "vm", 512, VmRecord.Protection.RESTART, 1, 0, -1L, 0, false, running, assignment, null);
    }

    private static PoolTable table(long sequence, VmRecord... vms) {
        return Stored.table(EPOCH, sequence, true, 1, List.of(), List.of(vms));
    }

    private static RecoveryFixture starting() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        fixture.follow(0, table(1, record(true, PERMIT)));
        assertEquals(1, fixture.starts.size());
        return fixture;
    }

    private static RecoveryFixture running() {
        RecoveryFixture fixture = starting();
        fixture.running = Set.of(VM);
        fixture.started(fixture.starts.get(0), CallOutcome.DONE);
        fixture.pass(2000);
        return fixture;
    }

    private static ClaimState state(RecoveryFixture fixture) {
        return fixture.own.claims().get(0).state();
    }

    @Test
    void shouldTryAFailedStartAgainAfterASecondAndNoSooner() {
        RecoveryFixture fixture = starting();
        fixture.pass(250);
        fixture.started(fixture.starts.get(0), CallOutcome.FAILED);
        fixture.pass(900);
        assertEquals(1, fixture.starts.size());
        fixture.leap(99);
        assertEquals(1, fixture.starts.size());
        fixture.leap(1);
        assertEquals(2, fixture.starts.size());
        fixture.leap(60_000);
        assertEquals(2, fixture.starts.size(), "a call that has not come back is under way");
    }

    @Test
    void shouldTryAFailedStopAgainAfterASecond() {
        RecoveryFixture fixture = running();
        fixture.follow(0, table(2, record(false, PERMIT)));
        fixture.stopped(fixture.stops.get(0), CallOutcome.FAILED);
        fixture.pass(900);
        assertEquals(1, fixture.stops.size());
        fixture.leap(100);
        assertEquals(2, fixture.stops.size());
        assertEquals(ClaimState.STOPPING, state(fixture));
    }

    @Test
    void shouldNotKnowWhetherAVmRunsWhoseStopPassedItsDeadline() {
        RecoveryFixture fixture = running();
        fixture.follow(0, table(2, record(false, PERMIT)));
        fixture.stopped(fixture.stops.get(0), CallOutcome.TIMED_OUT);
        assertEquals(ClaimState.UNKNOWN, state(fixture));
        fixture.running = Set.of();
        fixture.pass(5000);
        assertEquals(1, fixture.stops.size(), "it has not come back");
        assertEquals(1, fixture.own.claims().size(), "only a confirmed stop ends the claim");
        fixture.stopped(fixture.stops.get(0), CallOutcome.RETURNED_LATE);
        fixture.pass(1000);
        fixture.stopped(fixture.stops.get(1), CallOutcome.DONE);
        assertEquals(List.of(), fixture.own.claims());
        assertEquals(List.of(new Answer(VM, PERMIT, Answer.Kind.STOPPED)), fixture.own.answers());
    }

    @Test
    void shouldAnswerFailedOnlyAfterAStopOnceAStartWasInDoubt() {
        RecoveryFixture fixture = starting();
        fixture.started(fixture.starts.get(0), CallOutcome.TIMED_OUT);
        fixture.started(fixture.starts.get(0), CallOutcome.RETURNED_LATE);
        for (int failure = 1; failure < VmCalls.MAX_FAILURES; failure++) {
            fixture.pass(4000);
            fixture.started(fixture.starts.get(failure), CallOutcome.FAILED);
        }
        assertEquals(List.of(), fixture.own.answers());
        fixture.pass(1500);
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        assertEquals(List.of(new Answer(VM, PERMIT, Answer.Kind.FAILED)), fixture.own.answers());
    }

    @Test
    void shouldNotTakeALateCallsEndForTheCallThatIsUnderWay() {
        RecoveryFixture fixture = starting();
        RecoveryFixture.Call first = fixture.starts.get(0);
        fixture.started(first, CallOutcome.FAILED);
        fixture.pass(1500);
        fixture.started(first, CallOutcome.DONE);
        assertEquals(ClaimState.CLAIMED, state(fixture));
        fixture.stopped(first, CallOutcome.DONE);
        assertEquals(1, fixture.own.claims().size());
    }

    @Test
    void shouldAskTheHypervisorOnceASecondWhatRuns() {
        RecoveryFixture fixture = running();
        fixture.pass(1000);
        int before = fixture.listsAsked;
        fixture.leap(999);
        int soon = fixture.listsAsked;
        fixture.leap(1);
        assertEquals(before + 1, Math.max(soon, fixture.listsAsked));
        fixture.pass(10_000);
        assertEquals(before + 11, fixture.listsAsked);
        fixture.listsHang = true;
        fixture.pass(10_000);
        assertTrue(fixture.listsAsked <= before + 12, "one list at a time");
    }

    @Test
    void shouldNotMissAVmInAListThatWasAskedForBeforeItsStartEnded() {
        RecoveryFixture fixture = starting();
        fixture.listsHang = true;
        fixture.running = Set.of();
        fixture.pass(1500);
        fixture.started(fixture.starts.get(0), CallOutcome.DONE);
        fixture.listsHang = false;
        fixture.settle();
        assertEquals(1, fixture.starts.size(), "that list says nothing of it");
        fixture.running = Set.of(VM);
        fixture.pass(3000);
        assertEquals(1, fixture.starts.size());
        fixture.running = Set.of();
        fixture.pass(1000);
        assertEquals(2, fixture.starts.size());
    }

    @Test
    void shouldNotFindAVmInAListThatWasAskedForBeforeItsStopEnded() {
        RecoveryFixture fixture = running();
        fixture.listsHang = true;
        fixture.pass(1500);
        fixture.follow(0, table(2, record(false, PERMIT)));
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        assertEquals(List.of(), fixture.own.claims());
        fixture.listsHang = false;
        fixture.settle();
        assertEquals(List.of(), fixture.own.claims(), "that list may be of the time before");
        fixture.running = Set.of();
        fixture.pass(3000);
        fixture.running = Set.of(VM);
        fixture.pass(1000);
        assertEquals(ClaimState.RUNNING, state(fixture), "somebody has started it by hand");
    }

    @Test
    void shouldClaimWhatStillRunsAfterItsStopWasConfirmed() {
        RecoveryFixture fixture = running();
        fixture.follow(0, table(2, record(false, PERMIT)));
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        fixture.pass(1000);
        assertEquals(
                VM, fixture.own.claims().get(0).vm(), "a newer list shows it: what runs is claimed, whoever runs it");
    }

    @Test
    void shouldClaimNoMoreThanTheDiskWasFormattedForAndSaySo() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        Set<VmId> many = new TreeSet<>();
        for (int i = 1; i <= 8; i++) {
            many.add(new VmId(0, i));
        }
        fixture.running = many;
        fixture.pass(1500);
        assertEquals(8, fixture.own.foreign().size());
        assertEquals(List.of(), fixture.warnings);
        many.add(new VmId(0, 9));
        fixture.pass(5000);
        assertEquals(8, fixture.own.foreign().size());
        assertEquals(1, fixture.warnings.size());
        assertTrue(fixture.warnings.get(0).contains("(8)"), fixture.warnings.get(0));
        Permit permit = new Permit(EPOCH, 1, 1, RecoveryFixture.INCARNATION);
        VmRecord ninth = Stored.vm(
                new VmId(0, 10), "vm", 1, VmRecord.Protection.RESTART, 0, 0, -1L, 0, false, true, permit, null);
        fixture.follow(0, table(1, ninth));
        assertEquals(new VmId(0, 10), fixture.starts.get(0).vm(), "foreign domains take no room from the pool's VMs");
        assertEquals(7, fixture.own.foreign().size());
    }

    @Test
    void shouldBelieveNothingOfAListThatTheHypervisorCouldNotGive() {
        RecoveryFixture fixture = running();
        fixture.running = null;
        fixture.pass(5000);
        assertEquals(1, fixture.starts.size());
        assertEquals(ClaimState.RUNNING, state(fixture));
    }

    @Test
    void shouldStartNothingWhileItsManifestOnTheDiskIsAnother() {
        RecoveryFixture fixture = starting();
        fixture.pass(4500);
        fixture.started(fixture.starts.get(0), CallOutcome.FAILED);
        fixture.manifestWritesHang = true;
        fixture.own = Stored.manifest(1, 9, 40, 0, 1, true, 2000, 0, 4096, List.of(), List.of());
        fixture.pass(6000);
        assertEquals(1, fixture.warnings.size());
        assertEquals(1, fixture.starts.size(), "whoever reads the disk now does not know of the claim");
        fixture.manifestWritesHang = false;
        fixture.settle();
        assertEquals(2, fixture.starts.size());
    }

    @Test
    void shouldForgetAnAnswerOnceTheTableNoLongerNamesItsPermit() {
        RecoveryFixture fixture = running();
        fixture.follow(0, table(2, record(false, PERMIT)));
        fixture.running = Set.of();
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        fixture.follow(0, table(3, record(false, PERMIT)));
        assertEquals(1, answersWrittenNext(fixture).size());
        fixture.follow(0, table(4, record(true, new Permit(EPOCH, 2, 0, 5))));
        assertEquals(List.of(), answersWrittenNext(fixture));
    }

    /** Forgetting costs no write of its own: something else is written. */
    private static List<Answer> answersWrittenNext(RecoveryFixture fixture) {
        long sequence = fixture.own.sequence();
        fixture.view.watchdogTimeoutMillis++;
        fixture.settle();
        assertTrue(fixture.own.sequence() > sequence);
        return fixture.own.answers();
    }

    @Test
    void shouldKeepTheAnswerToAMoveAsLongAsTheTableNamesIt() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        Permit source = new Permit(EPOCH, 1, 0, 5);
        Permit move = new Permit(EPOCH, 2, 1, RecoveryFixture.INCARNATION - 1);
        VmRecord moving = record(true, source).withMove(move);
        fixture.follow(0, table(1, moving));
        assertEquals(List.of(new Answer(VM, move, Answer.Kind.REFUSED)), fixture.own.answers());
        fixture.follow(0, table(2, moving, other()));
        assertEquals(1, answersWrittenNext(fixture).size());
        fixture.follow(0, table(3, record(true, source)));
        assertEquals(List.of(), answersWrittenNext(fixture));
    }

    private static VmRecord other() {
        return Stored.vm(OTHER, "o", 1, VmRecord.Protection.RESTART, 0, 0, -1L, 0, false, false, null, null);
    }

    @Test
    void shouldRefuseANewPermitForAVmThatRunsHereWhenItMayNotTakeIt() {
        RecoveryFixture fixture = running();
        Permit stale = new Permit(EPOCH, 2, 1, RecoveryFixture.INCARNATION - 1);
        fixture.follow(0, table(2, record(true, stale)));
        assertEquals(List.of(new Answer(VM, stale, Answer.Kind.REFUSED)), fixture.own.answers());
        assertEquals(PERMIT, fixture.own.claims().get(0).permit());
        long sequence = fixture.own.sequence();
        fixture.pass(500);
        assertEquals(sequence, fixture.own.sequence(), "answered once");
        Permit good = new Permit(EPOCH, 3, 1, RecoveryFixture.INCARNATION);
        fixture.follow(0, table(3, record(true, good)));
        assertEquals(good, fixture.own.claims().get(0).permit());
    }

    @Test
    void shouldTakeANewPermitForAVmThatIsShutDownHere() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        fixture.running = Set.of(VM);
        fixture.pass(1500);
        fixture.follow(0, table(1, record(false, PERMIT)));
        assertEquals(PERMIT, fixture.stops.get(0).permit());
    }

    @Test
    void shouldRefuseAPermitForAnArrivingVmThatIsShutDownMeanwhile() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        Permit source = new Permit(EPOCH, 1, 0, 5);
        Permit move = new Permit(EPOCH, 2, 1, RecoveryFixture.INCARNATION);
        Permit go = new Permit(EPOCH, 3, 1, RecoveryFixture.INCARNATION);
        fixture.follow(0, table(1, record(true, source).withMove(move)));
        assertEquals(ClaimState.INCOMING, state(fixture));
        fixture.follow(0, table(2, record(false, go)));
        assertEquals(List.of(), fixture.own.claims());
        assertEquals(List.of(), fixture.starts);
    }

    @Test
    void shouldWriteAManifestAgainThatFailedAFifthOfASecondAgo() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 2, RecoveryRules.ALL);
        fixture.pass(250);
        fixture.writesFail = true;
        fixture.follow(0, table(1, record(true, PERMIT)));
        fixture.writesFail = false;
        fixture.leap(199);
        assertEquals(List.of(), fixture.starts);
        fixture.leap(1);
        assertEquals(1, fixture.starts.size());
    }
}
