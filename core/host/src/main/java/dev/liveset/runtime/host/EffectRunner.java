package dev.liveset.runtime.host;

import dev.liveset.LivesetException;
import dev.liveset.agent.step.ChangeAction;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.agent.step.ReplacementRule.Occasion;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.HostEnd;
import dev.liveset.runtime.calls.EmbedderCalls;
import dev.liveset.runtime.calls.HealthCalls;
import dev.liveset.runtime.calls.PowerCalls;
import dev.liveset.runtime.calls.ProbeCalls;
import dev.liveset.runtime.changes.ChangeRunner;
import dev.liveset.runtime.commands.CommandChannel;
import dev.liveset.runtime.disk.StatefileWork;
import dev.liveset.runtime.metrics.FlightEvents;
import dev.liveset.runtime.net.HeartbeatSender;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.watchdog.ResetGuard;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** Executes the effects of each step in order, on the agent's thread. It never blocks. */
final class EffectRunner implements Effect.Taker {
    private static final String SUSPENDED =
            "it was paused past its watchdog's deadline while it was about to start a VM, which may run elsewhere by now";

    /** Shorter pauses say nothing about the machine, so they produce no flight recorder event. */
    private static final long PAUSE_NANOS = 1_000_000;

    private final HostContext hostContext;
    private final BoundedLog log;
    private final ResetGuard guard;
    private final HeartbeatSender heartbeats;
    private final StatefileWork statefile;
    private final EmbedderCalls calls;
    private final HealthCalls health;
    private final ProbeCalls probes;
    private final PowerCalls power;
    private final EventDispatcher news;
    private final PendingFutures futures;
    private final CommandChannel orders;
    private final SelfFenceAction selfFence;
    private final FlightEvents.AgentPause flight = FlightEvents.ARE_KEPT ? new FlightEvents.AgentPause() : null;
    private final ArrayDeque<Event> ownEvents = new ArrayDeque<>();
    private final ConcurrentLinkedQueue<Runnable> wishes = new ConcurrentLinkedQueue<>();
    /** The effects left over from a step that the simulator has paused. */
    private List<Effect> heldUp = List.of();

    private boolean ended;
    private boolean hasThrown;
    /** What has broken this agent or one of its threads, or null. */
    private Throwable failure;
    /** Null in a pool with xhad, whose configuration never changes. */
    private ChangeRunner changes;

    EffectRunner(
            HostContext hostContext,
            ResetGuard guard,
            HeartbeatSender heartbeats,
            StatefileWork statefile,
            EmbedderCalls calls,
            HealthCalls health,
            ProbeCalls probes,
            PowerCalls power,
            EventDispatcher news,
            PendingFutures futures,
            CommandChannel orders) {
        this.hostContext = hostContext;
        this.log = hostContext.log();
        this.guard = guard;
        this.heartbeats = heartbeats;
        this.statefile = statefile;
        this.calls = calls;
        this.health = health;
        this.probes = probes;
        this.power = power;
        this.news = news;
        this.futures = futures;
        this.orders = orders;
        if (flight != null) {
            flight.host = log.host();
        }
        selfFence = new SelfFenceAction(hostContext, guard, heartbeats, statefile, news, futures);
    }

    /** Call this before the first step. */
    void runChangesWith(ChangeRunner runner) {
        changes = runner;
    }

    boolean ended() {
        return ended;
    }

    /** Whether the agent may take a step: it has not ended and is not paused. */
    boolean goesOn() {
        return !ended && heldUp.isEmpty();
    }

    /** Returns an event that resulted from an effect, or null. The agent must handle it before any other event. */
    Event nextOwnEvent() {
        return ownEvents.pollFirst();
    }

