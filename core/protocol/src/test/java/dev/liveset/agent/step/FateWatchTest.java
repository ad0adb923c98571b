package dev.liveset.agent.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Timings;
import dev.liveset.agent.fate.BootLedger;
import dev.liveset.agent.step.Fates.Reason;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolNews;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.BootRecord;
import dev.liveset.statefile.sections.HostSection;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the members answer about the incarnations of one host, and what the pool remembers of them. */
class FateWatchTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long WATCHDOG = Timings.builder().build().watchdogTimeoutNanos();
    private static final int OUT = 2;

    private final AgentPool pool = new AgentPool(3);
    private final long key = pool.key(OUT);

    @BeforeEach
    void start() {
        for (int host = 0; host < 3; host++) {
            pool.restartLivesetOnly(host, 1, true);
        }
        pool.run(20 * SECOND);
    }

    private void assertFate(Reason expected, long incarnation) {
        for (int member = 0; member < 2; member++) {
            assertEquals(expected, pool.fates(member).of(key, incarnation).reason(), "on host " + member);
        }
    }

    private void assertNewest(Reason expected, long incarnation) {
        assertEquals(new Fates.Finding(incarnation, expected), pool.fates(0).of(key));
    }

    private void switchOff() {
        pool.off = 1 << OUT;
        pool.run(3 * WATCHDOG);
    }

    private void give(Command command) {
        pool.step(OUT, new Event.CommandGiven(1, command));
        pool.run(5 * SECOND);
    }

    private void comeBack(long incarnation, boolean hasRebooted) {
        pool.off = 0;
        pool.restartLivesetOnly(OUT, incarnation, hasRebooted);
        pool.run(3 * WATCHDOG);
    }

    /** Reboots every host that has power, so that only the statefile remembers anything. */
    private void coldStart(long incarnation) {
        for (int host = 0; host < 3; host++) {
            pool.restartLivesetOnly(host, incarnation, true);
        }
        pool.run(8 * WATCHDOG);
    }

    private CommandResult.Status confirm(int member) {
        pool.step(member, new Event.CommandGiven(7, new Command.ForPool(new PoolCommand.ConfirmHostDead(OUT))));
        pool.run(5 * SECOND);
        List<Effect.AnswerCommand> answers = pool.told(member, Effect.AnswerCommand.class);
        return answers.get(answers.size() - 1).result().status();
    }

    @Test
    void shouldSayFencedOnlyOnceTheWatchdogMustHaveFired() {
        assertNewest(Reason.MEMBER, 1);
        pool.off = 1 << OUT;
        pool.run(WATCHDOG - SECOND);
        assertNewest(Reason.NOT_RESPONDING, 1);
        pool.run(WATCHDOG);
        assertNewest(Reason.WATCHDOG, 1);
        assertFate(Reason.WATCHDOG, 1);
    }

    @Test
    void shouldRememberAFenceAfterManyRebootsAndAColdStart() {
        switchOff();
        for (int incarnation = 2; incarnation < 12; incarnation++) {
            comeBack(incarnation, true);
        }
        coldStart(12);
        assertNewest(Reason.MEMBER, 12);
        for (int incarnation = 1; incarnation < 12; incarnation++) {
            assertTrue(BootLedger.proof(pool.fates(0).records(), key, incarnation)
                    .end()
                    .isFenced());
        }
        assertFate(Reason.NO_RECORD, 13);
    }

    @Test
    void shouldCountARebootAfterACleanLeaveAsAProof() {
        give(new Command.Leave(false));
        assertFate(Reason.LEFT, 1);
        comeBack(2, true);
        switchOff();
        coldStart(3);
        assertFate(Reason.REBOOTED, 1);
        assertFate(Reason.WATCHDOG, 2);
    }

    @Test
    void shouldFenceAllIncarnationsOfABootTogether() {
        give(new Command.Disarm());
        comeBack(2, false);
        assertFate(Reason.SAME_BOOT, 1);
        switchOff();
        assertFate(Reason.WATCHDOG, 1);
    }

    @Test
    void shouldWaitForTheRebootOfAnUnarmedHost() {
        give(new Command.Disarm());
        switchOff();
        assertNewest(Reason.UNARMED, 1);
        comeBack(2, true);
        assertFate(Reason.REBOOTED, 1);
    }

    @Test
    void shouldRememberAConfirmationFromAnyMember() {
        give(new Command.Disarm());
        assertEquals(CommandResult.Status.REFUSED, confirm(1));
        switchOff();
        assertEquals(CommandResult.Status.DONE, confirm(1));
        coldStart(2);
        assertNewest(Reason.CONFIRMED, 1);
    }

    @Test
    void shouldNotVouchForAnUnarmedMachineThatWasReplaced() {
        give(new Command.Disarm());
        pool.machines[OUT] = 99;
        switchOff();
        comeBack(2, true);
        switchOff();
        comeBack(3, true);
        assertFate(Reason.WATCHDOG, 2);
        assertFate(Reason.UNARMED_MACHINE, 1);
        assertEquals(CommandResult.Status.REFUSED, confirm(0));
        assertEquals(CommandResult.Status.DONE, confirm(OUT));
        assertFate(Reason.CONFIRMED, 1);
        assertNewest(Reason.MEMBER, 3);
    }

    @Test
    void shouldNotBelieveAnArmedSectionThatLandsAfterTheGoodbye() {
        HostSection late = new HostSection();
        late.copyFrom(pool.disk.section[OUT]);
        give(new Command.Leave(false));
        pool.disk.section[OUT].copyFrom(late);
        for (int host = 0; host < 2; host++) {
            pool.disk.section[host].history = null; // No witness is left.
        }
        pool.off = 1 << OUT;
        coldStart(2);
        assertFate(Reason.UNARMED, 1);
        assertTrue(pool.told(0, Effect.Notify.class).stream()
                .noneMatch(told -> told.event() instanceof PoolEvent.Warning warning
                        && warning.news() instanceof PoolNews.FoundDead));
    }

    @Test
    void shouldNotBelieveAnArmedManifestThatNoSectionNames() {
        HostSection late = new HostSection();
        late.copyFrom(pool.disk.section[OUT]);
        Manifest failed = pool.manifests[OUT];
        late.regionSequence = failed.sequence() + 2; // As if that write had failed, and a second one had succeeded.
        give(new Command.Leave(false));
        pool.disk.section[OUT].copyFrom(late);
        pool.manifests[OUT] = failed;
        for (int host = 0; host < 2; host++) {
            pool.disk.section[host].history = null;
        }
        pool.off = 1 << OUT;
        coldStart(2);
        assertFate(Reason.UNARMED, 1);
    }

    @Test
    void shouldFindAHostFencedWhoseLastWriteWasTorn() {
        pool.disk.status[OUT] = SectionStatus.CORRUPT;
        pool.disk.fingerprint[OUT] = 5;
        comeBack(2, true);
        assertTrue(BootLedger.proof(pool.fates(OUT).records(), key, 1).end().isFenced());
    }

    @Test
    void shouldNotTrustTheSectionOfAnOlderRelease() {
        pool.disk.section[OUT].history = null;
        pool.disk.section[OUT].longSequence++;
        pool.manifests[OUT] = Manifest.initial(OUT);
        switchOff();
        assertNewest(Reason.OLDER_RELEASE, 1);
        assertEquals(1, pool.news(0, PoolEvent.HostRemoved.class).size(), "the event stays as it was in that release");
    }

    @Test
    void shouldHandAnUnreportedLossToTheNextMaster() {
        switchOff();
        int master = pool.agents[0].status().master();
        assertEquals(List.of(), pool.fates(1 - master).unhandled());
        pool.step(master, new Event.CommandGiven(1, new Command.RequestMaster(false)));
        pool.run(WATCHDOG);
        List<BootRecord> due = pool.fates(1 - master).unhandled();
        assertEquals(List.of(key), due.stream().map(BootRecord::host).toList());

        pool.step(1 - master, new Event.LossHandled(due.get(0)));
        pool.run(5 * SECOND);
        coldStart(2);
        List<BootRecord> later = pool.fates(pool.agents[0].status().master()).unhandled();
        assertEquals(2, later.size(), "only the two hosts that were just reset");
        assertTrue(later.stream().noneMatch(record -> record.host() == key));
    }

    @Test
    void shouldAnswerInAPoolThatManagesItsVms() {
        AgentPool managed = new AgentPool(3);
        managed.run(20 * SECOND);
        managed.off = 1 << OUT;
        managed.run(2 * WATCHDOG);
        for (int member = 0; member < 2; member++) {
            assertEquals(
                    new Fates.Finding(1, Reason.WATCHDOG), managed.fates(member).of(key));
        }
    }

    @Test
    void shouldKeepOnlyFinalAnswersWhenItIsNoLongerAMember() {
        switchOff();
        Fates outdated = pool.fates(0).outdated();
        assertEquals(Reason.WATCHDOG, outdated.of(key, 1).reason());
        assertEquals(Reason.NOT_CURRENT, outdated.of(key).reason());
        assertEquals(Reason.NOT_CURRENT, outdated.of(pool.key(1), 1).reason());
    }

    @ParameterizedTest
    @CsvSource({"true, WATCHDOG", "false, UNARMED"})
    void shouldTrustAnAnnouncedResetOnlyIfItEndsEveryVm(boolean endsEveryVm, Reason expected) {
        give(new Command.Disarm());
        HeartbeatMessage farewell = pool.lastHeartbeat(OUT);
        farewell.sequence++;
        farewell.longSequence++;
        farewell.livesAtMostMillis = 1_000;
        farewell.endsEveryVm = endsEveryVm;
        pool.off = 1 << OUT;
        pool.step(0, new Event.PacketReceived(farewell));
        pool.step(1, new Event.PacketReceived(farewell));

        switchOff();

        assertFate(expected, 1);
    }
}
