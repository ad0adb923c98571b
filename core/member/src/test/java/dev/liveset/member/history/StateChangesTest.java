package dev.liveset.member.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.agent.step.PoolStatusBuilder;
import dev.liveset.fencing.Evidence;
import dev.liveset.fencing.Verdict;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.member.Failover;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.member.TestMachine;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalLog;
import dev.liveset.member.view.ComputedExplanations;
import dev.liveset.member.view.HostFailure;
import dev.liveset.member.view.Observations;
import dev.liveset.member.view.PoolPicture;
import dev.liveset.member.view.StoredEvent;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.ManifestBuilder;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.Stored;
import dev.liveset.runtime.ToldVerdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StateChangesTest {
    private static final VmId WEB = new VmId(0, 1);
    private static final VmId DB = new VmId(0, 2);

    private static final PoolConfig POOL = new PoolConfig(
            "Test",
            Generation.parse("6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b77"),
            IntStream.rangeClosed(1, 3)
                    .mapToObj(n -> new HostConfig(HostId.of(new UUID(n, n)), "h" + n, List.of()))
                    .toList(),
            TestMachine.TIMINGS,
            PoolConfig.Mode.STRICT);

    private final JournalLog log = new JournalLog();
    private final Discrepancies waiting = new Discrepancies();
    private final Map<VmId, VmRecord> vms = new LinkedHashMap<>();
    private final List<ToldVerdict> verdicts = new ArrayList<>();
    private final List<List<Claim>> claims = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    private final long[] incarnations = {5, 5, 5};
    private final long[] boots = {1, 2, 3};
    private PoolPicture picture;
    private long liveset = 0b111;
    private long now = 1_000_000;

    private void run(VmId vm, int host) {
        Permit permit = new Permit(64, now, host, incarnations[host]);
        vms.put(
                vm,
                VmRecord.agile(vm, vm.equals(WEB) ? "web" : "db", 64, VmRecord.Protection.RESTART)
                        .withDesired(true)
                        .withAssignment(permit));
        claims.get(host).add(new Claim(vm, permit, ClaimState.RUNNING));
    }

    private boolean lookAfter(int seconds) {
        now += seconds * 1_000L;
        PoolTable table = Stored.table(64, now, true, 0, List.of(), List.copyOf(vms.values()));
        PoolStatus status = PoolStatusBuilder.ofLiveset(liveset)
                .master(1)
                .weight(1)
                .planExistsFor(-1)
                .table(table)
                .build();
        List<Manifest> manifests = IntStream.range(0, 3)
                .mapToObj(host -> ManifestBuilder.ofHost(host)
                        .incarnation(incarnations[host])
                        .bootIdLow(boots[host])
                        .armed(true)
                        .watchdogTimeoutMillis(4000)
                        .memoryMib(1024)
                        .claims(claims.get(host))
                        .build())
                .toList();
        picture = new PoolPicture(POOL, status, manifests);
        List<JournalEntry> changes = StateChanges.between(
                log, picture, waiting, Optional.empty(), host -> HostFailure.in("h3", verdicts), now);
        changes.forEach(entry -> log.record(0, entry, now));
        return !changes.isEmpty();
    }

    /** The third host is removed now, after 18 s of silence. */
    private void removeH3(VerdictCode code) {
        Evidence silence =
                new Evidence("h3", "was silent", List.of(new Evidence.Age(Evidence.Channel.NETWORK, 18_000, 12_000)));
        verdicts.add(new ToldVerdict(0, now, new Verdict(code, 2, List.of(silence))));
    }

    private List<String> of(VmId vm) {
        List<String> newestFirst = new ArrayList<>();
        StoredEvent.of(log.history()).stream()
                .filter(event -> event.vm().equals(Optional.of(vm.uuid())))
                .forEach(event -> newestFirst.add(0, event.message()));
        return newestFirst;
    }

    private Failover failover() {
        return Failover.in(StoredEvent.of(log.history())).get(0);
    }

    @Test
    void shouldCountAFailoverFromTheLastSignOfLife() {
        run(WEB, 2);
        run(DB, 2);
        lookAfter(0);
        lookAfter(60);
        liveset = 0b011;
        removeH3(VerdictCode.HOST_REMOVED);
        lookAfter(0);
        assertEquals("2 VMs have not restarted.", failover().summary());
        run(WEB, 0);
        lookAfter(1);
        assertEquals(
                "1 VM restarted on h1 in 19 s. 1 VM has not restarted.",
                failover().summary());
        assertEquals("On h1: web. Not restarted: db.", failover().placements());
        run(DB, 1);
        lookAfter(2);
        assertEquals("2 VMs restarted on h1 and h2 in 21 s.", failover().summary());
        assertEquals(
                List.of("db restarted on h2, 21 s after h3 failed.", "db was running on h3 when that host failed."),
                of(DB).subList(0, 2));
        assertEquals(1, Failover.in(StoredEvent.of(log.history())).size());
    }

    @Test
    void shouldSeeTheFailoverOfAHostThatIsBackBeforeTheNextLook() {
        run(WEB, 2);
        lookAfter(0);
        now += 60_000;
        removeH3(VerdictCode.HOST_RESTARTED);
        incarnations[2]++;
        boots[2]++;
        claims.get(2).clear();
        run(WEB, 0);
        lookAfter(1);
        assertEquals("1 VM restarted on h1 in 19 s.", failover().summary());
    }

    @Test
    void shouldNotCallANewProcessInTheSameBootAFailure() {
        run(WEB, 2);
        lookAfter(0);
        now += 60_000;
        removeH3(VerdictCode.HOST_RESTARTED);
        incarnations[2]++;
        liveset = 0b011;
        lookAfter(1);
        liveset = 0b111;
        lookAfter(10);

        List<JournalEvent> all = StoredEvent.of(log.history());
        assertEquals(
                List.of("h3 restarted Liveset. Its VMs keep running.", "h3 is online."),
                all.stream().skip(all.size() - 2).map(JournalEvent::message).toList());
        assertEquals(List.of("web is running on h3.", "web is in the pool."), of(WEB));
    }

    @Test
    void shouldRecordOnlyWhatItSeesOfHostsThatReportNothing() {
        lookAfter(0);
        run(WEB, 0);
        lookAfter(1);
        Permit move = new Permit(64, now, 1, incarnations[1]);
        vms.put(WEB, vms.get(WEB).withAssignment(move).withMove(move));
        lookAfter(1);
        claims.get(0).clear();
        run(WEB, 1);
        assertEquals(List.of(false, false, true), List.of(lookAfter(1), lookAfter(4), lookAfter(1)));
        assertEquals(false, lookAfter(9), "nothing is written while nothing changes");
        claims.get(1).clear();
        assertEquals(List.of(false, true), List.of(lookAfter(1), lookAfter(5)));
        run(WEB, 1);
        assertEquals(List.of(false, true), List.of(lookAfter(1), lookAfter(2)));
        claims.get(1).clear();
        vms.put(WEB, vms.get(WEB).withDesired(false));
        assertEquals(List.of(false, true), List.of(lookAfter(1), lookAfter(2)));
        assertEquals(
                List.of(
                        "web was stopped.",
                        "web started on h2.",
                        "web went down on h2.",
                        "web is running on h2.",
                        "web started on h1.",
                        "web was added to the pool."),
                of(WEB));
        assertTrue(Failover.in(StoredEvent.of(log.history())).isEmpty());
    }

    @Test
    void shouldNotCallAVmDownThatIsOnlyClaimed() {
        run(WEB, 0);
        lookAfter(0);
        claims.get(0).replaceAll(claim -> Stored.inState(claim, ClaimState.CLAIMED));

        assertEquals(List.of(false, false), List.of(lookAfter(1), lookAfter(60)));
    }

    @Test
    void shouldNotUndoAHostsEntryByAManifestThatIsBehind() {
        run(WEB, 0);
        lookAfter(0);
        JournalEntry last = log.state("vm " + WEB.uuid());
        log.record(1, last.followedBy(JournalEvent.Type.VM_DOWN, now, "web went down on h1."), now);

        assertEquals(List.of(false, false, true), List.of(lookAfter(1), lookAfter(5), lookAfter(60)));
        assertEquals("web is running on h1.", of(WEB).get(0));
    }

    @Test
    void shouldSeeTheLossOfAVmWhoseStartWasNeverRecorded() {
        lookAfter(0);
        run(WEB, 2);
        liveset = 0b011;
        lookAfter(1);

        assertEquals("Not restarted: web.", failover().placements());
    }

    @Test
    void shouldNotResolveAMissingWatchdogWhenItsHostFails() {
        JournalEntry unarmed = JournalEntry.of(JournalEvent.Type.PROBLEM_RAISED, now, "")
                .with(JournalEntry.Field.CODE, Problem.Code.HOST_UNARMED)
                .about(POOL.host(2));
        for (long hosts : List.of(0b111L, 0b011L)) {
            liveset = hosts;
            lookAfter(1);
            Observations.Snapshot seen = new Observations(() -> now).snapshot(picture, host -> List.of(), List.of());

            assertEquals(
                    hosts == 0b111,
                    ProblemChanges.wouldShow(ComputedExplanations.view(new UUID(1, 1), picture, seen, ""), unarmed));
        }
    }
}
