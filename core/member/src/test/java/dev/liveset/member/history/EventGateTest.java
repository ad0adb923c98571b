package dev.liveset.member.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolStatusBuilder;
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
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventGateTest {
    private static final int SELF = 0;
    private static final int OTHER = 1;
    private static final VmId VM = new VmId(0, 1);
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
                POOL,
                PoolStatusBuilder.ofLiveset(liveset)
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
}
