package dev.liveset.runtime.host;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.agent.step.LivesetReport;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.answers.Refusal;
import dev.liveset.internal.Phase;
import dev.liveset.recovery.CommandResult;
import dev.liveset.runtime.HostEnd;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The futures that the embedder waits on: the start, the end, and the results of commands and reports. They are
 * completed on separate threads, which also run the embedder's continuations. A command counts as pending until one of
 * those threads picks up its result. While {@link #MAX_COMMANDS} continuations have not returned, further commands and
 * reports are refused, which bounds the number of threads.
 */
final class PendingFutures {
    /** How many commands may wait for an answer at once. */
    static final int MAX_COMMANDS = 1000;

    /** Room for all commands and reports, the three stages of the start, and the end. */
    static final int MAX_WAITING = 2 * MAX_COMMANDS + 4;

    /**
     * @param ifEnded the result to use if the host ends before the command is answered
     */
    private record Asked(CompletableFuture<CommandResult> answer, CommandResult ifEnded) {}

    private final CompletableFuture<StartResult> started = new CompletableFuture<>();
    /** Completes with the first status that has a master and its table. */
    private final CompletableFuture<PoolStatus> whole = new CompletableFuture<>();

    private final CompletableFuture<HostEnd> ended = new CompletableFuture<>();
    private final Map<Long, Asked> commands = new ConcurrentHashMap<>();
    private final Map<Long, CompletableFuture<LivesetReport>> reports = new ConcurrentHashMap<>();
    private final Semaphore commandsLeft = new Semaphore(MAX_COMMANDS);
    private final Semaphore reportsLeft = new Semaphore(MAX_COMMANDS);
    private final AtomicBoolean startReported = new AtomicBoolean();
    private final AtomicBoolean wantsWhole = new AtomicBoolean();
    private final AtomicLong lastCommand = new AtomicLong();
    private final AtomicInteger continuations = new AtomicInteger();
    private final Executor completer;
    private volatile PoolStatus status;
    /** The last status of the agent that this one replaces, or null. */
    private volatile PoolStatus inherited;

    private volatile boolean over;
    private volatile HostEnd how;

    /**
     * @param completer runs the embedder's continuations; must be able to queue {@link #MAX_WAITING} tasks
     */
    PendingFutures(Executor completer) {
        this.completer = task -> completer.execute(() -> {
            continuations.incrementAndGet();
            try {
                task.run();
            } finally {
                continuations.decrementAndGet();
            }
        });
    }

    CompletableFuture<StartResult> started() {
        return started;
    }

    /**
     * Like {@link #started}, but if the host joins, the result is delayed until the pool's master and VMs are known.
     * The delay is at most {@code limitMillis}, because the pool may have no master. Call this before the start.
     */
    CompletableFuture<StartResult> startedWhole(long limitMillis) {
        wantsWhole.set(true);
        return started.thenCompose(result -> result instanceof StartResult.Joined joined
                ? CompletableFuture.supplyAsync(() -> awaitWhole(joined, limitMillis), completer)
                : CompletableFuture.completedFuture(result));
    }

    /** Waits on a thread of this host, because the JDK's shared timer thread would keep our class loader alive. */
    private StartResult awaitWhole(StartResult.Joined joined, long limitMillis) {
        try {
            return new StartResult.Joined(whole.get(limitMillis, TimeUnit.MILLISECONDS));
        } catch (TimeoutException | ExecutionException | InterruptedException e) {
            return joined;
        }
    }

    CompletableFuture<HostEnd> ended() {
        return ended;
    }

    /** Returns the agent's latest status, or null before the first. */
    PoolStatus status() {
        return status;
    }

    void inherit(PoolStatus last) {
        inherited = last;
    }

    boolean hasReadTable() {
        PoolStatus own = status;
        return own != null && (own.table().epoch() > 0 || own.table().sequence() > 0);
    }

    /** Returns the status for the embedder. It has the predecessor's VMs until this agent has read them. */
    PoolStatus shownStatus() {
        if (inherited == null || hasReadTable()) {
            return status;
        }
        PoolStatus own = status;
        PoolStatus base = own == null ? inherited : own;
        return new PoolStatus(
                base.host(),
                own == null ? Phase.STARTING : own.phase(),
                base.poolState(),
                base.liveset(),
                base.proposed(),
                base.hbdomain(),
                base.sfdomain(),
                base.excluded(),
                base.statefileAccess(),
                base.sr2(),
                own == null ? -1 : own.master(),
                base.armed(),
                base.weight(),
                base.planExistsFor(),
                inherited.table(),
                inherited.table().epoch() > 0 ? inherited.claims() : base.claims(),
                own != null && own.online());
    }

    /** Whether the agent has ended without an error or a fence. */
    boolean hasLeft() {
        return over && how instanceof HostEnd.Stopped stopped && stopped.code() == null;
    }

    boolean over() {
        return over;
    }

    /**
     * Returns the id of a new command, or -1 if too many are pending.
     *
     * @param ifEnded the result to use if the host ends first
     */
    long newCommand(CompletableFuture<CommandResult> answer, CommandResult ifEnded) {
        if (continuations.get() >= MAX_COMMANDS || !commandsLeft.tryAcquire()) {
            return -1;
        }
        long id = newId();
        commands.put(id, new Asked(answer, ifEnded));
        return id;
    }

    private long newId() {
        return lastCommand.incrementAndGet();
    }

    /** Completes a command. Does nothing if no caller waits for it. */
    void answer(long commandId, CommandResult result) {
        Asked asked = commands.remove(commandId);
        if (asked != null) {
            completer.execute(() -> {
                commandsLeft.release();
                asked.answer.complete(result);
            });
        }
    }

    /** Returns the id of a new report request, or -1 if too many are pending. */
    long newReport(CompletableFuture<LivesetReport> wish) {
        if (continuations.get() >= MAX_COMMANDS || !reportsLeft.tryAcquire()) {
            return -1;
        }
        long id = newId();
        reports.put(id, wish);
        return id;
    }

    void report(long reportId, LivesetReport report) {
        endReport(reportId, wish -> wish.complete(report));
    }

    private void endReport(long reportId, Consumer<CompletableFuture<LivesetReport>> how) {
        CompletableFuture<LivesetReport> wish = reports.remove(reportId);
        if (wish != null) {
            completer.execute(() -> {
                reportsLeft.release();
                how.accept(wish);
            });
        }
    }

    void onEvent(PoolEvent event) {
        if (event instanceof PoolEvent.StatusChanged changed) {
            status = changed.status();
            boolean online = HostSet.contains(status.liveset(), status.host()) && status.phase() == Phase.STARTED;
            if (online) {
                reportStart(new StartResult.Joined(status));
            }
            if (online && status.master() >= 0 && status.table().epoch() > 0 && wantsWhole.getAndSet(false)) {
                whole.complete(changed.status());
            }
        }
    }

    /** Runs a call to the embedder on one of the continuation threads. */
    void call(Runnable embedder) {
        completer.execute(embedder);
    }

    /** Records how the agent ended. The embedder is notified once {@link #released} is called. */
    void end(HostEnd end) {
        how = end;
        over = true;
        reportStart(failure(end));
        whole.completeExceptionally(notRunning());
        abandonCommands();
    }

    /** Signals that the ended host has released everything that its next incarnation needs. */
    void released() {
        ended.completeAsync(() -> how, completer);
    }

    private void reportStart(StartResult result) {
        if (!startReported.getAndSet(true)) {
            started.completeAsync(() -> result, completer);
        }
    }

    /**
     * Answers all pending commands and reports, because the ended agent will not. Called again for a command that
     * arrived while the host was ending.
     */
    void abandonCommands() {
        commands.forEach((id, asked) -> answer(id, asked.ifEnded));
        for (Long id : reports.keySet()) {
            endReport(id, wish -> wish.completeExceptionally(notRunning()));
        }
    }

    static LivesetException notRunning() {
        return Refusal.AGENT_ENDED.of().failure(Code.INVALID_LOCALHOST_STATE);
    }

    /** Returns the message for a command or report that is refused because too many are pending. */
    static String tooMany(String things) {
        return "Too many " + things
                + " are waiting for their answers or for the application's callbacks. Make sure that no callback blocks, and try again.";
    }

    private static StartResult failure(HostEnd end) {
        if (end instanceof HostEnd.Stopped stopped) {
            Code code = stopped.code() == null ? Code.INVALID_LOCALHOST_STATE : stopped.code();
            return new StartResult.StartFailure(code, stopped.sentence());
        }
        String sentence =
                end instanceof HostEnd.WouldHaveFenced would ? would.sentence() : ((HostEnd.Fenced) end).sentence();
        return new StartResult.StartFailure(Code.INVALID_LOCALHOST_STATE, sentence);
    }
}
