package dev.liveset.member.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolStatusBuilder;
import dev.liveset.internal.Phase;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.TestMachine;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.member.journal.JournalLog;
import dev.liveset.member.view.PoolPicture;
import dev.liveset.member.view.StoredEvent;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.ManifestBuilder;
import dev.liveset.recovery.table.Stored;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventGateTest {
    private static final int SELF = 0;
    private static final int OTHER = 1;
    private static final VmId VM = new VmId(0, 1);
    private static final Permit ON_SECOND_HOST = new Permit(64, 2, 1, 5);
    private static final Permit ON_THIRD_HOST = new Permit(64, 1, 2, 5);

    private static final PoolConfig POOL = new PoolConfig(
            "Test",
            Generation.parse("6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b77"),
            IntStream.rangeClosed(1, 3)
                    .mapToObj(n -> new HostConfig(HostId.of(new UUID(n, n)), "h" + n, List.of()))
                    .toList(),
            TestMachine.TIMINGS,
            PoolConfig.Mode.STRICT);

    private final JournalLog log = new JournalLog();
    private final EventGate gate = new EventGate();
    private long now = 1_000_000;
    private long nanos;
    private long liveset = 0b111;
    private PoolConfig pool = POOL;
    private UnaryOperator<PoolStatusBuilder> status = healthy -> healthy;
    private long table = 1;
    private long copiedStamp;
    private long position;
    private List<VmRecord> vms = List.of();
    private List<Manifest> manifests = List.of();

    private void ofVm(int author, JournalEvent.Type type, long ofTable) {
        log.record(author, JournalEntry.of(type, now, "").about(VM, "vm").with(Field.TABLE, ofTable), now);
    }

    private void ofThirdHost(JournalEvent.Type type) {
        log.record(OTHER, JournalEntry.of(type, now, "").about(POOL.host(2)), now);
    }

    private void ofVmOnThirdHost(JournalEvent.Type type) {
        vms = List.of(VmRecord.agile(VM, "vm", 64, VmRecord.Protection.RESTART)
                .withDesired(true)
                .withAssignment(ON_THIRD_HOST));
        log.record(OTHER, JournalEntry.of(type, now, "").about(VM, "vm").about(POOL.host(2)), now);
    }

    private void thirdHostClaims(Claim... claims) {
        manifests = IntStream.range(0, 3)
                .mapToObj(host -> ManifestBuilder.ofHost(host)
                        .incarnation(ON_THIRD_HOST.incarnation())
                        .armed(true)
                        .claims(host == 2 ? List.of(claims) : List.of())
                        .build())
                .toList();
    }

    private List<JournalEvent.Type> read() {
        PoolPicture picture = new PoolPicture(
                pool,
                status.apply(PoolStatusBuilder.ofLiveset(liveset))
                        .table(Stored.table(64, table, true, 0, List.of(), vms))
                        .build(),
                manifests);
        gate.advance(log, picture, copiedStamp, nanos);
        List<JournalEvent> passed = StoredEvent.of(gate.passed(log.after(position, now), position));
        passed.forEach(event -> position = event.position());
        return passed.stream().map(JournalEvent::type).toList();
    }

    @Test
    void shouldHoldAnEventAndThoseBehindItUntilThisHostHasItsTable() {
        ofVm(OTHER, JournalEvent.Type.VM_NOTICE, 1);
        ofVm(OTHER, JournalEvent.Type.VM_STOPPED, 2);
        ofVm(OTHER, JournalEvent.Type.VM_NOTICE, 1);

        assertEquals(List.of(JournalEvent.Type.VM_NOTICE), read());
        table = 2;
        assertEquals(List.of(JournalEvent.Type.VM_STOPPED, JournalEvent.Type.VM_NOTICE), read());
    }

    @Test
    void shouldHoldAnOwnEventUntilAnotherHostHasItOrNoneIsLeft() {
        ofVm(SELF, JournalEvent.Type.VM_NOTICE, 1);
        ofVm(SELF, JournalEvent.Type.VM_STARTED, 1);
        assertEquals(List.of(JournalEvent.Type.VM_NOTICE), read());

        copiedStamp = log.history().get(1).entry().stamp();
        ofVm(SELF, JournalEvent.Type.VM_STOPPED, 1);
        assertEquals(List.of(JournalEvent.Type.VM_STARTED), read());

        liveset = 0b001;
        assertEquals(List.of(JournalEvent.Type.VM_STOPPED), read());
    }

    @Test
    void shouldHoldAFailureUntilThisHostHasRemovedThatHostOrItIsBack() {
        ofThirdHost(JournalEvent.Type.HOST_FAILED);
        assertEquals(List.of(), read());
        ofThirdHost(JournalEvent.Type.HOST_JOINED);
        assertEquals(List.of(JournalEvent.Type.HOST_FAILED, JournalEvent.Type.HOST_JOINED), read());

        ofThirdHost(JournalEvent.Type.HOST_FAILED);
        assertEquals(List.of(), read());
        liveset = 0b011;
        assertEquals(List.of(JournalEvent.Type.HOST_FAILED), read());
    }

    @Test
    void shouldHoldACrashUntilTheManifestsNoLongerShowTheVmRunning() {
        ofVmOnThirdHost(JournalEvent.Type.VM_DOWN);
        assertEquals(List.of(), read());
        assertTrue(gate.needsManifests());

        thirdHostClaims(new Claim(VM, ON_THIRD_HOST, ClaimState.RUNNING));
        assertEquals(List.of(), read());

        thirdHostClaims();
        assertEquals(List.of(JournalEvent.Type.VM_DOWN), read());
    }

    @Test
    void shouldHoldAMigrationUntilTheManifestOfItsDestinationShowsTheVmRunning() {
        ofVmOnThirdHost(JournalEvent.Type.VM_MIGRATED);
        thirdHostClaims();
        assertEquals(List.of(), read());

        thirdHostClaims(new Claim(VM, ON_THIRD_HOST, ClaimState.RUNNING));
        assertEquals(List.of(JournalEvent.Type.VM_MIGRATED), read());
    }

    @Test
    void shouldHoldAMigrationUntilTheTableHasEndedItAndTheDestinationHasItsPermit() {
        ofVmOnThirdHost(JournalEvent.Type.VM_MIGRATED);
        VmRecord arrived = vms.get(0);
        VmRecord onSource = arrived.withAssignment(ON_SECOND_HOST);
        thirdHostClaims(new Claim(VM, ON_THIRD_HOST, ClaimState.RUNNING));
        for (VmRecord behind : List.of(onSource, onSource.withMove(ON_THIRD_HOST))) {
            vms = List.of(behind);
            assertEquals(List.of(), read());
            assertFalse(gate.needsManifests());
        }

        vms = List.of(arrived.withAssignment(new Permit(64, 3, 2, 5)));
        assertEquals(List.of(), read());
        assertTrue(gate.needsManifests());
    }

    @ParameterizedTest
    @ValueSource(strings = {"moves on", "is stopped", "is removed", "loses its host"})
    void shouldNotHoldAMigrationThatNoViewWillShow(String since) {
        ofVmOnThirdHost(JournalEvent.Type.VM_MIGRATED);
        thirdHostClaims();
        switch (since) {
            case "moves on" -> vms = List.of(vms.get(0).withMove(ON_SECOND_HOST));
            case "is stopped" -> vms = List.of(vms.get(0).withDesired(false));
            case "is removed" -> vms = List.of();
            default -> liveset = 0b011;
        }

        assertEquals(List.of(JournalEvent.Type.VM_MIGRATED), read());
    }

    @Test
    void shouldNotHoldTheCrashOfARemovedVm() {
        ofVmOnThirdHost(JournalEvent.Type.VM_DOWN);
        vms = List.of();

        assertEquals(List.of(JournalEvent.Type.VM_DOWN), read());
    }

    @Test
    void shouldHoldTheNewsOfAHostUntilTheViewShowsEachStage() {
        pool = POOL.withoutHost(POOL.host(2).id());
        liveset = 0b011;
        assertHeldUntil(JournalEvent.Type.HOST_ADDED, () -> pool = POOL);
        assertHeldUntil(JournalEvent.Type.HOST_JOINED, () -> liveset = 0b111);
        assertHeldUntil(JournalEvent.Type.MASTER_CHANGED, () -> status = healthy -> healthy.master(2));
        assertHeldUntil(JournalEvent.Type.HOST_LEFT, () -> liveset = 0b011);
        assertHeldUntil(
                JournalEvent.Type.HOST_REMOVED,
                () -> pool = POOL.withoutHost(POOL.host(2).id()));
    }

    private void assertHeldUntil(JournalEvent.Type type, Runnable change) {
        ofThirdHost(type);
        assertEquals(List.of(), read());
        change.run();
        assertEquals(List.of(type), read());
    }

    @Test
    void shouldTreatTheFirstSlotLikeAnyOther() {
        status = healthy -> healthy.host(2);
        log.record(OTHER, JournalEntry.of(JournalEvent.Type.HOST_ADDED, now, "").about(POOL.host(0)), now);
        assertEquals(List.of(JournalEvent.Type.HOST_ADDED), read());

        for (JournalEvent.Type type : List.of(JournalEvent.Type.HOST_FAILED, JournalEvent.Type.HOST_REMOVED)) {
            log.record(OTHER, JournalEntry.of(type, now, "").about(POOL.host(0)), now);
            assertEquals(List.of(), read());
        }
    }

    @Test
    void shouldNotWaitForAViewThatSaysItIsStale() {
        assertHeldUntil(JournalEvent.Type.HOST_FAILED, () -> status = healthy -> healthy.statefileAccess(false));
    }

    @Test
    void shouldNotCountTheTimeInWhichTheViewWaitsForTheFaultHandler() {
        ofThirdHost(JournalEvent.Type.HOST_FAILED);
        assertEquals(List.of(), read());

        status = healthy -> healthy.phase(Phase.FH1);
        nanos += EventGate.LONGEST_WAIT_NANOS;
        assertEquals(List.of(), read());

        status = healthy -> healthy;
        nanos += EventGate.LONGEST_WAIT_NANOS - 1;
        assertEquals(List.of(), read());
        nanos++;
        assertEquals(List.of(JournalEvent.Type.HOST_FAILED), read());
    }

    @Test
    void shouldWaitForTwoHeartbeatTimeoutsIfThatIsLonger() {
        pool = POOL.withTimings(TimingPresets.xenserver(60));
        long limitNanos = 2 * pool.timings().heartbeatTimeoutNanos();
        ofThirdHost(JournalEvent.Type.HOST_FAILED);
        assertEquals(List.of(), read());

        nanos += limitNanos - 1;
        assertEquals(List.of(), read());
        nanos++;
        assertEquals(List.of(JournalEvent.Type.HOST_FAILED), read());
    }

    @Test
    void shouldSayWhetherEventsHavePassedSoThatReadersAreWoken() {
        assertFalse(gate.advance(log, null, copiedStamp, nanos));

        ofThirdHost(JournalEvent.Type.HOST_FAILED);
        assertTrue(gate.advance(log, null, copiedStamp, nanos));
        assertEquals(log.position(), gate.position());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -3_600_000, 3_600_000})
    void shouldHoldEachEventForThirtySecondsAtMostHoweverTheClockIsSet(long stepMillis) {
        ofVm(OTHER, JournalEvent.Type.VM_STARTED, 2);
        assertEquals(List.of(), read());
        now += stepMillis;
        nanos += EventGate.LONGEST_WAIT_NANOS - 1;
        ofVm(OTHER, JournalEvent.Type.VM_STOPPED, 2);
        assertEquals(List.of(), read());
        nanos++;
        assertEquals(List.of(JournalEvent.Type.VM_STARTED), read());
        nanos += EventGate.LONGEST_WAIT_NANOS;
        assertEquals(List.of(JournalEvent.Type.VM_STOPPED), read());
    }

    @Test
    void shouldGiveOneGapWhileTheEventBehindItWaits() {
        ofVm(OTHER, JournalEvent.Type.VM_STARTED, 2);
        // As on a host that copies a long journal at once.
        for (int count = 0; count < 12_000; count++) {
            ofVm(OTHER, JournalEvent.Type.VM_NOTICE, 1);
        }

        assertEquals(List.of(), read());
        table = 2;
        assertEquals(
                List.of(JournalEvent.Type.GAP, JournalEvent.Type.VM_STARTED, JournalEvent.Type.VM_NOTICE),
                read().subList(0, 3));
    }

    @Test
    void shouldReportAProblemButNothingElseWithoutACopyWhileItHearsNoOtherHost() {
        status = healthy -> healthy.hbdomain(0b001);
        log.record(
                SELF, JournalEntry.of(JournalEvent.Type.PROBLEM_RAISED, now, "").with(Field.KEY, "network"), now);
        ofVm(SELF, JournalEvent.Type.VM_STARTED, 1);

        assertEquals(List.of(JournalEvent.Type.PROBLEM_RAISED), read());
    }
}
