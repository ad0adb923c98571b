package dev.liveset.daemon.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.daemon.support.Names;
import dev.liveset.daemon.support.TimeText;
import dev.liveset.failover.search.Rebalancing;
import dev.liveset.fencing.Evidence;
import dev.liveset.fencing.Verdict;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.member.view.PaperViews;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.settings.ExportLines;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.VmSetting;
import dev.liveset.runtime.ToldVerdict;
import dev.liveset.sim.SimPools;
import dev.liveset.words.ShellWords;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a person reads of a pool of three hosts with 1 GiB each. */
class StatusFormatterTest {
    private static final PoolConfig POOL = SimPools.fast(3);
    private static final long MINUTE = 60_000;
    private static final VmId WEB = new VmId(0, 1);
    private static final VmId DB = new VmId(0, 2);
    private static final VmId MAIL = new VmId(0, 3);

    private final List<VmRecord> vms = new ArrayList<>();
    private final Manifest[] manifests = new Manifest[3];
    private final List<ToldVerdict> verdicts = new ArrayList<>();
    private long liveset = 0b111;
    private PoolIntent intent = PoolIntent.NONE;
    private int target;
    private boolean haEnabled = true;
    private long now = 1_000 * MINUTE;
    private final PaperViews views = new PaperViews(POOL, () -> now, host -> host == 2 ? verdicts : List.of());

    StatusFormatterTest() {
        for (int host = 0; host < 3; host++) {
            host(host, true);
        }
    }

    private void host(int host, boolean armed, Claim... claims) {
        host(host, armed, List.of(), claims);
    }

    private void host(int host, boolean armed, List<Claim> otherGuests, Claim... claims) {
        manifests[host] = new Manifest(
                host,
                5,
                1,
                0,
                host,
                armed,
                armed ? 4000 : 0,
                0,
                1024,
                Arrays.asList(claims),
                List.of(),
                0,
                false,
                false,
                otherGuests,
                0,
                false,
                false,
                Manifest.Fitness.FIT);
    }

    private static Permit permit(int host) {
        return new Permit(64, host + 1, host, 5);
    }

    private static Claim runs(VmId vm, int host) {
        return new Claim(vm, permit(host), ClaimState.RUNNING);
    }

    private void vm(VmId id, String name, long memoryMib, int host) {
        vms.add(VmRecord.agile(id, name, memoryMib, VmRecord.Protection.RESTART)
                .withDesired(true)
                .withAssignment(host < 0 ? null : permit(host)));
    }

    private PoolStatus status() {
        PoolTable table =
                new PoolTable(64, 9, haEnabled, target, List.of(), vms, !haEnabled, intent, Attributes.NONE, List.of());
        return new PoolStatus(
                0,
                Phase.STARTED,
                PoolState.ACTIVE,
                liveset,
                liveset,
                liveset,
                liveset,
                0,
                true,
                false,
                1,
                true,
                1,
                -1,
                table,
                List.of(),
                true);
    }

    private PoolView view() {
        return views.of(status(), Arrays.asList(manifests), List.of(), List.of());
    }

    private List<Problem> alerts() {
        return view().problems().stream().filter(Problem::isAlert).toList();
    }

    private String text() {
        return new StatusFormatter(view()).status(false);
    }

    @Test
    void shouldListOnlyTheVmsWithTheGivenLabelsAndKeepThemText() {
        vm(WEB, "web", 256, 0);
        vm(DB, "db", 256, 0);
        vms.set(
                1,
                vms.get(1)
                        .withAttributes(
                                Attributes.parse(Attribute.Scope.VM, List.of("labels=id=007,note=a b"), host -> -1)));
        StatusFormatter formatter = new StatusFormatter(view());

        String listed = formatter.vms(Map.of("id", "007"));

        assertTrue(listed.contains("id=007,note=a%20b") && !listed.contains("web"), listed);
        assertEquals("No VM has these labels.\n", formatter.vms(Map.of("id", "7")));
        assertTrue(formatter.vmsJson(Map.of()).matches("(?s).*\"id\": ?\"007\",\\s*\"note\": ?\"a b\".*"));
    }

    @Test
    void shouldShowAResourceInUseThatTheHostDoesNotDeclare() {
        vm(DB, "db", 256, 0);
        Attributes usesGpu = Attributes.parse(Attribute.Scope.VM, List.of("resources=gpu=1"), host -> -1);
        vms.set(0, vms.get(0).withAttributes(usesGpu));
        host(0, true, runs(DB, 0));

        String listed = new StatusFormatter(view()).hosts(Map.of());

        assertTrue(listed.contains("1 of 0 gpu"), listed);
    }

