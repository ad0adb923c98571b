package dev.liveset.member.commands;

import dev.liveset.HostSet;
import dev.liveset.Reason;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.answers.Refusal;
import dev.liveset.answers.Why;
import dev.liveset.member.MemberState;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.member.support.MemberWorld;
import dev.liveset.member.support.Tasks;
import dev.liveset.member.view.CurrentPool;
import dev.liveset.member.view.MaintenanceForecast;
import dev.liveset.member.view.MoveReasons;
import dev.liveset.member.view.MoveReasons.Delay;
import dev.liveset.member.view.MoveReasons.Outlook;
import dev.liveset.member.view.PoolPicture;
import dev.liveset.member.view.SeenHost;
import dev.liveset.member.view.SeenPool;
import dev.liveset.member.view.SeenVm;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.MoveStage;
import dev.liveset.recovery.moves.Moves;
import dev.liveset.recovery.table.CallError;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.StopProof;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Waits until a host has left the pool or is back, by looking at the pool's views. It gives no command. */
final class HostWait {
    private static final long LOOK_NANOS = Duration.ofMillis(500).toNanos();

    /** Covers a slow boot, or the migration of a large VM. */
    private static final Duration LONG = Duration.ofMinutes(15);

    /** Longer than the pool pauses between two attempts to move a VM. */
    private static final Duration SHORT = Duration.ofSeconds(90);

    /** Covers the departure of a host that the application's scheduler has emptied already. */
    private static final Duration BRIEF = Duration.ofSeconds(30);
    /** Covers a view that is from before the last command. */
    private static final Duration MOMENT = Duration.ofSeconds(10);

    /** Why the caller waits for a host to leave. */
    private enum Purpose {
        /** It has given the command, and wants to learn soon if the host waits for something outside the pool. */
        MAINTENANCE,
        /** Like {@code MAINTENANCE}, but the master stops the VMs that cannot move. */
        REBOOT,
        /** It takes its next step when the pool has removed the host, and is patient. */
        POWER_OFF
    }

    /**
     * What is still missing.
     *
     * @param what stays the same while nothing changes
     * @param patience how long to wait for a change
     * @param why gives the VMs' reasons, which may need the planner
     */
    private record Lack(Why what, Duration patience, Supplier<String> why) {
        Lack(String what, Duration patience, Supplier<String> why) {
            this(Why.other(what), patience, why);
        }
    }

    private final CurrentPool current;
    private final MemberWorld world;
    private final UUID id;
    private final int host;
    private final String name;
    private final CompletableFuture<CommandResult> result = new CompletableFuture<>();

    /** When each lack was first found. A VM that fails again and again must not prolong the wait for ever. */
    private final Map<Why, Long> firstNanos = new HashMap<>();

    /** The VMs that were seen waiting to migrate back. */
    private final Set<UUID> seenAway = new HashSet<>();

    /** Why this member's own host does not join. No other host can know that. */
    private String whyNoStart = "";

    private Lack last;
    private long sinceNanos;

    HostWait(CurrentPool current, MemberWorld world, UUID id) {
        this.current = current;
        this.world = world;
        this.id = id;
        host = current.placeOf(id);
        name = current.config().host(host).name();
    }

    CompletableFuture<CommandResult> untilOut() {
        return untilGone(view -> whyNotEmpty(view, Purpose.POWER_OFF).or(() -> whyLostVmsAreDown(view)));
    }

    CompletableFuture<CommandResult> untilEmpty(boolean forReboot) {
        return untilGone(view -> whyNotEmpty(view, forReboot ? Purpose.REBOOT : Purpose.MAINTENANCE));
    }

    private CompletableFuture<CommandResult> untilGone(Function<SeenPool, Optional<Lack>> judge) {
        look(view -> isOwnAndOut() ? Optional.empty() : judge.apply(view), view -> CommandResult.OK);
        // The others hear a host's goodbye before its last write, which the power must not cut off.
        Timings timings = current.config().timings();
        long lastWriteNanos = 2 * (timings.statefileIntervalNanos() + timings.ioBoundNanos());
        return result.thenCompose(out -> new Tasks(world)
                .atLeast(out.status() == Status.DONE ? lastWriteNanos : 0)
                .thenApply(any -> out));
    }

    CompletableFuture<CommandResult> untilBack() {
        look(this::whyNotBack, this::back);
        return result;
    }