    /** Records that the agent handled a tick {@code lateNanos} after it was due. */
    void onTick(long nowNanos, long lateNanos) {
        hostContext.figures().lateBy(lateNanos);
        if (flight != null && lateNanos >= PAUSE_NANOS) {
            flight.late = lateNanos;
            flight.commit();
        }
        for (Runnable wish = wishes.poll(); wish != null; wish = wishes.poll()) {
            wish.run();
        }
        calls.expire(nowNanos);
        probes.expire(nowNanos);
        news.checkListener(nowNanos);
        Throwable thrown = hostContext.machine().takeFailure();
        if (thrown != null) {
            failure = thrown;
            log.error("One of this host's threads has failed.", thrown);
        }
        if (failure != null && !ended && whyNotReplaceable(Occasion.NEEDED) == null) {
            makeWay();
        }
    }

    /**
     * Handles what the agent's own thread has thrown. An exception is a bug, and fences the host. An error, such as a
     * full heap, leaves the agent as a crash of its process would, so a successor resumes from the same records.
     */
    void onThrown(Throwable trouble) {
        if (!ended && trouble instanceof Error) {
            failure = trouble;
            makeWay();
        }
        if (ended && !futures.over()) {
            futures.end(new HostEnd.Stopped(
                    LivesetException.Code.INVALID_LOCALHOST_STATE, "The agent has failed: " + trouble));
        }
        fenceAfter(trouble);
    }

    /** Ends the agent if a successor will follow. */
    private void makeWay() {
        if (hostContext.machine().askForSuccessor()) {
            log.error("Liveset restarts on this host after an error. The VMs keep running.", failure);
            futures.end(new HostEnd.Stopped(
                    LivesetException.Code.INVALID_LOCALHOST_STATE, "The agent has failed: " + failure));
            ended = true;
        }
        failure = null;
    }

    void carryOut(List<Effect> effects) {
        for (int i = 0; i < effects.size() && !ended; i++) {
            Effect effect = effects.get(i);
            if (!hostContext.machine().reaches(effect)) {
                heldUp = List.copyOf(effects.subList(i, effects.size())); // The agent reuses its list.
                return;
            }
            if (!hostContext.machine().takes(effect)) {
                effect.giveTo(this);
            }
        }
    }

    @Override
    public void take(Effect.RunProbe run) {
        probes.start(hostContext.nowNanos(), run.probe(), run.callId());
    }

    @Override
    public void take(Effect.Forward forward) {
        Event refusal = orders.send(forward.packet());
        if (refusal != null) {
            ownEvents.add(refusal);
        }
    }

    @Override
    public void take(ChangeAction action) {
        changes.carryOut(action);
    }

    /** Executes the effects left over from a paused step. */
    void resume() {
        List<Effect> rest = heldUp;
        heldUp = List.of();
        carryOut(rest);
    }

    /** Fences the host because of a bug. The watchdog is not fed again. */
    private void fenceAfter(Throwable trouble) {
        if (!ended) {
            hasThrown = true;
            log.error("Liveset has hit an internal error; this host fences itself.", trouble);
            fence(null, "the agent failed: " + trouble);
        }
    }

    boolean hasThrown() {
        return hasThrown;
    }

    /** Fences the host. {@code fence} is null if the fence was not decided by a step. */
    private void fence(Effect.SelfFence fence, String reason) {
        ended = true;
        selfFence.run(fence, reason);
    }

    @Override
    public void take(Effect.SendHeartbeat send) {
        long began = hostContext.nowNanos();
        heartbeats.send(send.destinations, send.message);
        hostContext.figures().heartbeatTook(hostContext.nowNanos() - began);
    }

    @Override
    public void take(Effect.FeedWatchdog feed) {
        guard.feed(feed.deadlineNanos);
    }

    @Override
    public void take(Effect.ReadStatefile read) {
        statefile.request(read);
    }

    @Override
    public void take(Effect.WriteSection write) {
        statefile.request(write);
    }

    @Override
    public void take(Effect.WriteGlobal write) {
        statefile.request(write);
    }

    @Override
    public void take(Effect.ReadRegion read) {
        statefile.request(read);
    }

    @Override
    public void take(Effect.WriteManifest write) {
        statefile.request(write);
    }

    @Override
    public void take(Effect.WriteTable write) {
        statefile.request(write);
    }