    @Test
    void shouldNameTheGuestsOutsideThePoolWithoutCallingThemAProblem() {
        assertFalse(text().contains("outside the pool"));
        host(0, true, List.of(runs(WEB, 0)));
        host(2, true, List.of(runs(MAIL, 2)));

        StatusFormatter status = new StatusFormatter(view(), Map.of(WEB.uuid(), "web"));

        String text = status.status(false);
        assertTrue(text.contains("not protected: web on h1, " + MAIL + " on h3."), text);
        assertTrue(text.contains("No problems."), text);
        assertTrue(status.statusJson().contains("\"other_guests\":{\"h1\":[\"web\"]"), status::statusJson);
    }

    @Test
    void shouldSayThatNothingIsWrong() {
        vm(WEB, "web", 512, 0);
        host(0, true, runs(WEB, 0));
        String text = text();
        assertTrue(text.contains("3 of 3 hosts online, master h2. VMs: 1 running."), text);
        assertTrue(text.contains("The pool can tolerate 2 host failures"), text);
        assertTrue(text.contains("No problems."), text);
        assertTrue(text.contains("h1    online          1    512 MiB of 1 GiB  (this host)"), text);
    }

    @Test
    void shouldSayWhatIsWrongSinceWhenAndWhatToDo() {
        vm(DB, "db", 512, 2);
        host(2, false, runs(DB, 2));
        liveset = 0b011;
        Verdict verdict = new Verdict(VerdictCode.HOST_REMOVED, 2, List.of(new Evidence("h3", "was silent")));
        verdicts.add(new ToldVerdict(1, now - 7 * MINUTE, verdict));
        List<Problem> problems = alerts();
        assertEquals(
                List.of("HA_HOST_FAILED"),
                problems.stream().map(Problem::alertName).toList());
        String text = text();
        assertTrue(
                text.contains(
                        "! h3 stopped responding on both the network and the statefile. It may still be running db. (Since "
                                + TimeText.at(now - 7 * MINUTE)),
                text);
        assertFalse(text.contains("was silent"), text);
        assertTrue(new StatusFormatter(view()).status(true).contains("h3 was silent"));
        assertTrue(text.contains("liveset confirm-dead h3"), text);
        host(2, true, runs(DB, 2));
        assertTrue(!text().contains("confirm-dead"), "an armed host is reset by its watchdog, nobody need confirm it");
    }

    @Test
    void shouldTellOnAnyHostWhyAVmDoesNotRun() {
        vm(WEB, "web", 2048, -1);
        assertEquals(
                "VM web is down: no host has room for it; the best candidate needs 1024 MiB more free memory.",
                why(WEB).message());
        vms.clear();
        vm(MAIL, "mail", 512, 1);
        manifests[1] = new Manifest(
                1,
                5,
                2,
                0,
                1,
                true,
                4000,
                0,
                1024,
                List.of(),
                List.of(new Answer(MAIL, permit(1), Answer.Kind.FAILED, "no such disk")),
                0,
                false,
                false,
                List.of(),
                0,
                false,
                false,
                Manifest.Fitness.FIT);
        assertEquals(
                "VM mail is down: it failed to start on h2: no such disk.",
                why(MAIL).message());
        assertTrue(toDo(MAIL).contains("keeps trying"), toDo(MAIL));
        haEnabled = false;
        assertEquals("Fix the cause, then start it: liveset vm start mail", toDo(MAIL));
        vms.set(0, vms.get(0).withDesired(false));
        assertEquals("Start it: liveset vm start mail", toDo(MAIL));
    }

    @Test
    void shouldPromiseNoRestartOfABestEffortVmThatHasEndedOnALivingHost() {
        vms.add(VmRecord.agile(WEB, "web", 64, VmRecord.Protection.BEST_EFFORT)
                .withDesired(true)
                .withAssignment(permit(1)));
        Answer ended = new Answer(WEB, permit(1), Answer.Kind.STOPPED, "");
        manifests[1] = new Manifest(
                1,
                5,
                1,
                0,
                1,
                true,
                4000,
                0,
                1024,
                List.of(),
                List.of(ended),
                0,
                false,
                false,
                List.of(),
                0,
                false,
                false,
                Manifest.Fitness.FIT);
        assertEquals("Start it: liveset vm start web", toDo(WEB));
    }