    private void look(Function<SeenPool, Optional<Lack>> judge, Function<SeenPool, CommandResult> success) {
        var unused = new Tasks(world)
                .begin(current::view)
                .thenAccept(view -> {
                    Optional<Lack> lack = judge.apply(view);
                    if (lack.isEmpty()) {
                        result.complete(success.apply(view));
                    } else if (isOverdue(lack.get())
                            || current.state() == MemberState.ENDED
                            || current.state() == MemberState.HANDED_OVER) {
                        result.complete(new CommandResult(
                                Status.UNKNOWN,
                                lack.get().what.reason(),
                                lack.get().what.sentence() + lack.get().why.get()));
                    } else if (!result.isDone()) {
                        world.schedule(LOOK_NANOS, () -> look(judge, success));
                    }
                })
                .exceptionally(failure -> {
                    result.completeExceptionally(Tasks.cause(failure));
                    return null;
                });
    }

    private boolean isOverdue(Lack lack) {
        long now = world.nanoTime();
        sinceNanos =
                last != null && lack.what.equals(last.what) && lack.patience.equals(last.patience) ? sinceNanos : now;
        last = lack;
        return now - sinceNanos >= lack.patience.toNanos()
                || now - firstNanos.computeIfAbsent(lack.what, any -> now) >= LONG.toNanos();
    }

    private boolean isOwnAndOut() {
        return id.equals(current.id()) && current.state() == MemberState.IN_MAINTENANCE;
    }

    private Optional<Lack> whyNotEmpty(SeenPool view, Purpose purpose) {
        boolean forReboot = purpose == Purpose.REBOOT;
        boolean isPatient = purpose == Purpose.POWER_OFF;
        if (view.isStale()) {
            return lack(view.whyStale().orElseThrow(), LONG);
        }
        PoolPicture picture = view.picture();
        if (forReboot && picture.isIn(host) && !picture.isOff(host)) {
            return lack("Another command has brought " + name + " back in the meantime.", MOMENT);
        } else if (!forReboot && !picture.intent().isInMaintenance(host)) {
            return lack(name + " is not going into maintenance. Begin its maintenance first.", MOMENT);
        }
        List<VmRecord> left = picture.vms().stream()
                .filter(vm -> vm.host() == host)
                .map(PoolPicture.Vm::record)
                .toList();
        if (!picture.isIn(host) || (!isPatient && hasJustLeft(picture))) {
            return whyVmsMayRun(picture, left)
                    .flatMap(why -> lack(
                            name + " " + why + ", so VMs may be running there"
                                    + (left.isEmpty() ? "" : ": " + names(left))
                                    + ". Start Liveset there, or confirm that the host is off. Then repeat this command.",
                            MOMENT));
        } else if (!current.host().managesVms()) {
            return lack(
                    name + " is still in the pool. It leaves when its VMs have been moved or stopped.",
                    isPatient ? LONG : BRIEF);
        } else if (left.isEmpty()) {
            return lack(name + " has not left the pool yet. Check the pool's problems.", LONG);
        }
        SeenHost shown = view.hostAt(host).orElseThrow();
        MoveReasons reasons = new MoveReasons(view);
        boolean isHeldUp = isStuck(shown, left, reasons) || (!isPatient && cannotStopAny(picture));
        Duration patience = isHeldUp && !forReboot ? MOMENT : LONG;
        return Optional.of(new Lack(
                "These VMs have not left " + name + ": " + names(left) + ".",
                patience,
                () -> MoveReasons.explain(reasons.on(shown)) + Refusal.IN_EFFECT));
    }

    /** Whether the hypervisor keeps failing to stop every VM that is leaving. The others wait for their turn. */
    private boolean cannotStopAny(PoolPicture picture) {
        List<PoolPicture.Vm> leaving = picture.vms().stream()
                .filter(vm -> vm.host() == host && vm.state() != PoolPicture.VmState.RUNS)
                .toList();
        return !leaving.isEmpty()
                && leaving.stream()
                        .allMatch(vm -> CallError.ofStop(vm.record().vm())
                                .wordsIn(picture.fitness(host))
                                .isPresent());
    }

    /** The others may keep such a host in the liveset until its watchdog would have fired. */
    private boolean hasJustLeft(PoolPicture picture) {
        Manifest last = picture.manifest(host);
        return HostSet.contains(picture.status().excluded(), host) && last != null && !last.armed();
    }

    private static boolean isStuck(SeenHost shown, List<VmRecord> left, MoveReasons reasons) {
        if (shown.seenVms().stream().anyMatch(SeenVm::staysUp)) {
            return true;
        }
        return left.stream().allMatch(vm -> vm.hold().isStuck())
                && shown.seenVms().stream().anyMatch(reasons::isInTheWay);
    }

