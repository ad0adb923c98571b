package dev.liveset.recovery.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A member whose VMs are also moved, stopped and started by people and other tools. */
class ExternalToolsTest {
    private static final VmId VM = new VmId(0, 1);
    private static final long EPOCH = Permit.epoch(1, 0);
    private static final Permit PERMIT = new Permit(EPOCH, 1, 1, RecoveryFixture.INCARNATION);
    private static final Permit ELSEWHERE = new Permit(EPOCH, 1, 0, 5);

    private final RecoveryFixture fixture = RecoveryFixture.online(1, 3, RecoveryRules.ALL);

    private static VmRecord record(Permit assignment, Permit move) {
        return MasterFixture.vm(VM, 512, VmRecord.Protection.RESTART)
                .withDesired(true)
                .withAssignment(assignment)
                .withMove(move);
    }

    private void follow(long sequence, VmRecord record) {
        fixture.follow(0, Stored.table(EPOCH, sequence, true, 1, List.of(), List.of(record)));
    }

    private void runs() {
        follow(1, record(PERMIT, null));
        fixture.running = Set.of(VM);
        fixture.started(fixture.starts.get(0), CallOutcome.DONE);
        fixture.pass(2000);
        assertEquals(ClaimState.RUNNING, fixture.own.claims().get(0).state());
    }

    private void claims(int host, Permit permit, ClaimState state) {
        Manifest last = fixture.peers.get(host);
        fixture.peer(host, 5, last.sequence() + 1, true, EPOCH, List.of(new Claim(VM, permit, state)), List.of());
    }

    private void sees(VmState state) {
        fixture.sights = List.of(new VmSight(VM, state, ""));
        fixture.pass(2000);
    }

    @Test
    void shouldLeaveAVmWhereAnotherToolHasMovedIt() {
        runs();
        claims(2, new Permit(0, 0, 2, 5), ClaimState.RUNNING);
        fixture.running = Set.of();
        fixture.pass(3000);
        assertEquals(1, fixture.starts.size());
        assertEquals(List.of(), fixture.own.claims());
        assertEquals(
                List.of(new Answer(VM, PERMIT, Answer.Kind.STOPPED)),
                fixture.own.answers(),
                "the master may give it on");
        assertInstanceOf(PoolNews.MovedByOthers.class, fixture.news.get(0));
    }

    /** The claim of a destination stays what it is when another tool brings the VM there before the pool does. */
    @Test
    void shouldNotStartAMissingVmAgainWhileAnotherHostExpectsIt() {
        runs();
        claims(2, new Permit(EPOCH, 2, 2, 5), ClaimState.INCOMING);
        fixture.running = Set.of();
        fixture.pass(20_000);
        assertEquals(1, fixture.starts.size());

        fixture.peer(2, 5, fixture.peers.get(2).sequence() + 1, true, EPOCH, List.of(), List.of());
        fixture.pass(2000);
        assertEquals(2, fixture.starts.size(), "the move was called off, and the VM is not there");
    }

    /** It may have come to a host that has not looked since. */
    @Test
    void shouldStartAMissingVmAgainOnlyWhenAllHaveLookedSince() {
        runs();
        fixture.peersList = false;
        fixture.running = Set.of();
        fixture.pass(20_000);
        assertEquals(1, fixture.starts.size());
        assertEquals(ClaimState.UNKNOWN, fixture.own.claims().get(0).state(), "others read that it may be anywhere");
        fixture.peersList = true;
        fixture.pass(2000);
        assertEquals(2, fixture.starts.size());
    }

    @Test
    void shouldNotStartAVmThatWentToNobodyWhomThePoolKnows() {
        runs();
        sees(VmState.MIGRATED);
        fixture.pass(60_000);
        assertEquals(1, fixture.starts.size());
        fixture.leave(2);
        fixture.pass(2000);
        assertEquals(1, fixture.starts.size(), "the loss of a host does not show where the VM went");
    }

    @Test
    void shouldStartAHaltedVmAgainUnlessItsOwnerWantsItDown() {
        runs();
        sees(VmState.HALTED);
        assertEquals(2, fixture.starts.size());
        fixture.sights = null;
        fixture.started(fixture.starts.get(1), CallOutcome.DONE);
        follow(2, record(PERMIT, null).withHaltedStaysDown(true));
        fixture.pass(2000);
        sees(VmState.HALTED);
        assertEquals(2, fixture.starts.size());
        assertEquals(List.of(new Answer(VM, PERMIT, Answer.Kind.HALTED)), fixture.own.answers());
    }

    @Test
    void shouldLeaveAHaltedVmDownIfThePoolSaysSo() {
        runs();
        Attributes pool = Attributes.NONE.with(Attribute.HALTED_STAY_DOWN, true);
        fixture.follow(
                0,
                new PoolTable(
                        EPOCH,
                        2,
                        true,
                        1,
                        List.of(),
                        List.of(record(PERMIT, null)),
                        false,
                        PoolIntent.NONE,
                        pool,
                        List.of()));
        sees(VmState.HALTED);
        assertEquals(1, fixture.starts.size());
        assertEquals(List.of(new Answer(VM, PERMIT, Answer.Kind.HALTED)), fixture.own.answers());
    }

