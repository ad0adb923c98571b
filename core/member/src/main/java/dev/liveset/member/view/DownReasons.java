package dev.liveset.member.view;

import dev.liveset.HostSet;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.search.Room;
import dev.liveset.member.HostView;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem.Code;
import dev.liveset.member.VmView.State;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.support.Lazy;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.MoveStage;
import dev.liveset.recovery.moves.Moves;
import dev.liveset.recovery.moves.PowerCut;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.CallError;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.FirstInOrder;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PlacementRules;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains why VMs are not running. The reasons are derived from the statefile, so every host can give them. */
final class DownReasons {
    private static final int NO_HOST = -1;

    /** @param why phrased to follow a colon */
    private record Reason(Code code, int host, String why, String advice) {
        Reason(Code code, String why, String advice) {
            this(code, NO_HOST, why, advice);
        }
    }

    /** A plan with one more host, or none. Protected VMs come first, so their plan leaves the others out. */
    private record Trial(int extraHost, boolean onlyProtected) {}

    private final SeenPool view;
    private final PoolPicture picture;
    private final List<Integer> unconfirmed;
    private final List<Integer> rolledBack;
    private final List<Integer> closed;
    private final List<Integer> unarmed;
    private final List<Integer> takenOut;
    private final Lazy<FirstInOrder> firstToStart = new Lazy<>(this::findFirstToStart);
    private final FirstInOrder firstWithDelay;

    /** The journal's newest entry of each topic. */
    private final Map<String, JournalEntry> journal;

    /** The VMs without a place, by their index. One plan answers for all VMs, since thousands may be down. */
    private final Map<Trial, Map<Integer, LeftOver>> plans = new ConcurrentHashMap<>();

    DownReasons(SeenPool view, Map<String, JournalEntry> journal) {
        this.journal = journal;
        this.view = view;
        picture = view.picture();
        unconfirmed = hosts(host -> !picture.isIn(host) && !picture.isConfirmedDead(host));
        rolledBack = unconfirmed.stream().filter(picture::isRolledBack).toList();
        closed = hosts(host -> picture.isIn(host) && !picture.isOff(host) && picture.refusesVms(host));
        unarmed = picture.hasDisk() ? hosts(picture::lacksWatchdog) : List.of();
        takenOut = hosts(picture::isOff);
        firstWithDelay = first(vm -> vm.isUp() && vm.record().startDelayMillis() > 0);
    }

    /** Nothing waits for a VM that the pool does not start. */
    private FirstInOrder findFirstToStart() {
        return first(vm -> !vm.isUp()
                && (vm.state() != State.DOWN || isProtected(vm.record()) || notWaiting(vm.record()) == null));
    }

    private FirstInOrder first(Predicate<SeenVm> condition) {
        FirstInOrder first = new FirstInOrder();
        view.seenVms().stream()
                .filter(vm -> vm.shouldRun() && condition.test(vm))
                .forEach(vm -> first.add(vm.record()));
        return first;
    }

    private boolean isLast(JournalEvent.Type type, String topic) {
        return journal.containsKey(topic) && journal.get(topic).type() == type;
    }

    private List<Integer> hosts(Predicate<Integer> condition) {
        return picture.hosts().stream().filter(condition).toList();
    }

    /** Returns null for a VM that works, or is starting or stopping normally. */
    Finding of(SeenVm vm) {
        if (vm.state() == State.STOPPED && vm.record().gone()) {
            return gone(vm);
        }
        Reason reason = reason(vm);
        if (reason == null) {
            return null;
        }
        String state = reason.code == Code.VM_STOP_FAILING
                ? (isStopStanding(vm) ? "being stopped, and still on " : "still on ") + picture.name(reason.host)
                : vm.isUp()
                        ? "not working"
                        : vm.state() == State.UNKNOWN
                                ? "in an unknown state"
                                : vm.state().name().toLowerCase(Locale.ROOT);
        Finding problem = Finding.of(
                        reason.code, "VM " + vm.name() + " is " + state + ": " + reason.why + ".", reason.advice)
                .about(vm.record());
        return reason.host == NO_HOST ? problem : problem.on(picture.pool().host(reason.host));
    }

    static Finding gone(SeenVm vm) {
        return Finding.of(
                        Code.VM_GONE,
                        "VM " + vm.name()
                                + ": another tool migrated it out of the pool, or to a host in maintenance, and it"
                                + " may be running there.",
                        "The pool manages it again when it returns. If it is not running anywhere, start it.")
                .about(vm.record());
    }