    /** A host that is out may still run VMs, unless it has left without any, was reset, or is confirmed off. */
    private Optional<String> whyVmsMayRun(PoolPicture picture, List<VmRecord> left) {
        Manifest last = picture.manifest(host);
        if (left.isEmpty() && isKnownToBeEmpty(picture, last)) {
            return Optional.empty();
        } else if (last == null) {
            return Optional.of("is offline, but its record on the statefile cannot be read");
        } else if (last.armed()) {
            return Optional.of("has started again, but has not joined");
        }
        return Optional.of(last.isSuspended() ? "is suspended" : "is offline, but had no armed watchdog");
    }

    /** @param last the host's manifest, which names none of the pool's VMs; null if it cannot be read */
    private boolean isKnownToBeEmpty(PoolPicture picture, Manifest last) {
        long incarnation = last == null ? 0 : last.incarnation();
        if (current.host().fate(id).isFenced()
                || StopProof.isConfirmed(picture.table().confirmedDead(), host, incarnation)) {
            return true;
        } else if (last == null) {
            return false;
        }
        // A manifest does not name the VMs of another scheduler.
        boolean hasLeftCleanly =
                !last.isSuspended() && HostSet.contains(picture.status().excluded(), host);
        return current.host().managesVms() || last.armed() || incarnation == 0 || hasLeftCleanly;
    }

    /** A host that has failed is empty too. Its last record still claims the VMs that went down with it. */
    private Optional<Lack> whyLostVmsAreDown(SeenPool view) {
        Set<VmId> claimed = Stream.ofNullable(view.picture().manifest(host))
                .flatMap(last -> last.claims().stream())
                .map(Claim::vm)
                .collect(Collectors.toSet());
        List<SeenVm> down = view.seenVms().stream()
                .filter(vm -> vm.shouldRun() && !vm.isUp())
                .filter(vm -> claimed.contains(vm.record().vm())
                        || vm.record().isAssignedTo(host)
                                && vm.record().hold() == VmRecord.Hold.NONE
                                && !hasEndedHere(vm))
                .toList();
        if (down.isEmpty()) {
            return Optional.empty();
        }
        List<Problem> reasons =
                down.stream().flatMap(vm -> vm.whyNotRunning().stream()).toList();
        boolean isStuck = reasons.size() == down.size()
                && reasons.stream().noneMatch(why -> why.code() == Problem.Code.VM_WAITING);
        return Optional.of(new Lack(
                "These VMs were lost on " + name + ", and are still down: "
                        + names(down.stream().map(SeenVm::record).toList()) + ".",
                isStuck ? SHORT : LONG,
                () -> " Check the pool's problems, and start or stop each of them." + Refusal.IN_EFFECT));
    }

    private Optional<Lack> whyNotBack(SeenPool view) {
        if (!view.isOnline() && id.equals(current.id())) {
            // Each attempt to start takes a moment to find the details again.
            current.problem().filter(why -> !whyNoStart.startsWith(why)).ifPresent(why -> whyNoStart = why);
            return Optional.of(
                    new Lack(name + " is not online.", LONG, () -> whyNoStart.isEmpty() ? "" : " " + whyNoStart));
        } else if (view.isStale()) {
            return lack(view.whyStale().orElseThrow(), LONG);
        }
        PoolPicture picture = view.picture();
        Manifest manifest = picture.manifest(host);
        if (picture.intent().isInMaintenance(host)) {
            return lack(name + " is in maintenance. End its maintenance first.", SHORT);
        }
        if (!picture.isIn(host) || picture.isOff(host) || picture.isSilent(host) || manifest == null) {
            return lack(
                    name + " is not online. If Liveset runs there, its status there says why it does not join.", LONG);
        }
        // A pool in shadow mode has no watchdog to wait for.
        boolean usesWatchdogs = !picture.table().haOff()
                && picture.hosts().stream().map(picture::manifest).anyMatch(other -> other != null && other.armed());
        if (!manifest.armed() && usesWatchdogs) {
            return lack(name + " is online, but its watchdog is not armed. Check the pool's problems.", SHORT);
        }
        if (picture.refusesVms(host) && !picture.isCordoned(host)
                || picture.fitness(host).unresponsive()) {
            return Optional.of(new Lack(
                    name + " is online, but takes no VMs",
                    SHORT,
                    () -> ": " + new MaintenanceForecast(view).destinations().whyClosed(host) + "."));
        }
        return whyVmsNotBack(view);
    }