    @Test
    void shouldStartACrashedVmAgainEvenWhenAHaltedOneStaysDown() {
        follow(1, record(PERMIT, null).withHaltedStaysDown(true));
        fixture.running = Set.of(VM);
        fixture.started(fixture.starts.get(0), CallOutcome.DONE);
        sees(VmState.FAILED);
        assertEquals(2, fixture.starts.size());
    }

    @Test
    void shouldLeaveASavedVmDown() {
        runs();
        sees(VmState.SAVED);
        assertEquals(1, fixture.starts.size(), "a start from its disks would lose what was saved");
        assertEquals(Answer.Kind.HALTED, fixture.own.answers().get(0).kind());
    }

    @Test
    void shouldTellThatAVmIsPausedAndGoesOn() {
        runs();
        sees(VmState.PAUSED);
        assertTrue(assertInstanceOf(PoolNews.Paused.class, fixture.news.get(0)).paused());
        sees(VmState.RUNNING);
        assertFalse(assertInstanceOf(PoolNews.Paused.class, fixture.news.get(1)).paused());
        assertEquals(2, fixture.news.size());
        assertEquals(1, fixture.starts.size());
    }

    @Test
    void shouldStopASecondCopyThatNobodyAskedFor() {
        follow(1, record(ELSEWHERE, null));
        claims(0, ELSEWHERE, ClaimState.RUNNING);
        fixture.running = Set.of(VM);
        fixture.pass(8000);
        PoolNews.TwoCopies told = assertInstanceOf(PoolNews.TwoCopies.class, fixture.news.get(0));
        assertEquals(List.of(1, 0), List.of(told.host(), told.other()));
        assertEquals(1, fixture.stops.size());
    }

    @Test
    void shouldNotStopAVmThatIsStillArriving() {
        follow(1, record(ELSEWHERE, null));
        claims(0, ELSEWHERE, ClaimState.RUNNING);
        sees(VmState.ARRIVING);
        fixture.pass(60_000);
        assertEquals(List.of(), fixture.stops);
    }

    @Test
    void shouldGiveTheSourceTimeToLetGoAfterALongMigration() {
        follow(1, record(ELSEWHERE, null));
        claims(0, ELSEWHERE, ClaimState.RUNNING);
        sees(VmState.ARRIVING);
        fixture.pass(60_000);

        sees(VmState.RUNNING);
        fixture.pass(1000);
        assertEquals(List.of(), fixture.stops);

        fixture.pass(8000);
        assertEquals(1, fixture.stops.size());
    }

    @Test
    void shouldRestartACrashedGuestOnlyOnAFreshListing() {
        runs();
        sees(VmState.CRASHED);
        fixture.started(fixture.starts.get(1), CallOutcome.DONE);
        sees(VmState.CRASHED);
        assertEquals(2, fixture.starts.size(), "the second restart waits");

        fixture.sights = List.of(new VmSight(VM, VmState.MIGRATED, ""));
        fixture.pass(10_000);

        assertEquals(2, fixture.starts.size());
    }

    @Test
    void shouldHandBackAVmThatEndsSoonAfterEveryStart() {
        runs();
        fixture.sights = List.of(new VmSight(VM, VmState.FAILED, ""));
        int answered = 1;
        for (int seconds = 0; seconds < 600; seconds++) {
            if (fixture.starts.size() > answered) {
                fixture.started(fixture.starts.get(answered++), CallOutcome.DONE);
            }
            fixture.pass(1000);
        }
        assertEquals(3, fixture.starts.size());
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        fixture.pass(1000);
        assertEquals(Answer.Kind.FAILED, fixture.own.answers().get(0).kind());
        assertEquals(
                1,
                fixture.news.stream()
                        .filter(PoolNews.KeepsEnding.class::isInstance)
                        .count());
    }

    @Test
    void shouldTellOnceThatTheHypervisorIsSilentAndThatItAnswersAgain() {
        runs();
        fixture.running = null;
        fixture.pass(8000);
        assertEquals(List.of(), fixture.news);
        fixture.pass(4000);
        assertTrue(assertInstanceOf(PoolNews.HypervisorSilent.class, fixture.news.get(0))
                .silent());
        fixture.running = Set.of(VM);
        fixture.pass(4000);
        assertFalse(assertInstanceOf(PoolNews.HypervisorSilent.class, fixture.news.get(1))
                .silent());
        assertEquals(2, fixture.news.size());
    }

    @Test
    void shouldLetVmsThatThePoolDoesNotKnowBlockNothing() {
        follow(1, record(ELSEWHERE, null));
        fixture.running = Set.of(new VmId(0, 99));
        fixture.pass(2000);
        assertEquals(List.of(), fixture.own.claims());
        assertEquals(1, fixture.own.foreign().size());
        assertFalse(fixture.recovery.hostsPoolVms());
    }
}