    private Problem why(VmId vm) {
        return view().vm(vm.uuid()).flatMap(VmView::whyNotRunning).orElseThrow();
    }

    private String toDo(VmId vm) {
        return ProblemText.toDo(why(vm), view());
    }

    @Test
    void shouldWarnThatThePoolCanTakeTooFewFailures() {
        vm(WEB, "web", 900, 0);
        vm(DB, "db", 900, 1);
        vm(MAIL, "mail", 900, 2);
        host(0, true, runs(WEB, 0));
        host(1, true, runs(DB, 1));
        host(2, true, runs(MAIL, 2));
        target = 1;
        views.onEvent(new PoolEvent.Overcommitted(true, 1, 0));
        now += 3 * MINUTE;
        Problem trouble = alerts().get(0);
        assertEquals("HA_POOL_OVERCOMMITTED", trouble.alertName());
        assertEquals(now - 3 * MINUTE, trouble.since().orElseThrow().toEpochMilli());
        haEnabled = false;
        assertEquals(List.of(), alerts());
        assertTrue(text().contains("HA is off"));
    }

    @Test
    void shouldNameAProtectedVmThatTheGuaranteeDoesNotCover() {
        vms.add(new VmRecord(
                DB,
                "db",
                64,
                VmRecord.Protection.RESTART,
                0,
                0,
                0b001,
                0,
                false,
                true,
                permit(0),
                null,
                false,
                VmRecord.Hold.NONE,
                Attributes.NONE));
        host(0, true, runs(DB, 0));
        assertTrue(text().contains("does not cover db."), text());
        StatusFormatter answers = new StatusFormatter(view());
        assertTrue(answers.max(false).contains("Not covered: db, because it can run only on h1."), answers.max(false));
        assertTrue(answers.max(true).contains("\"reason\":\"it can run only on h1\""), answers.max(true));
    }

    @Test
    void shouldNameTheRuleThatLimitsTheCapacity() {
        for (int host = 0; host < 3; host++) {
            VmId id = new VmId(0, host + 1);
            vms.add(new VmRecord(
                    id,
                    "db" + host,
                    64,
                    VmRecord.Protection.RESTART,
                    0,
                    0,
                    -1,
                    1,
                    true,
                    true,
                    permit(host),
                    null,
                    false,
                    VmRecord.Hold.NONE,
                    Attributes.NONE));
            host(host, true, runs(id, host));
        }
        target = 1;
        assertTrue(text().contains("the anti-affinity rule that always keeps db0, db1, db2 apart"), text());
    }

    @Test
    void shouldPlaceTheVmsOfAHostThatIsToLeave() {
        vm(WEB, "web", 600, 0);
        vm(DB, "db", 600, 0);
        vm(MAIL, "mail", 600, 1);
        host(0, true, runs(WEB, 0), runs(DB, 0));
        host(1, true, runs(MAIL, 1));
        List<Integer> places = new ArrayList<>(PaperViews.placesWithout(view(), 0));
        places.sort(null);
        assertEquals(List.of(-1, 2), places, "host 2 has room for one of them, host 1 for none");
    }

    @Test
    void shouldNameTheHostInMaintenanceThatCouldRunAVm() {
        vm(WEB, "web", 600, 0);
        vm(DB, "db", 600, -1);
        host(0, true, runs(WEB, 0));
        liveset = 0b001;
        intent = new PoolIntent(0b100, 0, 0, 0, false);
        assertTrue(text().contains("h3 could run it, but is in maintenance: liveset host on h3"), text());
        assertFalse(text().contains("h3 is offline"), text());
    }

    @Test
    void shouldNameTheVmsThatKeepAHostFromMaintenance() {
        vm(WEB, "web", 600, 0);
        vms.set(0, vms.get(0).withHold(VmRecord.Hold.CANNOT_MOVE));
        host(0, true, runs(WEB, 0));
        intent = new PoolIntent(0b001, 0, 0, 0, false);
        assertTrue(text().contains("these VMs cannot migrate: web."), text());
        assertTrue(text().contains("liveset host on h1"), text());
    }

    @Test
    void shouldAskForAConfirmationWhereALostHostMayStillStartAVmOrCannotBeRead() {
        vm(WEB, "web", 600, 2);
        liveset = 0b011;
        manifests[2] = new Manifest(
                2,
                5,
                1,
                0,
                2,
                false,
                0,
                0,
                1024,
                List.of(),
                List.of(),
                0,
                true,
                true,
                List.of(),
                0,
                false,
                false,
                Manifest.Fitness.FIT);
        assertTrue(text().contains("had no armed watchdog and may still start it"), text());
        manifests[2] = null;
        assertTrue(text().contains("record of what runs on h3 cannot be read"), text());
        assertTrue(text().contains("liveset confirm-dead h3"), text());
    }