    static Finding unmirrored(SeenVm vm, PoolPicture picture) {
        String host = keeperOf(vm.record(), picture);
        return Finding.of(
                        Code.VM_UNMIRRORED,
                        "VM " + vm.name() + " is not mirrored: its list of disks has changed, and only " + host
                                + " has the new list, so no other host would restart it.",
                        "Make sure that " + host + " can write to the shared storage, which may be full.")
                .about(vm.record());
    }

    private static String keeperOf(VmRecord record, PoolPicture picture) {
        int host = record.unmirroredHost();
        return picture.hosts().contains(host) ? picture.name(host) : "a removed host";
    }

    private Reason reason(SeenVm vm) {
        if (vm.state() == State.STOPPED && picture.table().waitsForItsHost(vm.record())) {
            String host = picture.name(PoolPicture.assignedHost(vm.record()));
            return new Reason(
                    Code.VM_WAITS_FOR_HOST,
                    "it has maintenance=stop, and waits for " + host,
                    "Bring " + host + " back, or start the VM to let it run elsewhere.");
        } else if (vm.state() == State.STOPPED) {
            return vm.record().hold().isOff()
                    ? new Reason(
                            Code.VM_OFF_WITH_POOL,
                            "it was shut down with the pool",
                            "Start it, or all VMs that were running.")
                    : new Reason(Code.VM_STOPPED, whyStopped(vm), "Start it.");
        } else if (!picture.hasDisk()) {
            return new Reason(
                    Code.VM_STATE_UNKNOWN,
                    "this host has not read the other hosts' records",
                    "Check again when it is online and the statefile is available.");
        } else if (vm.state() == State.UNKNOWN && vm.claim() == null) {
            return new Reason(
                    Code.VM_STATE_UNKNOWN,
                    vm.hostIndex(),
                    unreadable(vm.hostIndex()),
                    "If this continues, check the storage.");
        } else if (vm.state() == State.DOWN) {
            Reason held = vm.record().unmirroredHost() < 0 ? notWaiting(vm.record()) : unmirrored(vm.record());
            return held == null ? waiting(vm) : held;
        }
        Reason reported = vm.state() == State.RUNNING ? null : failingCall(vm);
        if (reported == null && picture.isIn(vm.hostIndex()) && vm.shouldRun()) {
            reported = reportedByHost(vm);
        }
        return reported == null && vm.state() == State.UNKNOWN ? unknown(vm) : reported;
    }

    /** The table does not say who has stopped a VM. */
    private String whyStopped(SeenVm vm) {
        if (vm.record().assignment() == null && isLast(JournalEvent.Type.VM_ADDED, "vm " + vm.id())) {
            return "it has not been told to start";
        }
        return vm.staysDown()
                ? "it was shut down or saved, and is set to stay down"
                : "it was shut down or saved on purpose";
    }

    /** A dead host's locks are the likely cause only if a host has failed. */
    private Reason locked(SeenVm vm) {
        int host = vm.hostIndex();
        boolean hasHostFailed = isLast(JournalEvent.Type.VM_LOST, "vm " + vm.id())
                || view.seenHosts().stream()
                        .anyMatch(other -> other.state() == HostView.State.OFFLINE
                                || isLast(JournalEvent.Type.HOST_FAILED, "host " + other.id()));
        return new Reason(
                Code.VM_DISK_LOCKED,
                host,
                picture.name(host) + " is waiting for the lock on its disk to be released"
                        + said(CallError.ofStart(vm.record().vm()), host),
                hasHostFailed
                        ? "A host has failed, and may have held the lock. An NFSv4 server releases it when that host's"
                                + " lease expires, usually within 90 s. With NFSv3, start the failed host or clear its"
                                + " locks on the server. The pool keeps trying."
                        : "Find the process that has the image open, on any machine that mounts the storage. The pool"
                                + " keeps trying.");
    }

    /** Quotes the hypervisor after a reason, if that call keeps failing. */
    private String said(CallError call, int host) {
        return picture.error(call, host)
                .map(words -> ". Its hypervisor says: " + words)
                .orElse("");
    }

