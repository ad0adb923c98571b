package dev.liveset.runtime.host;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.Reason;
import dev.liveset.StatefilePlace;
import dev.liveset.agent.step.ChangeInput;
import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.LivesetReport;
import dev.liveset.agent.step.ReplacementRule.Occasion;
import dev.liveset.answers.Refusal;
import dev.liveset.answers.Why;
import dev.liveset.recovery.CommandResult;
import dev.liveset.runtime.changes.ChangeRunner;
import dev.liveset.runtime.commands.VmGoal;
import dev.liveset.runtime.commands.VmWaits;
import dev.liveset.runtime.support.EventQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/** Accepts commands and other requests for one agent, and returns a future for each. */
public final class HostRequests {
    private final EventQueue queue;
    private final PendingFutures futures;
    private final LongSupplier clock;
    private final BooleanSupplier running;
    private volatile EffectRunner runner;
    private volatile VmWaits waits;
    /** Null in a pool with xhad. */
    private volatile ChangeRunner changes;

    HostRequests(EventQueue queue, PendingFutures futures, LongSupplier clock, BooleanSupplier running) {
        this.queue = queue;
        this.futures = futures;
        this.clock = clock;
        this.running = running;
    }

    /** Supplies the parts that exist only once the host is assembled. */
    void begin(EffectRunner effects, VmWaits vmWaits, ChangeRunner poolChanges) {
        changes = poolChanges;
        waits = vmWaits;
        runner = effects;
    }

    /** Only the agent's thread may ask. */
    boolean hasAgentThrown() {
        return runner != null && runner.hasThrown();
    }

    /**
     * Completes when the change is durable, or has not been made. A command for the whole pool goes to the master. The
     * result is {@code NOT_MASTER} if none accepts it within 30 s, and {@code UNKNOWN} if the master is lost meanwhile.
     */
    public CompletableFuture<CommandResult> submit(Command command) {
        return submit(command, HostRuntime.COMMAND_PATIENCE);
    }

    /** @param patience how long a command for the whole pool may wait for a master to accept it */
    public CompletableFuture<CommandResult> submit(Command command, Duration patience) {
        long untilNanos = clock.getAsLong() + patience.toNanos();
        return give(id -> new Event.CommandGiven(id, command, untilNanos));
    }

    /** Submits the command only to this host's agent, which answers NOT_MASTER if it cannot execute it. */
    CompletableFuture<CommandResult> submitHere(Command command) {
        return give(id -> new Event.CommandGiven(id, command, null));
    }

    /**
     * Waits for the outcome of a VM command.
     *
     * @param newerThan the sequence of the newest table that does not yet contain the command
     */
    public CompletableFuture<CommandResult> await(VmGoal goal, long newerThan, long patienceNanos) {
        CompletableFuture<CommandResult> answer = new CompletableFuture<>();
        long id = newCommand(answer, CommandResult.Status.UNKNOWN);
        if (id >= 0) {
            waits.add(id, goal, newerThan, clock.getAsLong() + patienceNanos);
            abandonIfOver();
        }
        return answer;
    }

    /**
     * Takes one step of a change of the pool (EDITIONS). The result is {@code DONE} once the pool has decided on it.
     *
     * @param patience how long the other hosts may take to agree
     */
    public CompletableFuture<CommandResult> change(PoolConfig wanted, Duration patience) {
        return change((pool, id) -> pool.ask(wanted, patience.toNanos(), id));
    }

    /** Moves the pool to a prepared statefile after all members have lost the old one; see {@code Member.replaceStatefile}. */
    public CompletableFuture<CommandResult> replaceStatefile(
            StatefilePlace place, boolean neverReturns, Duration patience) {
        return change((pool, id) -> pool.replace(place, neverReturns, patience.toNanos(), id));
    }

    /**
     * @param request requests a configuration change, and is given the command's id
     */
    /** Returns how many VMs the statefile had room for when this agent last read it, or 0 if it never has. */
    public int lastMaxVms() {
        return changes == null ? 0 : changes.lastMaxVms();
    }

    /** Returns whether a host of the pool, as last read, can use only a statefile with the layout of release 0.8.0. */
    public boolean needsCompactDisk() {
        return changes != null && changes.needsCompactDisk();
    }

