package dev.liveset.runtime.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.MeasuredTimes;
import dev.liveset.PoolConfig;
import dev.liveset.TimeHistogram;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.agent.HealthProbe;
import dev.liveset.agent.step.ChangeAction;
import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.Farewell;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.formats.PoolCodec;
import dev.liveset.codec.formats.StatefileStore;
import dev.liveset.fencing.Verdict;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmStop;
import dev.liveset.recovery.table.CallOutcome;
import dev.liveset.recovery.table.CommandPacket;
import dev.liveset.recovery.table.LastWords;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.Probe;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RunNews;
import dev.liveset.runtime.HostEnd;
import dev.liveset.runtime.RecordingWatchdog;
import dev.liveset.runtime.SwitchedVdi;
import dev.liveset.runtime.calls.BlockingHypervisor;
import dev.liveset.runtime.calls.CallDeadlines;
import dev.liveset.runtime.calls.EmbedderCalls;
import dev.liveset.runtime.calls.HealthCalls;
import dev.liveset.runtime.calls.ListenerThread;
import dev.liveset.runtime.calls.PowerCalls;
import dev.liveset.runtime.calls.ProbeCalls;
import dev.liveset.runtime.changes.DiskMessages;
import dev.liveset.runtime.commands.CommandChannel;
import dev.liveset.runtime.disk.StatefileWork;
import dev.liveset.runtime.metrics.Metrics;
import dev.liveset.runtime.net.DatagramReader;
import dev.liveset.runtime.net.HeartbeatSender;
import dev.liveset.runtime.state.StateDirectory;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.support.DirectExecutor;
import dev.liveset.runtime.support.EventQueue;
import dev.liveset.runtime.verdicts.EventLog;
import dev.liveset.runtime.verdicts.LastWordsReader;
import dev.liveset.runtime.verdicts.VerdictRecorder;
import dev.liveset.runtime.verdicts.VerdictStore;
import dev.liveset.runtime.verdicts.VerdictStoreTest;
import dev.liveset.runtime.watchdog.ResetGuard;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class AgentDutyTest {
    private static final Duration DEADLINE = Duration.ofNanos(1_000);

    private static final long TICK = 50;

    /** An agent that answers each event with what the test put down for it. */
    private final class Script implements AgentSteps {
        long suspendNanos;

        final List<Event> taken = new ArrayList<>();
        final List<Effect> next = new ArrayList<>();
        RuntimeException trouble;

        @Override
        public List<Effect> step(long nowNanos, Event event) {
            taken.add(event);
            if (trouble != null) {
                throw trouble;
            }
            List<Effect> effects = List.copyOf(next);
            next.clear();
            now += suspendNanos;
            return effects;
        }
    }

    private static final class CountedVms implements Hypervisor {
        int starts;

        @Override
        public Set<VmId> running() {
            return Set.of();
        }

        @Override
        public void start(VmRecord vm, Permit permit) {
            starts++;
        }

        @Override
        public void stop(VmId vm, Permit permit) {}
    }

    private final PoolConfig pool = new PoolConfig(
            "Lab",
            new Generation("a".repeat(32)),
            List.of(host("1"), host("2")),
            Timings.builder().build(),
            PoolConfig.Mode.STRICT);
    private final Script agent = new Script();
    private final QuietChannel channel = new QuietChannel();
    private final RecordingWatchdog watchdog = new RecordingWatchdog();
    private final BoundedLog log = new BoundedLog("Lab", "lab1");
    private final Metrics figures = new Metrics(1);
    private final PendingFutures futures = new PendingFutures(Runnable::run);
    private final EventQueue queue = new EventQueue(channel::wakeup);
    private final List<Event> answers = new ArrayList<>();
    private long now = 1_000;
    private long monotonic = 1_000;
    private final ResetGuard deadlines = new ResetGuard(watchdog, () -> now, () -> monotonic);
    private final CountedVms vms = new CountedVms();
    private final Machine machine =
            new RealMachine(new HostBuilder().clock(() -> now).spec());
    private StatefileWork statefile;
    private StateDirectory files;
    private VerdictStore verdictStore;
    private SwitchedVdi disk;

    @TempDir
    Path directory;

    private AgentDuty duty;

    @BeforeEach
    void assemble() throws Exception {
        disk = new SwitchedVdi(StatefileFormat.sizeBytes(pool, 10));
        StatefileFormat.format(disk, pool, 10, PoolKeys.none());
        StatefileStore store = new StatefileStore(new PoolCodec(pool, 0), 7, disk);
        statefile = new StatefileWork(2, store, disk::close, queue::put, log, System::nanoTime, figures, event -> {});
        machine.start("liveset-statefile-lab1", statefile);
        PoolCodec codec = new PoolCodec(pool, 0);
        files = StateDirectory.open(directory);
        verdictStore = VerdictStoreTest.verdictStore(files, 1, log);
        CommandChannel orders = new CommandChannel(pool, 0, PoolKeys.none(), channel, log);
        EffectRunner effects = new EffectRunner(
                new HostContext(machine, () -> now, log, figures),
                deadlines,
                new HeartbeatSender(codec, channel),
                statefile,
                new EmbedderCalls(
                        new BlockingHypervisor(vms),
                        new CallDeadlines(DEADLINE, DEADLINE, DEADLINE, DEADLINE),
                        Duration.ZERO,
                        pool.hosts(),
                        1,
                        machine.threads("lab1", 1, EmbedderCalls.MAX_PENDING),
                        machine.threads("lab1", 1, 1),
                        answers::add,
                        deadlines::overdue),
                new HealthCalls(new WellProbe(), answers::add, machine.threads("lab1", 1, 1)),
                new ProbeCalls(
                        probe -> true,
                        new DirectExecutor(),
                        new DirectExecutor(),
                        new DirectExecutor(),
                        new DirectExecutor(),
                        new DirectExecutor(),
                        event -> {}),
                new PowerCalls(pool.hosts(), host -> null, answers::add, machine.threads("lab1", 2, 2)),
                new EventDispatcher(
                        new EventLog(pool, log),
                        new VerdictRecorder(pool, 0, verdictStore),
                        new LastWordsReader(pool, 0, verdictStore, statefile),
                        futures,
                        new ListenerThread(event -> {}, 1_000, log, machine.threads("lab1", 1, 1)),
                        event -> {}),
                futures,
                orders);
        duty = new AgentDuty(
                agent,
                channel,
                new DatagramReader(codec, log, figures, () -> now, 1_000),
                queue,
                orders,
                new DiskMessages(pool, 0, PoolKeys.none(), channel),
                effects,
                () -> now,
                TICK);
    }

    @AfterEach
    void close() {
        statefile.close();
        verdictStore.close();
        files.close();
        log.close();
    }

    @Test
    void shouldTellTheCarrierFirstAndThenOnlyItsChanges() {
        duty.work(0);
        now += TICK;
        duty.work(0);
        channel.up = false;
        now += TICK;
        duty.work(0);
        assertEquals(
                List.of(
                        new Event.LinkChanged(true),
                        Event.Tick.INSTANCE,
                        Event.Tick.INSTANCE,
                        new Event.LinkChanged(false),
                        Event.Tick.INSTANCE),
                agent.taken);
    }

    @Test
    void shouldWaitForTheNextTickAtMost() {
        duty.work(Long.MAX_VALUE);
        assertEquals(TICK, channel.lastWaitNanos);
        now += TICK - 10;
        duty.work(Long.MAX_VALUE);
        assertEquals(10, channel.lastWaitNanos);
        duty.work(3);
        assertEquals(3, channel.lastWaitNanos);
        assertEquals(2, agent.taken.size(), "no tick before its time");
    }

    @Test
    void shouldNotCatchUpOnTicksAfterAPause() {
        duty.work(0);
        now += 100 * TICK;
        duty.work(0);
        duty.work(0);
        assertEquals(List.of(new Event.LinkChanged(true), Event.Tick.INSTANCE, Event.Tick.INSTANCE), agent.taken);
    }

    @Test
    void shouldMeasureHowLateItComesToItsWork() {
        duty.work(0);
        now += TICK + 7_000_000;
        duty.work(0);
        TimeHistogram pauses = figures.times().of(MeasuredTimes.Kind.PAUSE);
        assertEquals(2, pauses.count());
        assertTrue(pauses.longestNanos() >= 7_000_000 && pauses.longestNanos() <= 8_000_000, pauses::toString);
    }

    @Test
    void shouldMeasureHowLateThePeersBeatsComeButNotAcrossTheirRestarts() {
        figures.heard(1, 5, 1_000_000, 200_000_000);
        figures.heard(1, 5, 301_000_000, 200_000_000);
        figures.heard(1, 6, 90_000_000_000L, 200_000_000);
        TimeHistogram lateness = figures.times().of(MeasuredTimes.Kind.HEARTBEAT_LATENESS);
        assertEquals(1, lateness.count());
        assertTrue(lateness.longestNanos() >= 100_000_000 && lateness.longestNanos() <= 113_000_000);
    }

    @Test
    void shouldFeedWithTheDeadlineThatTheAgentNamed() {
        Effect.FeedWatchdog feed = new Effect.FeedWatchdog();
        feed.deadlineNanos = now + 700;
        agent.next.add(feed);
        duty.work(0);
        assertEquals(List.of("feed 1700"), watchdog.told);
    }

    @Test
    void shouldFenceBeforeItStartsAVmWhenTheMachineWasSuspendedPastTheDeadline() throws Exception {
        agent.next.add(new Effect.ArmWatchdog(4_000));
        duty.work(0);
        agent.next.add(new Effect.StartVm(vm(), new Permit(0, 1, 0, 7), 1));
        agent.suspendNanos = 5_000; // Between the decision and its effect.
        now += TICK;
        assertFalse(duty.work(0));
        assertEquals(List.of("arm 4000", "reset"), watchdog.told);
        futures.released();
        HostEnd end = futures.ended().get(10, TimeUnit.SECONDS);
        assertTrue(assertInstanceOf(HostEnd.Fenced.class, end).sentence().contains("was paused"));
        assertEquals(0, vms.starts);
    }

    @Test
    void shouldStepTheArmedWatchdogBeforeAnythingElse() {
        agent.next.add(new Effect.ArmWatchdog(4_000));
        queue.put(new Event.GlobalWritten(true));
        duty.work(0);
        assertEquals(List.of("arm 4000"), watchdog.told);
        assertEquals(new Event.WatchdogArmed(4_000, 5, true, ""), agent.taken.get(1));
        assertEquals(new Event.GlobalWritten(true), agent.taken.get(3));
    }

    @Test
    void shouldTellWhyTheWatchdogCannotBeArmed() {
        watchdog.works = false;
        agent.next.add(new Effect.ArmWatchdog(4_000));
        duty.work(0);
        assertEquals(new Event.WatchdogArmed(0, 0, false, "It does not work."), agent.taken.get(1));
    }

    @Test
    void shouldResetAndNeverFeedAgainAfterASelfFence() throws Exception {
        Verdict verdict = new Verdict(VerdictCode.STATEFILE_LOST, 0, List.of());
        agent.next.add(new Effect.SelfFence(verdict, new LastWords(0, 7, 1, "STATEFILE_LOST", "gone"), null, false));
        agent.next.add(new Effect.FeedWatchdog());
        assertFalse(duty.work(0));
        assertEquals(List.of("reset"), watchdog.told);
        int taken = agent.taken.size();
        now += 10 * TICK;
        assertFalse(duty.work(0));
        assertEquals(taken, agent.taken.size());
        futures.released();
        HostEnd end = futures.ended().get(10, TimeUnit.SECONDS);
        assertEquals(verdict, assertInstanceOf(HostEnd.Fenced.class, end).verdict());
    }

    /** What others need not wait for: both channels tell for how long this host lives at most, and only then it resets. */
    @Test
    void shouldTellItsEndOnBothChannelsBeforeItResets() throws Exception {
        agent.next.add(new Effect.ArmWatchdog(4_000_000_000L));
        duty.work(0);
        HeartbeatMessage beat = new HeartbeatMessage();
        beat.trailer = true;
        HostSection section = new HostSection();
        section.trailer = true;
        section.incarnation = 7;
        section.longSequence = 5;
        Verdict verdict = new Verdict(VerdictCode.NETWORK_LOST, 0, List.of());
        LastWords words = new LastWords(0, 7, 1, "NETWORK_LOST", "cut off");
        agent.next.add(new Effect.SelfFence(verdict, words, new Farewell(0b10, beat, section), false));
        now += TICK;
        monotonic += TICK;
        assertFalse(duty.work(0));
        assertEquals(List.of("arm 4000000000", "last " + (now + 500_000_000), "reset"), watchdog.told);
        HeartbeatMessage heard = new HeartbeatMessage();
        new PoolCodec(pool, 1).decodeHeartbeat(channel.sent.get(0), 0, heard);
        assertEquals(1_501, heard.livesAtMostMillis);
        StatefileSnapshot read = new StatefileSnapshot(2);
        new StatefileStore(new PoolCodec(pool, 1), 8, disk).read(read, 0);
        assertTrue(read.section[0].livesAtMostMillis > 0);
    }

    @Test
    void shouldSayNothingOfItsEndWhenItsDeadlineIsOver() {
        agent.next.add(new Effect.ArmWatchdog(4_000));
        duty.work(0);
        Verdict verdict = new Verdict(VerdictCode.TIME_JUMPED, 0, List.of());
        agent.next.add(new Effect.SelfFence(verdict, null, null, true));
        now += 10_000;
        assertFalse(duty.work(0));
        assertEquals(List.of("arm 4000", "reset"), watchdog.told, "it is not fed for another half a second");
    }

    @Test
    void shouldFenceWhenAStepThrows() throws Exception {
        duty.work(0);
        agent.trouble = new IllegalStateException("a bug");
        now += TICK;
        assertFalse(duty.work(0));
        assertEquals(List.of("reset"), watchdog.told);
        futures.released();
        HostEnd end = futures.ended().get(10, TimeUnit.SECONDS);
        assertTrue(assertInstanceOf(HostEnd.Fenced.class, end).sentence().contains("a bug"));
    }

    @Test
    void shouldTakeEveryEventOfAHugeBacklogInOrderWithoutAFence() {
        List<Event> backlog = queueStartedVms(20_000);
        duty.work(Long.MAX_VALUE);
        assertEquals(2 + AgentDuty.EVENTS_PER_SLICE, agent.taken.size());
        assertEquals(0, channel.lastWaitNanos, "it looks for packets, and does not wait for any");
        for (int round = 0; round < 20_000 / AgentDuty.EVENTS_PER_SLICE; round++) {
            assertTrue(duty.work(0));
        }
        assertEquals(backlog, agent.taken.subList(2, agent.taken.size()));
        assertEquals(List.of(), watchdog.told);
    }

    @Test
    void shouldTickAndTakeStatefileResultsAheadOfABacklogOfSlowSteps() {
        duty.work(0);
        agent.taken.clear();
        agent.suspendNanos = AgentDuty.SLICE_NANOS;
        List<Event> backlog = queueStartedVms(500);
        Event written = new Event.GlobalWritten(true);
        queue.put(written);
        duty.work(0);
        duty.work(0);
        assertEquals(List.of(backlog.get(0), written, Event.Tick.INSTANCE, backlog.get(1)), agent.taken);
    }

    private List<Event> queueStartedVms(int count) {
        List<Event> events = new ArrayList<>();
        for (int vm = 0; vm < count; vm++) {
            events.add(new Event.VmStarted(new VmId(0, vm), vm, CallOutcome.DONE, "", false));
        }
        events.forEach(queue::put);
        return events;
    }

    @Test
    void shouldEndWithoutAFenceWhenTheAgentStopped() throws Exception {
        agent.next.add(new Effect.Stopped(null, "It left."));
        assertFalse(duty.work(0));
        assertEquals(List.of(), watchdog.told);
        futures.released();
        assertEquals(new HostEnd.Stopped(null, "It left."), futures.ended().get(10, TimeUnit.SECONDS));
    }

    @Test
    void shouldAnswerEveryCommandThatIsOpenAtTheEndWithUnknown() throws Exception {
        CompletableFuture<CommandResult> first = new CompletableFuture<>();
        CompletableFuture<CommandResult> second = new CompletableFuture<>();
        CommandResult ifEnded = new CommandResult(CommandResult.Status.UNKNOWN, "ended");
        long id = futures.newCommand(first, ifEnded);
        futures.newCommand(second, ifEnded);
        queue.put(new Event.CommandGiven(id, new Command.SetWeight(5)));
        agent.next.add(new Effect.AnswerCommand(id, CommandResult.OK));
        agent.next.add(new Effect.Stopped(null, "It left."));
        duty.work(0);
        assertEquals(CommandResult.Status.DONE, first.get(10, TimeUnit.SECONDS).status());
        assertEquals(
                CommandResult.Status.UNKNOWN, second.get(10, TimeUnit.SECONDS).status());
    }

    /** No effect may fall through: one that nobody carries out fences the host, which is what is looked for. */
    @Test
    void shouldCarryOutEveryKindOfEffect() {
        List<Effect> all = List.of(
                new Effect.SendHeartbeat(),
                new Effect.ReadStatefile(),
                new Effect.WriteSection(),
                new Effect.WriteGlobal(null, Effect.WriteGlobal.KEEP_MASTER),
                new Effect.ReadRegion(0, RegionKind.MASTER),
                new Effect.WriteManifest(Manifest.initial(0)),
                new Effect.WriteTable(PoolTable.EMPTY, 1),
                new Effect.OverwriteSection(1, 1),
                new Effect.ArmWatchdog(1),
                feedFor(1_000_000),
                new Effect.ListVms(),
                new Effect.StartVm(vm(), new Permit(0, 1, 0, 7), 1),
                new Effect.StopVm(vm().vm(), new Permit(0, 1, 0, 7), 2, VmStop.Reason.SHUTDOWN, -1, null, true),
                new Effect.CheckHealth(3),
                new Effect.RunProbe(6, new Probe(Probe.Kind.PLAN, null)),
                new Effect.Forward(CommandPacket.of(0, 1, 7, 1, CommandPacket.Ticket.NONE, new PoolCommand.PoolOn())),
                new ChangeAction.Warn("warning"),
                new Effect.RestartManagement(4),
                new Effect.PowerOff(1, 5),
                new Effect.Notify(new PoolEvent.HostJoined(1)),
                new Effect.ReportRun(
                        new RunNews(vm().vm(), RunNews.Kind.STARTED, new Permit(0, 1, 0, 7), 1, PoolTable.EMPTY)),
                new Effect.AnswerCommand(99, CommandResult.OK),
                new Effect.Report(98, null),
                new Effect.DisarmWatchdog(),
                new Effect.SelfFence(new Verdict(VerdictCode.OPERATOR, 0, List.of()), null, null, false),
                new Effect.Stopped(null, ""));
        Set<Class<?>> covered = new HashSet<>();
        for (Effect effect : all) {
            covered.add(effect.getClass());
            // This host cannot change its configuration, and the last two effects end it.
            if (!(effect instanceof ChangeAction
                    || effect instanceof Effect.SelfFence
                    || effect instanceof Effect.Stopped)) {
                agent.next.add(effect);
                now += TICK;
                assertTrue(duty.work(0), () -> effect + " was not carried out");
            }
        }
        for (Method take : Effect.Taker.class.getDeclaredMethods()) {
            assertTrue(covered.stream().anyMatch(take.getParameterTypes()[0]::isAssignableFrom), take::toString);
        }
    }

    private Effect feedFor(long nanos) {
        Effect.FeedWatchdog feed = new Effect.FeedWatchdog();
        feed.deadlineNanos = now + nanos;
        return feed;
    }

    private static VmRecord vm() {
        return new VmRecord(
                new VmId(0, 1),
                "Minion",
                1,
                VmRecord.Protection.RESTART,
                0,
                0,
                -1L,
                0,
                false,
                true,
                null,
                null,
                false,
                VmRecord.Hold.NONE,
                Attributes.NONE);
    }

    private static HostConfig host(String digit) {
        return new HostConfig(new HostId(digit.repeat(32)), "lab" + digit, List.of());
    }

    private static final class WellProbe implements HealthProbe {
        @Override
        public void check() {}

        @Override
        public void restart() {}
    }
}