    private Reason failingCall(SeenVm vm) {
        if (vm.state() == State.STARTING && vm.shouldRun() && vm.claim().problem() == Claim.Problem.DISK_LOCKED) {
            return locked(vm);
        }
        if (vm.staysUp() && picture.table().intent().poolOff()) {
            return null; // Its host is about to cut its power.
        }
        int host = vm.hostIndex();
        String name = picture.name(host);
        String advice = "Fix the cause on " + name + ". The pool keeps trying.";
        return picture.error(CallError.ofStop(vm.record().vm()), host)
                .map(words -> vm.staysUp()
                        ? new Reason(Code.VM_STOP_FAILING, host, words, adviceForStayingUp(vm))
                        : new Reason(Code.VM_STOP_FAILING, host, "the hypervisor cannot stop it: " + words, advice))
                .or(() -> picture.error(CallError.ofStart(vm.record().vm()), host)
                        .map(words -> new Reason(
                                Code.VM_START_FAILING,
                                host,
                                "it failed to start on " + name + ": " + words,
                                isProtected(vm.record()) ? advice : "Fix the cause on " + name + ".")))
                .orElse(null);
    }

    private static boolean isStopStanding(SeenVm vm) {
        return vm.staysUp() && !vm.record().desiredRunning();
    }

    private static String adviceForStayingUp(SeenVm vm) {
        String outlook = "It stays down once its guest halts. To keep it running instead, start it. ";
        return (isStopStanding(vm) ? outlook : "") + PowerCut.ADVICE + ".";
    }

    /** Confirming that such a host is off would be false. */
    private Reason awaitsJoin(int host) {
        String name = picture.name(host);
        return new Reason(
                Code.VM_STATE_UNKNOWN,
                host,
                "it may be on " + name + ", which is joining the pool",
                "If " + name + " does not join, check its status there.");
    }

    private Reason unmirrored(VmRecord record) {
        String host = keeperOf(record, picture);
        return new Reason(
                Code.VM_HELD,
                "its list of disks has changed, and " + host + " has not copied the new list to shared storage",
                "Bring " + host + " online, and let it write to the shared storage. If it is lost, name the latest"
                        + " disks in the VM's definition, and start the VM anyway.");
    }

    private Reason reportedByHost(SeenVm vm) {
        int host = vm.hostIndex();
        String name = picture.name(host);
        return switch (vm.claim().problem()) {
            case NONE, PAUSED, STAYS_UP -> null;
            case CRASHED ->
                new Reason(
                        Code.VM_CRASHED,
                        host,
                        "its guest has crashed",
                        "Check its console. Unless the pool restarts it, stop it and start it again.");
            case KEEPS_ENDING ->
                new Reason(
                        Code.VM_KEEPS_ENDING,
                        host,
                        "it keeps stopping or crashing soon after it starts on " + name,
                        "Check its console, and the free memory on " + name + ". The pool will try other hosts.");
            case DISK_LOCKED -> locked(vm);
            case DISK_LOST -> diskLost(host, false);
            case DISK_LOST_TOO_LONG -> diskLost(host, vm.record().hold() == VmRecord.Hold.CANNOT_MOVE);
            case DISK_FULL ->
                new Reason(
                        Code.VM_DISK_FULL,
                        host,
                        "its storage is full",
                        "Free some space. A paused VM then resumes by itself. Restart a guest that has stopped writing.");
            case HUNG ->
                new Reason(
                        Code.VM_HUNG,
                        host,
                        "its guest is not responding, and " + name + " is not allowed to reset it now",
                        "Check its console, or cut its power.");
        };
    }

    private Reason diskLost(int host, boolean isStuck) {
        String name = picture.name(host);
        return new Reason(
                Code.VM_DISK_LOST,
                host,
                "its disk fails on " + name + (isStuck ? ", and no other host has both the disk and room for it" : ""),
                "Check the storage and the path to it from " + name
                        + ". If the guest does not recover, the pool restarts a protected VM where its disk works.");
    }

    /** Returns the absent host whose last manifest still expects the VM, although its source has been given it back. */
    private Optional<Integer> lostDestination(SeenVm vm) {
        if (!Moves.isCalledOff(vm.record(), vm.claim())) {
            return Optional.empty();
        }
        return unconfirmed.stream()
                .filter(host -> Stream.ofNullable(picture.manifest(host))
                        .flatMap(last -> last.claims().stream())
                        .anyMatch(claim -> claim.vm().equals(vm.record().vm()) && claim.state() == ClaimState.INCOMING))
                .findFirst();
    }

    private Reason mayHaveMigrated(int to) {
        return new Reason(
                Code.VM_STATE_UNKNOWN,
                to,
                "it may have migrated to " + picture.name(to) + ", which is out of the pool",
                startOrConfirm(to));
    }