    @Test
    void shouldNotMissAVmWhileThePoolIsOff() {
        vm(WEB, "web", 600, 0);
        vms.set(0, vms.get(0).withHold(VmRecord.Hold.OFF));
        assertEquals(List.of(), alerts());
        assertEquals(Problem.Code.VM_OFF_WITH_POOL, why(WEB).code());
    }

    @Test
    void shouldNameTheLackOfRoomForAVmWhoseHostIsKnownToBeReset() {
        vm(WEB, "web", 600, 0);
        vm(MAIL, "mail", 600, 1);
        vm(DB, "db", 600, 2);
        host(0, true, runs(WEB, 0));
        host(1, true, runs(MAIL, 1));
        host(2, true, runs(DB, 2));
        liveset = 0b011;
        assertTrue(text().contains("! VM db is down: no host has room for it"), text());

        vms.set(
                2,
                VmRecord.agile(DB, "db", 64, VmRecord.Protection.UNPROTECTED)
                        .withDesired(true)
                        .withAssignment(permit(2)));
        assertTrue(text().contains("! VM db is down: it is not protected"), text());
    }

    @Test
    void shouldFitATerminalWhenAThousandVmsAreDown() {
        for (int vm = 1; vm <= 1_000; vm++) {
            vm(new VmId(1, vm), "vm" + vm, 2_048, -1);
        }
        liveset = 0b011;
        String text = text();
        assertTrue(text.lines().count() <= 24, text);
        assertTrue(text.contains("! h3 is offline"), text);
        assertTrue(text.contains("! VM vm2 is down"), text);
        assertTrue(text.contains("! Also affected: vm3, vm4, vm5, vm6, vm7 and 993 more."), text);
        String json = new StatusFormatter(view()).statusJson();
        assertTrue(json.contains("VM vm1000 is down"), "programs get all");
    }

    @Test
    void shouldFindVmsOfTheSameNameOnlyByTheirIds() {
        vm(WEB, "db", 64, 0);
        vm(DB, "db", 64, 1);
        String message = assertThrows(LivesetException.class, () -> Names.findVm("db", view()))
                .getMessage();
        assertTrue(message.startsWith("2 VMs are named 'db'"), message);
        assertEquals(
                DB.uuid(), Names.findVm(DB.toString(), view()).orElseThrow().id());
    }

    @Test
    void shouldWriteTheSameForPrograms() {
        vm(WEB, "web \"1\"", 512, 0);
        host(0, true, runs(WEB, 0));
        StatusFormatter answers = new StatusFormatter(view());
        assertTrue(answers.vmsJson(Map.of())
                .startsWith("[{\"name\":\"web \\\"1\\\"\",\"uuid\":\"" + WEB + "\",\"state\":\"runs\""));
        String json = answers.statusJson();
        assertTrue(json.contains("\"ha_plan_exists_for\":2,\"troubles\":[]"), json);
    }

    @Test
    void shouldTellTimesInTheUnitThatMatters() {
        assertEquals("0 s", TimeText.duration(-5));
        assertEquals("119 s", TimeText.duration(119_999));
        assertEquals("2 min", TimeText.duration(2 * MINUTE));
        assertEquals("2 h 5 min", TimeText.duration(125 * MINUTE));
        assertEquals("3 days", TimeText.duration(72 * 60 * MINUTE));
    }

    @Test
    void shouldGiveTheReasonOfAFencedHostAndTheTimeOfItsLastSignOfLife() {
        liveset = 0b011;
        Evidence silence = new Evidence(
                "h3",
                "was last heard",
                List.of(
                        new Evidence.Age(Evidence.Channel.NETWORK, 30_000, 12_000),
                        new Evidence.Age(Evidence.Channel.STATEFILE, 17_000, 12_000)));
        Verdict fenced =
                new Verdict(VerdictCode.NETWORK_LOST, 2, List.of(new Evidence("survival rules 1 and 2", "failed")));
        verdicts.add(new ToldVerdict(2, now + 100, fenced));
        verdicts.add(new ToldVerdict(0, now, new Verdict(VerdictCode.HOST_REMOVED, 2, List.of(silence))));
        assertEquals(
                "h3 was fenced: it lost the network but still had storage. (Since " + TimeText.at(now - 17_000)
                        + ".) Check h3's network link.",
                ProblemText.of(alerts().get(0), view()));

        verdicts.add(
                0, new ToldVerdict(0, now + 5 * MINUTE, new Verdict(VerdictCode.HOST_REMOVED, 2, List.of(silence))));
        assertTrue(
                alerts().get(0).message().startsWith("h3 stopped responding"),
                "the earlier fence does not explain this failure");
    }