    private Optional<Lack> whyVmsNotBack(SeenPool view) {
        List<SeenVm> away = view.seenVms().stream()
                .filter(vm -> isAwaited(vm, view.picture()))
                .toList();
        away.stream()
                .filter(vm -> view.picture().returnsVms() && vm.isUp() && vm.hostIndex() != host)
                .forEach(vm -> seenAway.add(vm.id()));
        if (away.isEmpty()) {
            return Optional.empty();
        }
        MoveReasons reasons = new MoveReasons(view);
        List<Delay> delays = away.stream().map(vm -> reasons.awayFrom(vm, host)).toList();
        List<VmRecord> missing = away.stream().map(SeenVm::record).toList();
        return Optional.of(new Lack(
                delays.stream().allMatch(delay -> delay.outlook() == Outlook.CROWDED_OUT)
                        ? Refusal.NO_ROOM_TO_RETURN.of(name, names(missing))
                        : Why.other(name + " is online, but these VMs are not back: " + names(missing) + "."),
                patience(delays, view),
                () -> MoveReasons.explain(delays)));
    }

    /** Any move or start in the pool may make room for a VM, or hold up its turn. */
    private static Duration patience(List<Delay> delays, SeenPool view) {
        if (delays.stream().allMatch(delay -> delay.outlook() == Outlook.GIVEN_UP)) {
            return MOMENT;
        }
        boolean isBusy = delays.stream().anyMatch(delay -> delay.outlook() == Outlook.BUSY)
                || view.seenVms().stream()
                        .anyMatch(vm -> MoveStage.of(vm.record()).hasPermit()
                                || vm.state() == VmView.State.STARTING
                                        && vm.whyNotRunning().isEmpty()
                                || vm.record().hold() == VmRecord.Hold.RESUME);
        return isBusy ? LONG : SHORT;
    }

    private boolean isAwaited(SeenVm vm, PoolPicture picture) {
        VmRecord record = vm.record();
        if (belongsHere(vm) && !Moves.isKeptAway(record) && !wasLostElsewhere(vm)) {
            return true;
        }
        boolean isOwed = vm.shouldRun() && !vm.isUp() && !hasEndedHere(vm);
        return record.isAssignedTo(host)
                && (isOwed
                        || record.hold() == VmRecord.Hold.RESUME
                        || picture.table().waitsForItsHost(record));
    }

    private boolean belongsHere(SeenVm vm) {
        return vm.record().shouldRun() && Moves.home(vm.record()) == host && !hasEndedHere(vm);
    }

    /** A VM that had ended before the maintenance, and that the pool does not restart, has no way back to make. */
    private boolean hasEndedHere(SeenVm vm) {
        return vm.record().isAssignedTo(host) && staysDown(vm);
    }

    /** Nor has one that went down on another host before this wait. The pool may need this host to admit its start. */
    private boolean wasLostElsewhere(SeenVm vm) {
        return staysDown(vm) && !seenAway.contains(vm.id());
    }

    private static boolean staysDown(SeenVm vm) {
        return vm.whyNotRunning()
                .filter(why -> why.code() == Problem.Code.VM_NOT_RESTARTED || why.code() == Problem.Code.VM_HA_OFF)
                .isPresent();
    }

    /** A VM that the master keeps away, or does not restart, is no reason to end a rolling update, so it gets only a warning. */
    private CommandResult back(SeenPool view) {
        List<VmRecord> away = view.seenVms().stream()
                .filter(vm -> belongsHere(vm) && !wasLostElsewhere(vm))
                .map(SeenVm::record)
                .toList();
        List<Delay> lost = view.seenVms().stream()
                .filter(vm -> belongsHere(vm) && wasLostElsewhere(vm))
                .map(vm -> Delay.of(vm.whyNotRunning().orElseThrow()))
                .toList();
        String kept = away.isEmpty()
                ? ""
                : "These VMs stay on other hosts, because the pool would miss its failure target if they returned to "
                        + name + ": " + names(away) + ".";
        return new CommandResult(
                Status.DONE,
                away.isEmpty() && lost.isEmpty() ? Reason.NONE : Reason.VMS_NOT_BACK,
                (kept + MoveReasons.explain(lost)).strip());
    }

    private static String names(List<VmRecord> vms) {
        return vms.stream().map(VmRecord::name).collect(Collectors.joining(", "));
    }

    private static Optional<Lack> lack(String sentence, Duration patience) {
        return Optional.of(new Lack(sentence, patience, () -> ""));
    }
}