    private Reason unknown(SeenVm vm) {
        int host = vm.hostIndex();
        String name = picture.name(host);
        int to = PoolPicture.assignedHost(vm.record());
        if (picture.isIn(host)
                && MoveStage.of(vm.record()) == MoveStage.HANDING_OVER
                && !picture.isIn(to)
                && !picture.isDead(to)) {
            return picture.isJoining(to) ? awaitsJoin(to) : mayHaveMigrated(to);
        } else if (picture.isIn(host) && picture.cannotRecord(host)) {
            return new Reason(
                    Code.VM_STATE_UNKNOWN,
                    host,
                    name + " has stopped writing to the statefile",
                    "Check " + name + " and its path to the storage.");
        } else if (picture.isIn(host) && lostDestination(vm).isPresent()) {
            return mayHaveMigrated(lostDestination(vm).orElseThrow());
        } else if (picture.isIn(host) && vm.claim().migration() != Claim.Migration.NONE) {
            return new Reason(
                    Code.VM_STATE_UNKNOWN,
                    host,
                    name + "'s hypervisor says that it has migrated away, and no other host reports it yet",
                    "Look for it on the other hosts.");
        } else if (picture.isIn(host)) {
            return new Reason(
                    Code.VM_STATE_UNKNOWN,
                    host,
                    picture.fitness(host).unresponsive()
                            ? name + "'s hypervisor does not report whether it is running"
                                    + said(CallError.LISTING, host)
                            : name + " cannot tell yet whether it is running",
                    "If this continues, check the hypervisor and the log on " + name + ".");
        } else if (picture.isSuspended(host)) {
            return new Reason(
                    Code.VM_ON_SUSPENDED_HOST,
                    host,
                    "it was running when " + name + " was suspended",
                    "Start Liveset on " + name + ".");
        } else if (picture.isRunningOutside(host)) {
            return awaitsJoin(host);
        } else if (isLast(
                JournalEvent.Type.HOST_LEFT, "host " + picture.pool().idOf(host).uuid())) {
            // The next process of a suspended host writes its manifest before the others hear it.
            return new Reason(
                    Code.VM_STATE_UNKNOWN,
                    host,
                    "it was running when " + name + " left the pool, and that host has not rejoined yet",
                    "If " + name + " does not join, check its status there. If the machine is off, confirm that.");
        }
        return new Reason(
                Code.VM_ON_UNFENCED_HOST,
                host,
                "it was on " + name + ", which is offline and had no armed watchdog, so it may still be running there",
                "Make sure that " + name + " is powered off, then confirm.");
    }

    /** Returns null if the VM, which is down, only waits for a place or for its turn. */
    private Reason notWaiting(VmRecord record) {
        Answer answer = answer(record);
        for (int host : unconfirmed) {
            String why = whyHeldBy(host, record, answer);
            if (why != null) {
                return picture.isRunningOutside(host)
                        ? awaitsJoin(host)
                        : new Reason(Code.VM_ON_UNFENCED_HOST, host, why, startOrConfirm(host));
            }
        }
        boolean isLost = isLost(record, answer);
        boolean wasUp = record.hold() != VmRecord.Hold.RESUME
                && (isLost || answer != null && answer.kind() == Answer.Kind.STOPPED);
        if (wasUp && record.protection() == VmRecord.Protection.UNPROTECTED) {
            return new Reason(Code.VM_NOT_RESTARTED, "it is not protected, so it was not restarted", "Start it.");
        } else if (wasUp && !isLost && record.protection() == VmRecord.Protection.BEST_EFFORT) {
            return new Reason(
                    Code.VM_NOT_RESTARTED,
                    "it is a best-effort VM, which is restarted only when its host fails",
                    "Start it.");
        } else if (wasUp && !view.haEnabled()) {
            return new Reason(Code.VM_HA_OFF, "HA is off, so it was not restarted", "Turn HA on, or start it.");
        } else if (answer != null && answer.kind() == Answer.Kind.FAILED) {
            int host = record.assignment().host();
            String why = "it failed to start on " + picture.name(host)
                    + (answer.words().isEmpty() ? "" : ": " + answer.words());
            return isProtected(record)
                    ? new Reason(
                            Code.VM_START_FAILING,
                            host,
                            why,
                            picture.isIn(host) && !picture.manifest(host).armed()
                                    ? "Fix the cause. Without an armed watchdog, the pool keeps trying only on "
                                            + picture.name(host) + ". You can stop it, and start it on another host."
                                    : "Fix the cause. The pool keeps trying, on other hosts too.")
                    : new Reason(Code.VM_START_FAILED, host, why, "Fix the cause, then start it.");
        }
        return null;
    }