    @Test
    void shouldQuoteNamesInSuggestedCommands() {
        vm(WEB, "Bob's $HOME", 64, -1);
        vms.set(0, vms.get(0).withDesired(false));
        assertEquals("Start it: liveset vm start 'Bob'\\''s $HOME'", toDo(WEB));
        assertEquals("liveset vm start -- -web", ShellWords.command("vm", "start", "-web"));
    }

    @Test
    void shouldReportBrokenPlacementRulesAndTheMigrationsThatFixThem() {
        vm(WEB, "web", 64, 0);
        vm(DB, "db", 64, 0);
        vm(MAIL, "mail", 64, 1);
        host(0, true, runs(WEB, 0), runs(DB, 0));
        host(1, true, runs(MAIL, 1));
        assertEquals(List.of(), view().problems());
        List<String> rules = List.of("group=1", "group=1 together=2", "prefer=h3 together=2");
        for (int vm = 0; vm < rules.size(); vm++) {
            VmRecord values = ExportLines.readLine(WEB + " memory=1 " + rules.get(vm) + " name=x", POOL)
                    .vm()
                    .record(POOL);
            vms.set(vm, vms.get(vm).withSettings(values, Set.of(VmSetting.GROUP, VmSetting.ATTRIBUTES)));
        }

        assertEquals(
                List.of(
                        "mail runs on h2, but prefers h3.",
                        "The VMs of group 1 should be apart, but web, db share h1.",
                        "db, mail should share a host, but run on h1, h2."),
                view().problems().stream().map(Problem::message).toList());
        assertEquals(
                List.of(new Rebalancing.Move(2, 1, 2), new Rebalancing.Move(1, 0, 2)),
                PaperViews.rebalancing(view()).moves());
    }

    @Test
    void shouldNameTheHostsThatAreStillArmedWhileHaIsOff() {
        haEnabled = false;
        host(0, false);
        assertTrue(text().contains("\nStill armed, so an outage can reset them: h2, h3.\n"), text());

        host(1, false);
        host(2, false);
        assertTrue(text().contains("\nNo host is armed.\n"), text());
    }

    @Test
    void shouldListAnOrderedStartAsPlannedWork() {
        vm(DB, "db", 64, -1);

        assertTrue(text().contains("! Planned work: VM db is down: it is about to start."), text());
        assertTrue(new StatusFormatter(view()).statusJson().contains("\"alert\":false,\"planned\":true"));
    }

    @Test
    void shouldSayWhatAHostReportsAboutItsVms() {
        vm(WEB, "web", 64, 1);
        vm(DB, "db", 64, 1);
        host(
                1,
                true,
                new Claim(WEB, permit(1), ClaimState.RUNNING, Claim.Migration.NONE, false, Claim.Problem.DISK_LOST, 0),
                new Claim(
                        DB, permit(1), ClaimState.CLAIMED, Claim.Migration.NONE, false, Claim.Problem.DISK_LOCKED, 0));
        String host = "h2";
        assertEquals(
                List.of(
                        "VM web is not working: its disk fails on " + host + ".",
                        "VM db is starting: " + host + " is waiting for the lock on its disk to be released."),
                alerts().stream().map(Problem::message).toList());
    }

    @Test
    void shouldRaiseNoAlertForANewHostUntilItHasHadTimeToStart() {
        liveset = 0b011;
        Manifest neverRan = Manifest.initial(2);
        manifests[2] = neverRan;
        assertEquals(List.of(), alerts());
        assertEquals(
                "h3 is new, and has not joined the pool yet.",
                view().problems().get(0).message());
        now += MINUTE;
        host(2, false);
        assertEquals(List.of(), alerts(), "it has written its manifest, and is joining");

        manifests[2] = neverRan;
        now += 10 * MINUTE;
        assertEquals(
                List.of("h3 has never joined the pool."),
                alerts().stream().map(Problem::message).toList());
        assertEquals(alerts(), view().problems());
    }
}
