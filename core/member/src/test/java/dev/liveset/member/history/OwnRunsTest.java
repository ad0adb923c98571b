package dev.liveset.member.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.TestMachine;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.member.journal.JournalLog;
import dev.liveset.member.view.PoolPicture;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.ManifestBuilder;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RunNews;
import dev.liveset.recovery.table.Stored;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The reports are those of h1. The boot of each host is its number. */
class OwnRunsTest {
    private static final VmRecord WEB = VmRecord.agile(new VmId(0, 1), "web", 64, VmRecord.Protection.RESTART);
    private static final PoolTable TABLE = Stored.table(64, 1, true, 0, List.of(), List.of(WEB));

    private static final PoolConfig POOL = new PoolConfig(
            "Test",
            Generation.parse("6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b77"),
            IntStream.rangeClosed(1, 2)
                    .mapToObj(n -> new HostConfig(HostId.of(new UUID(n, n)), "h" + n, List.of()))
                    .toList(),
            TestMachine.TIMINGS,
            PoolConfig.Mode.STRICT);

    private final JournalLog log = new JournalLog();
    private final OwnRuns runs = new OwnRuns();
    private List<Manifest> manifests = List.of();
    private long heard = 0b11;
    private long nowNanos;

    private void masterRecords(JournalEvent.Type type, int host, long permit) {
        VmEntries.Run run = new VmEntries.Run(POOL.host(host), "" + (host + 1), new Permit(64, permit, host, 5));
        VmEntries entries = new VmEntries(WEB, TABLE, 0);
        log.record(1, entries.running(type, entries.of(type, ""), run, ""), 0);
    }

    private void masterAddsTheVm(String detail) {
        log.record(
                1,
                new VmEntries(WEB, TABLE, 0).of(JournalEvent.Type.VM_ADDED, "").with(Field.DETAIL, detail),
                0);
    }

    private void queue(RunNews.Kind kind, long permit) {
        int host = kind == RunNews.Kind.SENT ? 1 : 0;
        RunNews news = new RunNews(WEB.vm(), kind, new Permit(64, permit, host, 5), 1, TABLE);
        runs.add(new OwnRuns.Report(news, POOL, 0, 0b11, 0, nowNanos));
    }

    private List<String> report(RunNews.Kind kind, long permit) {
        queue(kind, permit);
        return after(0);
    }

    private List<String> after(long nanos) {
        nowNanos += nanos;
        List<String> recorded = new ArrayList<>();
        runs.record(
                log,
                manifests,
                nowNanos,
                heard,
                author -> true,
                entries -> entries.forEach(entry -> {
                    log.record(0, entry, 0);
                    recorded.add(entry.get(Field.MESSAGE));
                }));
        return recorded;
    }

    @Test
    void shouldNotRepeatWhatTheMasterHasSeenOfALateReport() {
        masterRecords(JournalEvent.Type.VM_STARTED, 0, 8);

        assertEquals(List.of(), report(RunNews.Kind.SHUT_DOWN, 7));
        assertEquals(List.of(), report(RunNews.Kind.STARTED, 8));
        assertEquals(List.of("web went down on h1."), report(RunNews.Kind.ENDED, 8));
        assertEquals(List.of("web started on h1."), report(RunNews.Kind.RESTARTED_IN_PLACE, 8));
    }

    @Test
    void shouldRecordAnArrivalAsSoonAsItsSourceFallsSilent() {
        masterRecords(JournalEvent.Type.VM_STARTED, 1, 7);
        assertEquals(List.of(), report(RunNews.Kind.ARRIVED, 8));

        heard = 0b01;
        assertEquals(List.of("web migrated from h2 to h1."), after(1));
    }

    @Test
    void shouldRecordAFirstStartAsSoonAsItsVmIsAdded() {
        assertEquals(List.of(), report(RunNews.Kind.STARTED, 8));
        masterAddsTheVm("");

        assertEquals(List.of("web started on h1."), after(1));
    }