    private boolean isProtected(VmRecord record) {
        return record.protection() == VmRecord.Protection.RESTART && view.haEnabled();
    }

    /** Returns why the VM may still run on this host, which is outside the liveset; null if it cannot. */
    private String whyHeldBy(int host, VmRecord record, Answer answer) {
        String name = picture.name(host);
        Manifest manifest = picture.manifest(host);
        Permit given = record.assignment();
        if (rolledBack.contains(host)) {
            return "the statefile was restored or has lost writes, so it is unknown what runs on " + name;
        } else if (manifest == null) {
            return unreadable(host);
        } else if (given != null
                && given.host() == host
                && given.incarnation() >= manifest.incarnation()
                && answer == null
                && !manifest.armed()
                && manifest.mayClaim()) {
            return "it was assigned to " + name + ", which is offline, had no armed watchdog and may still start it";
        }
        return null;
    }

    private String startOrConfirm(int host) {
        return "Start Liveset on " + picture.name(host) + ", or make sure that it is powered off and confirm.";
    }

    private String unreadable(int host) {
        return "the statefile's record of what runs on " + picture.name(host) + " cannot be read";
    }

    /** Whether the VM's host has failed while running it. The host may have rejoined since. */
    private boolean isLost(VmRecord record, Answer answer) {
        Permit given = record.assignment();
        Manifest manifest = given == null ? null : picture.manifest(given.host());
        boolean hasRestarted = manifest != null
                && manifest.incarnation() > given.incarnation()
                && (answer == null || answer.kind() == Answer.Kind.REFUSED);
        return given != null && (hasRestarted || picture.isDead(given.host()));
    }

    /** The answer to the VM's newest permit, from the manifest of that permit's host; null for none. */
    private Answer answer(VmRecord vm) {
        Manifest manifest = vm.assignment() == null
                ? null
                : picture.manifest(vm.assignment().host());
        if (manifest != null) {
            for (Answer answer : manifest.answers()) {
                if (answer.vm().equals(vm.vm()) && answer.permit().equals(vm.assignment())) {
                    return answer;
                }
            }
        }
        return null;
    }

    /** For a VM that has a place. */
    private Reason awaitsItsTurn(SeenVm vm) {
        if (picture.status().master() < 0 || picture.status().sr2()) {
            return new Reason(
                    Code.VM_WAITING,
                    picture.status().sr2()
                            ? "no VM can start without the statefile"
                            : "no VM can start without a master",
                    "Check the status of the pool.");
        }
        return Optional.ofNullable(firstToStart.get().before(vm.record()))
                .map(first -> new Reason(
                        Code.VM_WAITING,
                        "it starts after " + first.name() + ", which is not running yet",
                        "It waits for the earlier VM for at most a minute, or five minutes if that VM's disk is locked. Check "
                                + first.name() + "."))
                .or(() -> Optional.ofNullable(firstWithDelay.before(vm.record()))
                        .map(first -> new Reason(
                                Code.VM_WAITING,
                                "it waits for its turn, and earlier VMs such as " + first.name()
                                        + " have a start delay",
                                "Check again when their delays have passed.")))
                .orElse(new Reason(Code.VM_WAITING, "it is about to start", "Check again in a moment."));
    }

    private Reason waiting(SeenVm vm) {
        LeftOver left = leftOver(vm, NO_HOST);
        if (left == null) {
            return awaitsItsTurn(vm);
        }
        for (int host : unarmed) {
            if (picture.hasRestarted(host) && leftOver(vm, host) == null) {
                return new Reason(
                        Code.VM_WAITING,
                        host,
                        picture.name(host) + " could run it, but has rebooted and has not rejoined the pool yet",
                        "If " + picture.name(host) + " does not join, check its status there.");
            } else if (leftOver(vm, host) == null) {
                return new Reason(
                        Code.VM_NEEDS_CLOSED_HOST,
                        host,
                        picture.name(host) + " could run it, but has no armed watchdog",
                        "Arm the watchdog of that host.");
            }
        }
        for (int host : closed) {
            if (leftOver(vm, host) == null) {
                return new Reason(
                        Code.VM_NEEDS_CLOSED_HOST,
                        host,
                        picture.name(host) + " could run it, but takes no new VMs" + said(CallError.LISTING, host),
                        picture.isCordoned(host) ? "Uncordon that host." : "Fix that host.");
            }
        }
        for (int host : takenOut) {
            if (leftOver(vm, host) == null) {
                String name = picture.name(host);
                return new Reason(
                        Code.VM_NEEDS_ABSENT_HOST,
                        host,
                        noPlace(vm, left).why,
                        picture.intent().isInMaintenance(host)
                                ? name + " could run it, but is in maintenance."
                                : "It starts when " + name + " is back. Start that machine, or let it rejoin.");
            }
        }
        return noPlace(vm, left);
    }