    private CompletableFuture<CommandResult> change(ObjLongConsumer<ChangeRunner> request) {
        CompletableFuture<CommandResult> answer = new CompletableFuture<>();
        long id = newCommand(answer, CommandResult.Status.UNKNOWN);
        if (id >= 0 && changes == null) {
            futures.answer(
                    id,
                    CommandResult.refused("A pool that includes XenServer's daemon cannot be changed while it runs."));
        } else if (id >= 0) {
            request.accept(changes, id);
            abandonIfOver();
        }
        return answer;
    }

    /** Steps down as master, and competes again after the given time, or after a {@link Command.RequestMaster}. */
    public CompletableFuture<CommandResult> yieldMaster(Duration time) {
        return give(id -> new ChangeInput.YieldMaster(id, time.toNanos()));
    }

    /** Disarms the watchdog and leaves the pool, while the VMs keep running. Refused if that takes longer than given. */
    public CompletableFuture<CommandResult> suspend(Duration patience) {
        long untilNanos = clock.getAsLong() + patience.toNanos();
        return give(id -> new Event.SuspensionWanted(id, untilNanos));
    }

    private CompletableFuture<CommandResult> give(LongFunction<Event> event) {
        CompletableFuture<CommandResult> answer = new CompletableFuture<>();
        long id = newCommand(answer, CommandResult.Status.UNKNOWN);
        if (id >= 0) {
            queue.put(event.apply(id));
            abandonIfOver();
        }
        return answer;
    }

    /** Ends the agent, and leaves its watchdog and VMs to a successor. Its end answers the request. */
    public CompletableFuture<CommandResult> handOver(Occasion occasion) {
        CompletableFuture<CommandResult> answer = new CompletableFuture<>();
        long id = newCommand(answer, CommandResult.Status.DONE);
        if (id >= 0) {
            runner.leaveToNext(
                    occasion,
                    "This process stops, and leaves its watchdog and its VMs to the next process.",
                    refusal -> futures.answer(id, CommandResult.refused(refusal)));
            abandonIfOver();
        }
        return answer;
    }

    /** Asks whether a planned hand-over would be accepted now. */
    public CompletableFuture<CommandResult> mayHandOver() {
        CompletableFuture<CommandResult> answer = new CompletableFuture<>();
        long id = newCommand(answer, CommandResult.Status.REFUSED);
        if (id >= 0) {
            runner.askToReplace(Occasion.PLANNED, refusal -> futures.answer(id, unless(refusal)));
            abandonIfOver();
        }
        return answer;
    }

    /** Checks that a new process could take over the watchdog and write its files. May block. */
    public CommandResult checkForNextProcess() {
        return unless(
                changes == null
                        ? "In a pool that includes XenServer's daemon, a new Liveset process cannot take over from a running one."
                        : changes.checkForNextProcess());
    }

    private static CommandResult unless(String refusal) {
        return refusal == null ? CommandResult.OK : CommandResult.refused(refusal);
    }

    /** Returns the id of a new command. Returns -1 if it is refused; its future then already has the reason. */
    private long newCommand(CompletableFuture<CommandResult> answer, CommandResult.Status ifEnded) {
        boolean runs = running.getAsBoolean() && runner != null;
        CommandResult end = new CommandResult(ifEnded, "The host ended before the command was done.");
        long id = runs ? futures.newCommand(answer, end) : -1;
        if (id < 0) {
            answer.complete(CommandResult.refused(
                    runs ? new Why(Reason.BUSY, PendingFutures.tooMany("commands")) : Refusal.AGENT_ENDED.of()));
        }
        return id;
    }

    /** Answers any command that arrived while the host was ending, because the agent no longer will. */
    private void abandonIfOver() {
        if (futures.over()) {
            futures.abandonCommands();
        }
    }

    /** Reports all that this host knows about the pool. Fails if the agent is not running. */
    public CompletableFuture<LivesetReport> report() {
        CompletableFuture<LivesetReport> wish = new CompletableFuture<>();
        boolean runs = running.getAsBoolean();
        long id = runs ? futures.newReport(wish) : -1;
        if (id < 0) {
            wish.completeExceptionally(
                    runs
                            ? new LivesetException(Code.INVALID_LOCALHOST_STATE, PendingFutures.tooMany("reports"))
                            : PendingFutures.notRunning());
            return wish;
        }
        queue.put(new Event.ReportWanted(id));
        abandonIfOver();
        return wish;
    }
}