    @Override
    public void take(Effect.OverwriteSection write) {
        statefile.request(write);
    }

    @Override
    public void take(Effect.ArmWatchdog arm) {
        ownEvents.add(guard.arm(arm.timeoutNanos()));
    }

    @Override
    public void take(Effect.DisarmWatchdog disarm) {
        boolean done = true;
        try {
            guard.disarm();
        } catch (LivesetException e) {
            done = false;
            log.error("The watchdog could not be disarmed and still runs.", e);
        }
        ownEvents.add(new Event.WatchdogDisarmed(done));
    }

    @Override
    public void take(Effect.ListVms list) {
        calls.list(hostContext.nowNanos());
    }

    @Override
    public void take(Effect.StartVm start) {
        if (guard.overdue()) {
            fence(null, SUSPENDED);
            return;
        }
        log.info("Starting VM " + start.vm().name() + ".");
        calls.start(hostContext.nowNanos(), start.vm(), start.permit(), start.callId());
    }

    @Override
    public void take(Effect.StopVm stop) {
        PoolStatus status = futures.status();
        VmRecord record = status == null ? null : status.table().find(stop.vm());
        String name = record == null ? stop.vm().toString() : record.name();
        log.info((stop.moved() == null ? "Stopping VM " : "Moving VM ") + name + ".");
        calls.stop(hostContext.nowNanos(), stop, record == null ? Attributes.NONE : record.attributes());
    }

    @Override
    public void take(Effect.CheckHealth check) {
        health.check(check.callId());
    }

    @Override
    public void take(Effect.RestartManagement restart) {
        log.warn("The management agent of this host is unhealthy, and is being restarted.");
        health.restart(restart.callId());
    }

    @Override
    public void take(Effect.PowerOff off) {
        log.warn("The power fencer is asked to cut the power of " + power.name(off.host()) + ".");
        power.powerOff(off.host(), hostContext.machine().numberOf(off.host()), off.callId());
    }

    @Override
    public void take(Effect.Notify told) {
        if (told.event() instanceof PoolEvent.StatusChanged changed) {
            calls.onStatus(changed.status());
        }
        news.tell(told.event());
    }

    @Override
    public void take(Effect.ReportRun report) {
        news.report(report.run());
    }

    @Override
    public void take(Effect.Report report) {
        futures.report(report.reportId(), report.report());
    }

    @Override
    public void take(Effect.AnswerCommand answer) {
        futures.answer(answer.commandId(), answer.result());
    }

    @Override
    public void take(Effect.SelfFence fence) {
        fence(fence, fence.verdict().words());
    }

    @Override
    public void take(Effect.Stopped stopped) {
        ended = true;
        log.info("The agent has stopped" + (stopped.sentence().isEmpty() ? "." : ": " + stopped.sentence()));
        news.stopped(stopped);
    }

    /**
     * Ends only the agent at the next tick, so that a successor can take over. Any thread may call this. The agent does
     * not end during a hypervisor call, because the successor could not start until that call returns.
     *
     * @param later gets the reason instead if the agent cannot end now
     */
    void leaveToNext(Occasion occasion, String sentence, Consumer<String> later) {
        askToReplace(occasion, refusal -> {
            if (refusal != null) {
                later.accept(refusal);
            } else if (!ended) {
                ended = true;
                hostContext.machine().resumeNotes().noteHandOver();
                log.info(sentence);
                futures.end(new HostEnd.Stopped(LivesetException.Code.INVALID_CONFIG, sentence));
            }
        });
    }

    /** Tells at the next tick why the agent may not be replaced, or null if it may. Any thread may call this. */
    void askToReplace(Occasion occasion, Consumer<String> answer) {
        wishes.add(() -> answer.accept(whyNotReplaceable(occasion)));
    }

    private String whyNotReplaceable(Occasion occasion) {
        String refusal = hostContext.machine().resumeNotes().refusal(occasion, futures.status());
        return refusal == null && !calls.isIdle() ? "A call to the hypervisor has not returned yet." : refusal;
    }
}
