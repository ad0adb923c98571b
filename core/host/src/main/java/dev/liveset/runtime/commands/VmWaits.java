package dev.liveset.runtime.commands;

import dev.liveset.PoolConfig;
import dev.liveset.Reason;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Manifest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Waits for VM commands to reach their {@link VmGoal}. It reads the manifest of each VM's host when the statefile has
 * time to spare. Its thread exists only while a command is awaited.
 */
public final class VmWaits {
    public static final long LOOK_MILLIS = 100;
    /** This host's status may predate its own command, so a failure counts only after it has been visible this long. */
    private static final long SURE_NANOS = 3_000_000_000L;

    private static final class Wait {
        final long id;
        final VmGoal goal;
        final long newerThan;
        final long beganNanos;
        final long limitNanos;
        long overSinceNanos;
        boolean isOver;

        Wait(long id, VmGoal goal, long newerThan, long beganNanos, long limitNanos) {
            this.id = id;
            this.goal = goal;
            this.newerThan = newerThan;
            this.beganNanos = beganNanos;
            this.limitNanos = limitNanos;
        }
    }

    /** The last manifest read from a host, and when a read was last requested. */
    private static final class Seen {
        Manifest manifest;
        long readNanos;
        boolean isAsked;
        long askedNanos;
    }

    private final PoolConfig pool;
    private final Supplier<PoolStatus> status;
    private final BiConsumer<Integer, Consumer<Manifest>> manifests;
    private final BiConsumer<Long, CommandResult> answers;
    private final LongSupplier clock;
    private final Consumer<BooleanSupplier> background;
    private final List<Wait> waits = new ArrayList<>();
    /** Keyed by host index. */
    private final Map<Integer, Seen> seen = new HashMap<>();

    /**
     * @param status supplies this host's latest status, or null if the host has ended
     * @param manifests requests a host's manifest, which may never arrive
     * @param answers receives the id and result of each command
     * @param background repeats a task every {@link #LOOK_MILLIS} until it returns false
     */
    public VmWaits(
            PoolConfig pool,
            Supplier<PoolStatus> status,
            BiConsumer<Integer, Consumer<Manifest>> manifests,
            BiConsumer<Long, CommandResult> answers,
            LongSupplier clock,
            Consumer<BooleanSupplier> background) {
        this.pool = pool;
        this.status = status;
        this.manifests = manifests;
        this.answers = answers;
        this.clock = clock;
        this.background = background;
    }

    /**
     * Answers the command when the VM reaches the goal, can no longer reach it, or the time limit expires.
     *
     * @param newerThan the sequence of the newest table that does not yet contain the command
     */
    public synchronized void add(long id, VmGoal goal, long newerThan, long limitNanos) {
        waits.add(new Wait(id, goal, newerThan, clock.getAsLong(), limitNanos));
        if (waits.size() == 1) {
            background.accept(this::look);
        }
    }

    /** Checks each VM once. Returns false if no command is pending. */
    synchronized boolean look() {
        PoolStatus now = status.get();
        if (now == null) { // The host has ended, and answers all waiting commands itself.
            waits.clear();
        }
        waits.removeIf(wait -> answer(wait, now));
        if (waits.isEmpty()) {
            seen.clear();
        }
        return !waits.isEmpty();
    }

    private boolean answer(Wait wait, PoolStatus now) {
        long nanos = clock.getAsLong();
        VmGoal.Judgement judgement = judge(wait, now);
        boolean wasOver = wait.isOver;
        wait.isOver = judgement.isOver();
        wait.overSinceNanos = wasOver ? wait.overSinceNanos : nanos;
        if (judgement.isReached()) {
            answers.accept(wait.id, new CommandResult(Status.DONE, warning(wait.goal, judgement), judgement.why()));
        } else if (judgement.isOver() && nanos - wait.overSinceNanos >= SURE_NANOS) {
            answers.accept(wait.id, CommandResult.refused(sentence(wait, now, judgement)));
        } else if (nanos - wait.limitNanos >= 0) {
            answers.accept(wait.id, new CommandResult(Status.UNKNOWN, sentence(wait, now, judgement)));
        } else {
            return false;
        }
        return true;
    }

    private static Reason warning(VmGoal goal, VmGoal.Judgement reached) {
        if (reached.why().isEmpty()) {
            return Reason.NONE;
        }
        return goal.kind() == VmGoal.Kind.MOVED ? Reason.SOURCE_FAILED : Reason.POWER_CUT;
    }

    private VmGoal.Judgement judge(Wait wait, PoolStatus now) {
        if (now.table().sequence() <= wait.newerThan && clock.getAsLong() - wait.beganNanos < SURE_NANOS) {
            return VmGoal.Judgement.NOT_YET;
        }
        return wait.goal.judge(now, host -> fresh(host, wait), pool);
    }

    /** Returns the host's manifest if it was read since the wait began, or else null. */
    private Manifest fresh(int host, Wait wait) {
        Seen last = host < 0 ? null : ask(host);
        return last != null && last.readNanos - wait.beganNanos >= 0 ? last.manifest : null;
    }

    /** Requests the host's manifest, unless an earlier request is still open and not overdue. */
    private Seen ask(int host) {
        long now = clock.getAsLong();
        Seen last = seen.computeIfAbsent(host, unused -> new Seen());
        if (!last.isAsked || now - last.askedNanos >= SURE_NANOS) {
            last.isAsked = true;
            last.askedNanos = now;
            manifests.accept(host, manifest -> came(last, manifest, now));
        }
        return last;
    }

    private synchronized void came(Seen last, Manifest manifest, long askedNanos) {
        last.manifest = manifest;
        last.readNanos = askedNanos;
        last.isAsked = false;
    }

    private String sentence(Wait wait, PoolStatus now, VmGoal.Judgement judgement) {
        VmRecord record = now.table().find(wait.goal.vm());
        String name = record == null ? wait.goal.vm().toString() : record.name();
        String end = switch (wait.goal.kind()) {
            case RUNNING -> wait.goal.run() == null ? " does not run" : " is not restarted";
            case STOPPED -> " is not stopped";
            case RELEASED -> " is not released";
            case MOVED -> " has not moved";
        };
        if (judgement.isOver()) {
            return "VM " + name + end + ": " + judgement.why() + ".";
        }
        // A member replaces this with what its view says.
        int host = wait.goal.host(now);
        String why = wait.goal
                .error(record, seen.containsKey(host) ? seen.get(host).manifest : null)
                .map(words -> "the hypervisor said: " + words)
                .orElse("it is assigned to "
                        + (host < 0 ? "no host" : pool.host(host).name()));
        return "VM " + name + end + " yet: " + why + ".";
    }
}