    /** A host that has not stated its memory may be large enough. */
    private String makeRoom(SeenVm vm) {
        List<SeenHost> large = vm.allowedHosts().stream()
                .map(SeenHost.class::cast)
                .filter(host ->
                        picture.memoryMib(host.index()) <= 0 || picture.memoryMib(host.index()) >= vm.memoryMib())
                .toList();
        boolean isAnyOffline = !large.stream().allMatch(HostView::isLive);
        if (large.stream().anyMatch(HostView::isLive)) {
            return "Stop or shrink other VMs" + (isAnyOffline ? ", or bring offline hosts back." : ".");
        }
        return isAnyOffline
                ? "Shrink it, or bring offline hosts back."
                : "Shrink it, or let it use a host with more memory.";
    }

    private Reason noPlace(SeenVm vm, LeftOver left) {
        Room.Lack lack = Room.Lack.of(left);
        if ((vm.record().attributes().matchingHosts() & picture.pool().countedHosts()) == HostSet.EMPTY) {
            return new Reason(
                    Code.VM_NO_ALLOWED_HOST,
                    PlacementRules.noHostMatches(vm.record()),
                    "Give a host these labels, or change what the VM requires.");
        } else if (left.reason() == LeftOver.Reason.NO_ROOM && !lack.isMemory()) {
            return new Reason(
                    Code.VM_NO_ROOM,
                    "no host has room for it; the best candidate lacks " + lack.words(),
                    "Stop other VMs that use " + lack.resource() + ", or declare more of that on a host.");
        }
        return switch (left.reason()) {
            case STRANDED ->
                new Reason(
                        Code.VM_NO_ALLOWED_HOST,
                        vm.allowedHosts().stream().anyMatch(HostView::isLive)
                                ? "none of the hosts that it may run on takes VMs now"
                                : "none of the hosts that it may run on is online",
                        "Bring one of them back, or allow all hosts.");
            case ANTI_AFFINITY ->
                new Reason(
                        Code.VM_ANTI_AFFINITY,
                        "every host with room already runs a VM of its anti-affinity group",
                        "Add a host, or let the group share one.");
            case NO_ROOM ->
                new Reason(
                        Code.VM_NO_ROOM,
                        "no host has room for it"
                                + (left.nearestHost() == PlannerVm.NO_HOST
                                                || picture.memoryMib(left.nearestHost()) <= 0
                                                || !picture.planned()
                                                        .host(left.nearestHost())
                                                        .enabled()
                                        ? ""
                                        : "; the best candidate needs " + left.missing() + " MiB more free memory"),
                        makeRoom(vm));
        };
    }

    private LeftOver leftOver(SeenVm vm, int extraHost) {
        return plans.computeIfAbsent(new Trial(extraHost, isProtected(vm.record())), this::plan)
                .get(vm.index());
    }

    private Map<Integer, LeftOver> plan(Trial trial) {
        PlannerPool now = view.picture().planned();
        PlannerPool.Builder starting = now.toBuilder();
        if (trial.extraHost != NO_HOST) {
            starting.set(trial.extraHost, now.host(trial.extraHost).alive(true).enabled(true));
        }
        for (SeenVm vm : view.seenVms()) {
            if (vm.state() == State.DOWN) {
                boolean starts = isProtected(vm.record()) || !trial.onlyProtected && notWaiting(vm.record()) == null;
                starting.set(
                        vm.index(),
                        now.vm(vm.index())
                                .on(PlannerVm.NO_HOST)
                                .with(starts ? Protection.PROTECTED : Protection.UNPROTECTED));
            }
        }
        return Placements.of(view.picture())
                .placing(starting.build())
                .plans(PlacementRules.newcomers(picture.table().vms()), new BitSet(), new SearchingPlanner())
                .stream()
                .flatMap(plan -> plan.leftOver().stream())
                .collect(Collectors.toMap(LeftOver::vm, left -> left));
    }
}
