package dev.liveset.member.commands;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.VmId;
import dev.liveset.answers.Refusal;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.supervisor.ProcedureRunner;
import dev.liveset.member.supervisor.Supervisor;
import dev.liveset.member.support.Call;
import dev.liveset.member.support.MemberWorld;
import dev.liveset.member.support.Tasks;
import dev.liveset.member.view.CurrentPool;
import dev.liveset.member.view.SeenPool;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.words.Words;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Takes a host out of the pool, for a maintenance or a reboot. Another host gets the command, and a {@link HostWait}
 * follows it. This host {@linkplain ProcedureRunner#drain drains itself} instead, because it must be able to leave without a master or a view.
 */
public final class Departures {
    /** How long the command is repeated while the pool removes a host or elects a master. */
    private static final long ROUND_NANOS = 120_000_000_000L;

    private static final long AGAIN_NANOS = 200_000_000L;

    /**
     * How a host has left.
     *
     * @param stranded those of its VMs that do not run elsewhere yet
     * @param accepted the master's answer, which may have a warning
     */
    public record Departure(Set<VmId> stranded, CommandResult accepted) {}

    private final CurrentPool current;
    private final Supervisor supervisor;
    private final RecordedCommands commands;
    private final ProcedureRunner procedures;
    private final OrderWatch watch;
    private final MemberWorld world;
    private final Tasks tasks;

    public Departures(
            CurrentPool current,
            Supervisor supervisor,
            RecordedCommands commands,
            ProcedureRunner procedures,
            OrderWatch watch,
            MemberWorld world) {
        this.current = current;
        this.supervisor = supervisor;
        this.commands = commands;
        this.procedures = procedures;
        this.watch = watch;
        this.world = world;
        tasks = new Tasks(world);
    }

    /** @param host null for this one, whose id may not be known yet */
    public CompletableFuture<Departure> forMaintenance(UUID host, MaintenanceOptions options) {
        boolean isOwn = isOwn(host);
        int index = isOwn ? supervisor.index() : current.placeOf(host);
        Supplier<CompletableFuture<Departure>> leave = isOwn
                ? () -> drain(false, options)
                : () -> takeOut(host, PoolCommand.maintenance(index, options.anyway(), options.force()));
        if (current.isOutForMaintenance(index)) {
            return leave.get(); // The journal has nothing to record.
        }
        return commands.run(CommandText.maintenance(options.anyway(), options.force()), isOwn ? null : host, leave);
    }

    /** @param host null for this one */
    public CompletableFuture<Departure> forReboot(UUID host) {
        if (isOwn(host)) {
            return commands.run(CommandText.REBOOT, null, () -> drain(true, MaintenanceOptions.NONE));
        }
        PoolCommand command = PoolCommand.leaveForReboot(current.placeOf(host));
        return commands.run(CommandText.REBOOT, host, () -> takeOut(host, command));
    }

    private boolean isOwn(UUID host) {
        return host == null || host.equals(current.id());
    }

    private CompletableFuture<Departure> drain(boolean forReboot, MaintenanceOptions options) {
        return procedures.drain(forReboot, options, Departure::new, () -> watch.explainDrain(supervisor.index()));
    }

    private CompletableFuture<Departure> takeOut(UUID host, PoolCommand command) {
        Call<Departure> call = new Call<>();
        HostWait wait = new HostWait(current, world, host);
        long deadlineNanos = world.nanoTime() + ROUND_NANOS;
        CompletableFuture<Departure> left = tasks.begin(current::view).thenCompose(before -> {
            if (!call.commit()) {
                throw LivesetException.refused(Reason.OTHER, "It was cancelled.", null);
            } else if (!before.isOnline() && !supervisor.isActive()) {
                throw Refusal.NOT_IN_POOL.of().failure(LivesetException.Code.INVALID_LOCALHOST_STATE);
            }
            Set<VmId> hosted = vmsOn(current.placeOf(host), before);
            return order(command, deadlineNanos, false)
                    .thenApply(CommandResult::orThrow)
                    .thenCompose(accepted -> wait.untilEmpty(command instanceof PoolCommand.LeaveForReboot)
                            .thenApply(CommandResult::orThrow)
                            .thenApply(any -> new Departure(stranded(hosted, host), accepted)));
        });
        return tasks.publish(left, call);
    }

    /** @param isInDoubt whether a master may have accepted an earlier attempt */
    private CompletableFuture<CommandResult> order(PoolCommand command, long deadlineNanos, boolean isInDoubt) {
        // The caller records the whole departure, and the wait must find the command in its first view.
        return commands.submitNote(command).thenCompose(answer -> {
            boolean isUnknown = answer.status() == Status.UNKNOWN;
            boolean mayPass = isUnknown || (answer.status() == Status.REFUSED && answer.reason() == Reason.BUSY);
            if (mayPass && hasStatefile() && world.nanoTime() - deadlineNanos < 0) {
                return tasks.after(AGAIN_NANOS)
                        .thenCompose(any -> order(command, deadlineNanos, isInDoubt || isUnknown));
            } else if (isInDoubt && answer.status() != Status.DONE) {
                return CompletableFuture.completedFuture(answer.withStatus(Status.UNKNOWN)
                        .withSentence("The command may still take effect. " + answer.sentence()));
            }
            return CompletableFuture.completedFuture(answer);
        });
    }

    private boolean hasStatefile() {
        return current.status().filter(status -> status.statefileAccess()).isPresent();
    }

    /** The VMs of a host that is out are a matter for the failover. */
    private static Set<VmId> vmsOn(int host, SeenPool view) {
        if (view.isStale() || !view.picture().isIn(host)) {
            return Set.of();
        }
        return view.picture().vms().stream()
                .filter(vm -> vm.host() == host)
                .map(vm -> vm.record().vm())
                .collect(Collectors.toSet());
    }

    private Set<VmId> stranded(Set<VmId> hosted, UUID host) {
        return table().stranded(hosted, current.placeOf(host));
    }

    private PoolTable table() {
        return current.host().status().table();
    }

    /** Returns the departure as the result of a command. */
    CommandResult resultOf(UUID host, Departure departure) {
        if (departure.stranded().isEmpty()) {
            return departure.accepted();
        }
        PoolTable table = table();
        String names = Words.few(departure.stranded().stream()
                .map(vm ->
                        table.find(vm) == null ? vm.toString() : table.find(vm).name())
                .sorted()
                .toList());
        String sentence = current.config().host(current.placeOf(host)).name()
                + " has left the pool. These VMs are not running on another host yet: " + names + ". "
                + departure.accepted().sentence();
        return new CommandResult(Status.UNKNOWN, Reason.VMS_NOT_BACK, sentence.strip());
    }
}