    @Test
    void shouldLeaveToTheMasterTheStartOfAVmThatItHasFoundRunning() {
        assertEquals(List.of(), report(RunNews.Kind.STARTED, 8));
        masterAddsTheVm(VmEntries.FOUND_RUNNING);
        assertEquals(List.of(), after(1));
        masterRecords(JournalEvent.Type.VM_STARTED, 0, 8);

        assertEquals(List.of(), after(1));
        assertFalse(runs.hasReports());
    }

    @Test
    void shouldLeaveToTheMasterAFirstStartThatHasMissedItsTurn() {
        masterAddsTheVm("");
        queue(RunNews.Kind.STARTED, 8);

        assertEquals(List.of(), after(OwnRuns.TURN_NANOS));
        assertEquals(List.of(), after(OwnRuns.PATIENCE_NANOS));
    }

    @Test
    void shouldRecordNoStartAfterTheRemovalOfItsVm() {
        report(RunNews.Kind.STARTED, 8);
        masterAddsTheVm("");
        log.record(1, new VmEntries(WEB, TABLE, 0).of(JournalEvent.Type.VM_REMOVED, ""), 0);

        assertEquals(List.of(), after(OwnRuns.PATIENCE_NANOS));
        assertFalse(runs.hasReports());
    }

    @Test
    void shouldRecordAFirstRunThatEndsBeforeTheMasterHasSeenIt() {
        masterAddsTheVm("");
        queue(RunNews.Kind.STARTED, 8);
        after(OwnRuns.PATIENCE_NANOS);

        assertEquals(List.of("web started on h1.", "web went down on h1."), report(RunNews.Kind.ENDED, 8));
    }

    @Test
    void shouldWaitForTheEndOfARunElsewhereButNotForEver() {
        masterRecords(JournalEvent.Type.VM_STARTED, 1, 7);

        assertEquals(List.of(), report(RunNews.Kind.STARTED, 8));
        assertTrue(runs.hasReports());
        assertEquals(List.of("web started on h1."), after(OwnRuns.PATIENCE_NANOS));
        assertFalse(runs.hasReports());
    }

    @Test
    void shouldRecordARestartThatTheMasterHasNot() {
        masterRecords(JournalEvent.Type.VM_LOST, 1, 7);

        assertEquals(List.of(), report(RunNews.Kind.STARTED, 8));
        assertTrue(after(OwnRuns.TURN_NANOS).get(0).startsWith("web restarted on h1"));
    }

    @Test
    void shouldNotWaitForTheMasterWithTheRestartOfAVmThatIsBeingReleased() {
        masterRecords(JournalEvent.Type.VM_LOST, 1, 7);
        VmRecord released = WEB.withAttributes(Attributes.NONE.with(Attribute.UNMANAGED, true));
        PoolTable table = Stored.table(64, 2, true, 0, List.of(), List.of(released));
        RunNews news = new RunNews(WEB.vm(), RunNews.Kind.STARTED, new Permit(64, 8, 0, 5), 1, table);
        runs.add(new OwnRuns.Report(news, POOL, 0, 0b11, 0, nowNanos));

        assertTrue(after(0).get(0).startsWith("web restarted on h1"));
    }

    @Test
    void shouldRecordAnArrivalThatItsSourceHasNot() {
        masterRecords(JournalEvent.Type.VM_STARTED, 1, 7);

        assertEquals(List.of(), report(RunNews.Kind.ARRIVED, 8));
        assertEquals(List.of("web migrated from h2 to h1."), after(OwnRuns.TURN_NANOS));
    }

    @Test
    void shouldNameOnlyTheBootThatTheVmWasSentTo() {
        masterRecords(JournalEvent.Type.VM_STARTED, 0, 7);
        Manifest own = ManifestBuilder.ofHost(0).build();
        manifests = List.of(
                own, ManifestBuilder.ofHost(1).incarnation(4).bootIdLow(9).build());
        assertEquals(List.of(), report(RunNews.Kind.SENT, 8));
        assertTrue(runs.needsManifests());

        manifests = List.of(
                own, ManifestBuilder.ofHost(1).incarnation(5).bootIdLow(2).build());

        assertEquals(List.of("web migrated from h1 to h2."), after(1));
        assertEquals(
                PoolPicture.bootOf(manifests.get(1)),
                log.state("vm " + WEB.vm().uuid()).get(Field.RUN));
    }
}
