package dev.liveset.member.view;

import dev.liveset.HostSet;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.search.Room;
import dev.liveset.failover.targets.Occupancy;
import dev.liveset.member.Problem;
import dev.liveset.member.Problem.Code;
import dev.liveset.member.VmView;
import dev.liveset.member.support.Lazy;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.drain.Evacuee;
import dev.liveset.recovery.drain.Holdup;
import dev.liveset.recovery.moves.MoveStage;
import dev.liveset.recovery.moves.Moves;
import dev.liveset.recovery.moves.PowerCut;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.CallError;
import dev.liveset.recovery.table.PlacementRules;
import dev.liveset.words.Words;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Explains why a VM has not left a host that is being emptied, or is not back on its home. The waits, the problems and
 * {@link VmView#whyNotMoved} all say what this class says. Pure.
 */
public final class MoveReasons {
    private static final int MOST_LISTED = 5;

    /** Whether waiting helps, least hopeful first. */
    public enum Outlook {
        GIVEN_UP,
        STUCK,
        /** Other VMs have taken the VM's place on its home. */
        CROWDED_OUT,
        /** A job of the VM, such as a backup, must end first. */
        BUSY,
        UNDER_WAY
    }

    /** @param advice the sentences of the problem's advice */
    public record Delay(Problem problem, List<String> advice, Outlook outlook) {
        public static Delay of(Problem notRunning) {
            return new Delay(
                    notRunning,
                    List.of(notRunning.advice()),
                    notRunning.code() == Code.VM_WAITING ? Outlook.UNDER_WAY : Outlook.STUCK);
        }
    }

    private record Cause(Outlook outlook, String why, List<String> advice) {
        Cause(Outlook outlook, String why, String advice) {
            this(outlook, why, List.of(advice));
        }

        Cause(Holdup holdup) {
            this(Outlook.STUCK, holdup.why(), holdup.advice());
        }
    }

    private final PoolPicture picture;
    private final Lazy<MaintenanceForecast> forecast;
    private final Lazy<FailoverPlan> drain;
    private final Lazy<Occupancy> room;
    private final Lazy<Map<UUID, List<Answer>>> failures = new Lazy<>(this::findFailures);

    public MoveReasons(SeenPool view) {
        picture = view.picture();
        forecast = new Lazy<>(() -> new MaintenanceForecast(view));
        drain = new Lazy<>(() -> forecast.get().presentDrain());
        room = new Lazy<>(() -> new Occupancy(picture.forMoves()));
    }

    /** Returns a space and a sentence for each of a few VMs, the least hopeful first. */
    static String reasons(List<Delay> delays) {
        int more = delays.size() - MOST_LISTED;
        return listed(delays).map(delay -> " " + delay.problem.message()).collect(Collectors.joining())
                + (more > 0 ? " The list leaves out " + Words.count(more, "VM") + "." : "");
    }

    /** Returns each piece of advice that goes with the {@link #reasons} once, after a space. */
    static String advice(List<Delay> delays) {
        return listed(delays)
                .filter(delay -> delay.outlook != Outlook.UNDER_WAY)
                .flatMap(delay -> delay.advice.stream())
                .distinct()
                .map(sentence -> " " + sentence)
                .collect(Collectors.joining());
    }

    /** Returns the {@link #reasons} and their {@link #advice}. */
    public static String explain(List<Delay> delays) {
        return reasons(delays) + advice(delays);
    }

    /** A VM that needs other advice takes precedence over many that need the same. */
    private static Stream<Delay> listed(List<Delay> delays) {
        List<Delay> sorted =
                delays.stream().sorted(Comparator.comparing(Delay::outlook)).toList();
        Map<List<String>, Delay> firstByAdvice = new LinkedHashMap<>();
        sorted.stream()
                .filter(delay -> delay.outlook != Outlook.UNDER_WAY)
                .forEach(delay -> firstByAdvice.putIfAbsent(delay.advice, delay));
        List<Delay> chosen = Stream.concat(firstByAdvice.values().stream(), sorted.stream())
                .distinct()
                .limit(MOST_LISTED)
                .toList();
        return sorted.stream().filter(chosen::contains);
    }

    /** Empty for a VM that is where it should be, or does not run. */
    Optional<Problem> of(SeenVm vm) {
        if (!vm.isUp()) {
            return Optional.empty();
        }
        int home = Moves.home(vm.record());
        if (picture.isIn(vm.hostIndex()) && picture.intent().isDraining(vm.hostIndex())) {
            return Optional.of(leaving(vm).problem);
        }
        return picture.returnsVms()
                        && vm.shouldRun()
                        && home != vm.hostIndex()
                        && picture.hosts().contains(home)
                ? Optional.of(returning(vm, home).problem)
                : Optional.empty();
    }

    /** Explains each VM that a host still has. */
    public List<Delay> on(SeenHost host) {
        return host.seenVms().stream()
                .map(vm -> vm.isUp()
                        ? leaving(vm)
                        : vm.whyNotRunning().map(Delay::of).orElseGet(() -> leaving(vm)))
                .toList();
    }

    /** Explains a VM that should be running on this host. */
    public Delay awayFrom(SeenVm vm, int host) {
        return vm.isUp()
                ? returning(vm, host)
                : vm.whyNotRunning().map(Delay::of).orElseGet(() -> returning(vm, host));
    }

    /** Whether the master has found no way for the VM to leave its host, and may not stop it either. */
    public boolean isInTheWay(SeenVm vm) {
        return vm.record().hold().isStuck() && !evacuee(vm).mayStop();
    }

    /** Whether the VM's host says that a job of the VM must end first. */
    boolean isBusy(SeenVm vm) {
        return evacuee(vm).isBusy() || lastFailure(vm).filter(Answer::isBusy).isPresent();
    }

    private Evacuee evacuee(SeenVm vm) {
        return forecast.get().evacuee(vm, vm.hostIndex());
    }

    /** A host whose hypervisor does not respond may hide any other reason. */
    private Optional<Cause> unreachable(SeenVm vm) {
        int host = vm.hostIndex();
        return picture.fitness(host).unresponsive()
                ? Optional.of(new Cause(
                        Outlook.STUCK,
                        "the hypervisor there is not responding"
                                + picture.error(CallError.LISTING, host)
                                        .map(words -> " (" + words + ")")
                                        .orElse(""),
                        "Check the hypervisor's service and storage on " + picture.name(host) + "."))
                : Optional.empty();
    }

    /** A VM that is shut down for its move counts as migrating, even while that shutdown fails. */
    private Optional<Cause> failingStop(SeenVm vm) {
        int host = vm.hostIndex();
        return picture.error(CallError.ofStop(vm.record().vm()), host)
                .map(words -> vm.staysUp()
                        ? new Cause(Outlook.STUCK, words, PowerCut.ADVICE + ".")
                        : new Cause(
                                Outlook.STUCK,
                                "the hypervisor cannot stop it: " + words,
                                "Fix the cause on " + picture.name(host) + "."));
    }

    private Delay leaving(SeenVm vm) {
        Cause cause = unreachable(vm).or(() -> failingStop(vm)).orElseGet(() -> whyNotGone(vm));
        return delay(vm, "has not left", vm.hostIndex(), cause);
    }

    private Delay returning(SeenVm vm, int home) {
        return delay(vm, "is not back on", home, whyNotBack(vm, home));
    }

    private Delay delay(SeenVm vm, String state, int host, Cause cause) {
        Code code = switch (cause.outlook) {
            case GIVEN_UP -> Code.VM_RETURN_GIVEN_UP;
            case STUCK, CROWDED_OUT -> Code.VM_MOVE_BLOCKED;
            // Only a report is withdrawn when the job ends. The refusal of a migration may be old.
            case BUSY -> evacuee(vm).isBusy() ? Code.VM_MOVE_AWAITS_JOB : Code.VM_MOVE_BLOCKED;
            case UNDER_WAY -> Code.VM_MOVE_PENDING;
        };
        Finding problem = Finding.of(
                        code,
                        "VM " + vm.name() + " " + state + " " + picture.name(host) + ": " + cause.why + ".",
                        cause.advice.isEmpty() ? "Remove the cause." : String.join(" ", cause.advice))
                .about(vm.record())
                .on(picture.pool().host(host));
        return new Delay(problem, cause.advice, cause.outlook);
    }

    private Cause whyNotGone(SeenVm vm) {
        Optional<Holdup> unruly = MaintenanceForecast.outOfControl(vm);
        if (unruly.isPresent()) {
            return new Cause(unruly.get());
        }
        Evacuee evacuee = evacuee(vm);
        if (!isInTheWay(vm) || MoveStage.of(vm.record()).hasPermit()) {
            return inProgress(vm)
                    .orElseGet(() -> underWay(
                            vm.record().hold().isStuck()
                                    ? "it is shut down once the other VMs have left"
                                    : "it waits for its turn"));
        }
        boolean hasPlace = drain.get().hostOf(vm.index()) >= 0;
        if (!hasPlace || !evacuee.canGo()) {
            return new Cause(forecast.get().destinations().holdup(evacuee, vm.index(), drain.get()));
        }
        return lastFailure(vm)
                .map(failure -> failure.obstacle() == Answer.Obstacle.GUEST_STAYS_UP
                        ? new Cause(Outlook.STUCK, words(failure), "Or give it a longer shutdown-timeout.")
                        : new Cause(evacuee.holdup(describe(failure), true)))
                .orElse(new Cause(
                        Outlook.STUCK,
                        "its last attempt found no host, but there is one now",
                        "The pool tries again."));
    }

    /** Finds a move that is under way, or only waits for a job. */
    private Optional<Cause> inProgress(SeenVm vm) {
        VmRecord record = vm.record();
        String busyWith = vm.hostIndex() < 0 ? "" : evacuee(vm).mobility().busyWith();
        if (!vm.isUp()) {
            return Optional.of(
                    underWay(vm.state() == VmView.State.STOPPING ? "it is shutting down" : "it is starting"));
        } else if (!busyWith.isEmpty()) {
            return Optional.of(busy(busyWith));
        } else if (MoveStage.of(record).hasPermit()) {
            return Optional.of(underWay((record.hold().isMoving() ? "it is being restarted on " : "it is migrating to ")
                    + picture.name(record.move().host())));
        }
        return lastFailure(vm).filter(Answer::isBusy).map(failure -> busy(words(failure)));
    }

    private Cause whyNotBack(SeenVm vm, int home) {
        VmRecord record = vm.record();
        String name = picture.name(home);
        if (Moves.isReturnGivenUp(record)) {
            return givenUp(
                    vm,
                    home,
                    "the pool has given up after three failed migrations",
                    "To leave the VM where it is, migrate it to its present host. To have the pool try again, fix the cause"
                            + " and end the maintenance of " + name + " once more.");
        } else if (!vm.isUp() || MoveStage.of(record).hasPermit()) {
            return inProgress(vm).orElseThrow();
        } else if (!picture.isIn(home) || picture.isOff(home)) {
            return new Cause(
                    Outlook.UNDER_WAY,
                    "it returns when that host is back",
                    picture.intent().isInMaintenance(home)
                            ? "End the maintenance of " + name + " when its work is done."
                            : "If " + name + " does not come back by itself, check that machine.");
        }
        String closed =
                forecast.get().destinations().whyClosed(home, forecast.get().evacuee(vm, vm.hostIndex()));
        if (!closed.isEmpty()) {
            return new Cause(
                    Outlook.STUCK, closed, picture.isCordoned(home) ? "Uncordon " + name + "." : "Fix " + name + ".");
        } else if (!HostSet.contains(PlacementRules.fitHosts(record), home)) {
            return record.unmirroredHost() >= 0
                    ? new Cause(
                            Outlook.STUCK, "only its present host knows its latest disks", "Check the shared storage.")
                    : new Cause(
                            Outlook.STUCK,
                            name + " lacks something that it needs to start",
                            "Find out what is missing on " + name + ".");
        }
        return inProgress(vm)
                .or(() ->
                        failureOn(home, vm).map(answer -> new Cause(Outlook.STUCK, describe(answer), "Fix the cause.")))
                .orElseGet(() -> whyNoRoom(vm, home));
    }

    private Cause givenUp(SeenVm vm, int home, String why, String advice) {
        return new Cause(
                Outlook.GIVEN_UP,
                why
                        + failureOn(home, vm)
                                .map(failure -> ". The hypervisor said: " + words(failure))
                                .orElse(""),
                advice);
    }

    private Optional<Answer> failureOn(int host, SeenVm vm) {
        return failures(vm)
                .filter(answer -> answer.permit().host() == host && !answer.isBusy())
                .findFirst();
    }

    private Cause whyNoRoom(SeenVm vm, int home) {
        String name = picture.name(home);
        PlannerPool pool = picture.planned();
        if (Moves.isKeptAway(vm.record())) {
            return new Cause(
                    Outlook.STUCK,
                    "the pool would then miss its failure target",
                    "Free some memory, or lower the target.");
        } else if (vm.hostIndex() == home) {
            return underWay("it is arriving");
        } else if (room.get().canMove(vm.index(), home)) {
            return underWay("it waits for its turn");
        }
        Optional<Room.Lack> lack = new Room(pool).lack(pool.vm(vm.index()), home);
        return new Cause(
                Outlook.CROWDED_OUT,
                lack.isPresent()
                        ? name + " lacks " + lack.get().words() + " for it"
                        : "a VM of its anti-affinity group is in the way",
                "Move other VMs off " + name + ".");
    }

    private static Cause underWay(String why) {
        return new Cause(Outlook.UNDER_WAY, why, "Check again in a moment.");
    }

    private static Cause busy(String why) {
        return new Cause(Outlook.BUSY, why, "The pool waits for such a job. If it was forgotten, end it.");
    }

    private String describe(Answer failure) {
        String host = picture.name(failure.permit().host());
        return (failure.kind() == Answer.Kind.FAILED
                        ? "it failed to start on " + host
                        : "its migration to " + host + " failed")
                + ": " + words(failure);
    }

    private static String words(Answer failure) {
        return failure.words().strip().replaceFirst("\\.$", "");
    }

    private Optional<Answer> lastFailure(SeenVm vm) {
        return failures(vm).findFirst();
    }

    /** Newest first. A migration that failed before the VM's present run began says nothing about it. */
    private Stream<Answer> failures(SeenVm vm) {
        return failures.get().getOrDefault(vm.id(), List.of()).stream()
                .filter(answer -> answer.kind() == Answer.Kind.FAILED
                        || vm.claim() != null
                                && answer.permit().notOlderThan(vm.claim().permit()));
    }

    private Map<UUID, List<Answer>> findFailures() {
        return picture.hosts().stream()
                .filter(picture::isIn)
                .flatMap(member -> Stream.ofNullable(picture.manifest(member)))
                .flatMap(manifest -> manifest.answers().stream())
                .filter(answer -> answer.kind() != Answer.Kind.STOPPED
                        && !answer.words().isBlank()
                        && picture.hosts().contains(answer.permit().host()))
                .sorted(Comparator.comparingLong(
                                (Answer answer) -> answer.permit().epoch())
                        .thenComparingLong(answer -> answer.permit().sequence())
                        .reversed())
                .collect(Collectors.groupingBy(answer -> answer.vm().uuid()));
    }
}
