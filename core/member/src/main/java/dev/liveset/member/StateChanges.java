package dev.liveset.member;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.Words;
import dev.liveset.agent.PoolStatus;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.member.journal.JournalLog;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.ClaimState;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Finds where the pool differs from what the journal says about its hosts, master and VMs. It remembers nothing
 * itself, so a new master continues where the last one stopped. Pure.
 */
final class StateChanges {
    /** The rest waits for the next look, so that readers are not overtaken by the trimming. */
    static final int MOST_AT_ONCE = JournalLog.SLACK / 2;

    /** A join is recorded a little after it has happened. */
    private static final long LOOK_MILLIS = 5_000;

    static final Set<JournalEvent.Type> RUNNING =
            Set.of(JournalEvent.Type.VM_STARTED, JournalEvent.Type.VM_MIGRATED, JournalEvent.Type.VM_RESTARTED);

    private static final String WITH_THE_POOL = "was stopped with the pool.";

    private final PoolPicture picture;
    private final SeenMoves moves;
    private final Map<String, JournalEntry> states;
    private final long nowMillis;

    /** Until the journal has its first master, what it lacks is not new. */
    private final boolean isBaseline;

    private final Map<String, Integer> indexes = new HashMap<>();
    private final Map<String, JournalEntry> failures = new HashMap<>();

    /** The VMs in the last manifest of a host whose failure is new. */
    private final Map<VmId, Integer> justLost = new HashMap<>();

    private final List<JournalEntry> found = new ArrayList<>();

    private StateChanges(PoolPicture picture, SeenMoves moves, Map<String, JournalEntry> states, long nowMillis) {
        this.picture = picture;
        this.moves = moves;
        this.states = states;
        this.nowMillis = nowMillis;
        isBaseline = !states.containsKey(JournalEntry.MASTER);
    }

    /** @param failures the known failures of a host, newest first */
    static List<JournalEntry> between(
            JournalLog log,
            PoolPicture picture,
            SeenMoves moves,
            Optional<PoolOutage> outage,
            IntFunction<List<HostFailure>> failures,
            long nowMillis) {
        StateChanges changes = new StateChanges(picture, moves, log.states(), nowMillis);
        outage.ifPresent(changes::outage);
        picture.hosts().forEach(host -> changes.host(host, failures.apply(host), outage));
        changes.removed("host ", JournalEvent.Type.HOST_REMOVED, Field.HOST_NAME);
        int afterHosts = changes.found.size();
        if (showsVms(picture)) {
            picture.vms().stream().map(changes::arrived).forEach(changes::vm);
            changes.removed("vm ", JournalEvent.Type.VM_REMOVED, Field.VM_NAME);
        } else if (changes.isBaseline && !picture.isLivesetOnly()) {
            return changes.found;
        }
        changes.master(changes.isBaseline ? changes.found.size() : afterHosts);
        return changes.found.subList(0, Math.min(changes.found.size(), MOST_AT_ONCE));
    }

    /** Returns the VMs that have come to this host alive, which the journal does not show as running here. */
    static List<VmRecord> unrecordedArrivals(JournalLog log, PoolStatus status, SeenMoves moves, UUID self) {
        return status.claims().stream()
                .map(Claim::vm)
                .filter(moves::hasArrivedHere)
                .filter(vm -> {
                    JournalEntry last = log.state("vm " + vm.uuid());
                    return last != null
                            && !(RUNNING.contains(last.type())
                                    && last.get(Field.HOST).equals(self.toString()));
                })
                .map(status.table()::find)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns the entries for those arrivals. The next master could not tell them from restarts. */
    static List<JournalEntry> ofArrivals(JournalLog log, PoolPicture picture, SeenMoves moves, long nowMillis) {
        int self = picture.status().host();
        StateChanges changes = new StateChanges(picture, moves, log.states(), nowMillis);
        for (VmRecord vm : unrecordedArrivals(
                log, picture.status(), moves, picture.pool().idOf(self).uuid())) {
            JournalEntry last = changes.states.get("vm " + vm.vm().uuid());
            PoolPicture.Vm placed = changes.arrived(picture.vm(vm));
            if (last != null && placed.host() == self && placed.state() == PoolPicture.VmState.RUNS) {
                changes.running(placed, last);
            }
        }
        return changes.found;
    }

    /** Without a member's manifest, its VMs would seem to be down. */
    static boolean showsVms(PoolPicture picture) {
        return picture.table().epoch() > 0
                && picture.hosts().stream().allMatch(host -> !picture.isIn(host) || picture.manifest(host) != null);
    }

    /** Reports the topics that no host or VM has taken out of {@link #states}. */
    private void removed(String prefix, JournalEvent.Type type, Field name) {
        states.forEach((topic, last) -> {
            if (topic.startsWith(prefix)) {
                found.add(last.followedBy(type, nowMillis, last.get(name) + " was removed from the pool."));
            }
        });
    }

    private void master(int place) {
        int master = picture.status().master();
        JournalEntry last = states.get(JournalEntry.MASTER);
        if (master >= 0) {
            JournalEntry next = ofHost(JournalEvent.Type.MASTER_CHANGED, master, "is master.");
            if (!next.repeats(last)) {
                found.add(place, next.with(Field.FROM, last == null ? null : last.get(Field.HOST)));
            }
        }
    }

    private void outage(PoolOutage outage) {
        if (wasTurnedOff()) {
            return;
        }
        long lastJoin = states.values().stream()
                .filter(state -> state.type() == JournalEvent.Type.HOST_JOINED)
                .mapToLong(JournalEntry::stamp)
                .max()
                .orElse(0);
        found.add(ProblemChanges.raised(outage.problem(lastJoin), null, nowMillis));
    }

    /** A pool is turned off so that the power can go. Only the journal still knows, since a reboot turns it on. */
    private boolean wasTurnedOff() {
        return states.values().stream().noneMatch(state -> RUNNING.contains(state.type()))
                && states.values().stream()
                        .anyMatch(state -> state.get(Field.CODE).equals(Problem.Code.POOL_OFF.name())
                                || state.get(Field.MESSAGE).endsWith(WITH_THE_POOL));
    }

    private void host(int host, List<HostFailure> known, Optional<PoolOutage> outage) {
        String id = picture.pool().idOf(host).uuid().toString();
        indexes.put(id, host);
        JournalEntry last = states.remove("host " + id);
        JournalEvent.Type was = last == null ? null : last.type();
        Manifest manifest = picture.manifest(host);
        if (last == null && (!isBaseline || !picture.isIn(host))) {
            found.add(ofHost(
                    JournalEvent.Type.HOST_ADDED, host, isBaseline ? "is in the pool." : "was added to the pool."));
        } else if (was == JournalEvent.Type.HOST_FAILED) {
            failures.put(id, last);
        }
        Optional<JournalEntry> end =
                was == JournalEvent.Type.HOST_JOINED ? end(host, last, known, outage) : Optional.empty();
        if (picture.isIn(host)) {
            JournalEntry joined = ofHost(JournalEvent.Type.HOST_JOINED, host, "is online.")
                    .with(Field.RUN, manifest == null ? null : manifest.incarnation());
            if (picture.hasDisk()
                    && !joined.repeats(last)
                    && (manifest != null || was != JournalEvent.Type.HOST_JOINED)) {
                end.ifPresent(this::ended);
                found.add(joined);
            }
            return;
        }
        boolean isInMaintenance = picture.intent().isInMaintenance(host);
        if (was == JournalEvent.Type.HOST_JOINED && picture.isSuspended(host)) {
            found.add(ofHost(JournalEvent.Type.HOST_LEFT, host, "was suspended. Its VMs keep running."));
        } else if (was == JournalEvent.Type.HOST_JOINED
                && !HostSet.contains(picture.status().excluded(), host)) {
            ended(end.orElse(ofHost(JournalEvent.Type.HOST_FAILED, host, "is offline.")));
            Stream.ofNullable(manifest)
                    .flatMap(left -> left.claims().stream())
                    .filter(claim -> claim.state() == ClaimState.RUNNING)
                    .forEach(claim -> justLost.put(claim.vm(), host));
        } else if (was == JournalEvent.Type.HOST_JOINED && !isInMaintenance) {
            found.add(ofHost(JournalEvent.Type.HOST_LEFT, host, "left the pool cleanly."));
        }
        if (isInMaintenance && was != JournalEvent.Type.HOST_MAINTENANCE) {
            found.add(ofHost(JournalEvent.Type.HOST_MAINTENANCE, host, "was put into maintenance."));
        }
    }

    /** Returns how the stay that began with {@code joined} has ended, if it has. */
    private Optional<JournalEntry> end(
            int host, JournalEntry joined, List<HostFailure> known, Optional<PoolOutage> outage) {
        return known.stream()
                .filter(failure ->
                        failure.code() != VerdictCode.START_REFUSED && failure.code() != VerdictCode.NO_LAST_WORDS)
                // Only a failure is dated back, to the host's last sign of life.
                .filter(failure -> failure.atMillis()
                        >= joined.millis()
                                - (failure.code() == VerdictCode.LEFT || outage.isPresent() ? 0 : LOOK_MILLIS))
                .map(failure -> outage.isEmpty()
                        ? failure
                        : new HostFailure(
                                failure.host(),
                                failure.code(),
                                Math.min(failure.atMillis(), outage.get().fromMillis()),
                                failure.detail()))
                .map(failure -> ofFailure(host, failure))
                .findFirst()
                .or(() -> outage.map(down -> JournalEntry.of(
                                JournalEvent.Type.HOST_FAILED,
                                down.fromMillis(),
                                picture.name(host) + " went down with the whole pool.")
                        .about(picture.pool().host(host))));
    }

    private void ended(JournalEntry end) {
        found.add(end);
        if (end.type() == JournalEvent.Type.HOST_FAILED) {
            failures.put(end.get(Field.HOST), end);
        }
    }

    private JournalEntry ofFailure(int host, HostFailure failure) {
        JournalEvent.Type type =
                failure.code() == VerdictCode.LEFT ? JournalEvent.Type.HOST_LEFT : JournalEvent.Type.HOST_FAILED;
        return Notices.ofFailure(type, picture.pool().host(host), failure);
    }

    private JournalEntry ofHost(JournalEvent.Type type, int host, String what) {
        return JournalEntry.of(type, nowMillis, picture.name(host) + " " + what)
                .about(picture.pool().host(host));
    }

    /** A migration is over once the destination runs the VM, even if the source fails before it has said so. */
    private PoolPicture.Vm arrived(PoolPicture.Vm vm) {
        int to = PoolPicture.assignedHost(vm.record());
        boolean runsThere = to == vm.host() && vm.state() == PoolPicture.VmState.RUNS;
        if (to < 0 || runsThere || !picture.isIn(to) || !vm.record().isToRunNow()) {
            return vm;
        }
        return picture.manifest(to).claims().stream()
                .filter(claim -> claim.vm().equals(vm.record().vm()) && claim.hasMovedIn())
                .map(claim -> new PoolPicture.Vm(vm.record(), PoolPicture.VmState.RUNS, to, claim))
                .findFirst()
                .orElse(vm);
    }

    private void vm(PoolPicture.Vm vm) {
        VmRecord record = vm.record();
        JournalEntry last = states.remove("vm " + record.vm().uuid());
        if (found.size() >= MOST_AT_ONCE) {
            return;
        } else if (last == null) {
            last = add(ofVm(JournalEvent.Type.VM_ADDED, vm, isBaseline ? "is in the pool." : "was added to the pool."));
        }
        Integer lostOn = justLost.get(record.vm());
        if (lostOn != null && !RUNNING.contains(last.type())) { // A master can fail before it has recorded a start.
            last = running(new PoolPicture.Vm(record, PoolPicture.VmState.RUNS, lostOn), last);
        }
        if (RUNNING.contains(last.type()) && record.shouldRun()) {
            last = interruption(vm, last);
        }
        if (vm.state() == PoolPicture.VmState.RUNS) {
            running(vm, last);
        } else if (vm.state() == PoolPicture.VmState.OFF
                && last.type() != JournalEvent.Type.VM_STOPPED
                && last.type() != JournalEvent.Type.VM_ADDED) {
            String how = record.gone()
                    ? "was migrated out of the pool by another tool."
                    : picture.table().waitsForItsHost(record)
                            ? "was stopped until its host is back."
                            : record.hold().isOff() ? WITH_THE_POOL : "was stopped.";
            add(next(last, JournalEvent.Type.VM_STOPPED, nowMillis, record, how));
        }
    }

    /** Reports the end of the run that {@code last} began, if it has ended, and returns the VM's state after that. */
    private JournalEntry interruption(PoolPicture.Vm vm, JournalEntry last) {
        int host = hostIn(last);
        boolean isSameBoot = host >= 0 && last.get(Field.RUN).equals(picture.boot(host));
        if (isSameBoot && vm.host() == host && picture.isIn(host) && vm.state() != PoolPicture.VmState.STARTS) {
            return last;
        }
        if (vm.host() != host && hasArrived(vm)) {
            return last; // It had left before its former host ended.
        }
        String name = last.get(Field.HOST_NAME);
        JournalEntry failure = failures.get(last.get(Field.HOST));
        if (failure != null) {
            String what = "was running on " + name + " when that host failed.";
            return add(next(last, JournalEvent.Type.VM_LOST, failure.millis(), vm.record(), what));
        }
        boolean isDown = vm.state() == PoolPicture.VmState.DOWN || vm.state() == PoolPicture.VmState.STARTS;
        // The destination of a migration may get its new permit before it has listed the VM.
        int to = PoolPicture.assignedHost(vm.record());
        boolean isMoving = vm.record().move() != null
                || vm.record().hold().isMoving()
                || to != host && moves.hasMoved(vm.record().vm(), to) && picture.isIn(to);
        return !isSameBoot || isDown && !isMoving
                ? add(next(last, JournalEvent.Type.VM_DOWN, nowMillis, vm.record(), "went down on " + name + "."))
                : last;
    }

    private JournalEntry running(PoolPicture.Vm vm, JournalEntry last) {
        boolean wasRunning = RUNNING.contains(last.type());
        if (wasRunning && hostIn(last) == vm.host()) {
            return last;
        }
        String host = picture.name(vm.host());
        String before = last.get(Field.HOST_NAME);
        boolean isSameRun = hostIn(last) == vm.host() && last.get(Field.RUN).equals(picture.boot(vm.host()));
        JournalEntry entry;
        if (wasRunning && moves.hasRestarted(vm.record().vm(), vm.host())) {
            entry = ofVm(
                    hasMoved(vm) ? JournalEvent.Type.VM_MIGRATED : JournalEvent.Type.VM_STARTED,
                    vm,
                    "was shut down on " + before + " and restarted on " + host + ".");
        } else if (wasRunning && hasMoved(vm)) {
            entry = ofVm(JournalEvent.Type.VM_MIGRATED, vm, "migrated from " + before + " to " + host + ".");
        } else if (last.type() == JournalEvent.Type.VM_LOST && !isSameRun && isRestarted(vm.record())) {
            String delay = Words.duration(nowMillis - last.millis());
            entry = ofVm(
                    JournalEvent.Type.VM_RESTARTED,
                    vm,
                    "restarted on " + host + ", " + delay + " after " + before + " failed.");
        } else {
            boolean isStartUnseen = isBaseline || wasRunning || last.type() == JournalEvent.Type.VM_LOST && isSameRun;
            entry = ofVm(
                    JournalEvent.Type.VM_STARTED, vm, (isStartUnseen ? "is running on " : "started on ") + host + ".");
        }
        return add(entry.about(picture.pool().host(vm.host()))
                .with(Field.RUN, picture.boot(vm.host()))
                .with(Field.FROM, entry.type() == JournalEvent.Type.VM_STARTED ? null : last.get(Field.HOST)));
    }

    private boolean hasMoved(PoolPicture.Vm vm) {
        return moves.hasMoved(vm.record().vm(), vm.host()) || hasArrived(vm);
    }

    /** Whether the VM's host has seen it come alive. One that another tool has brought has no permit at first. */
    private boolean hasArrived(PoolPicture.Vm vm) {
        return vm.host() == picture.status().host()
                        && moves.hasArrivedHere(vm.record().vm())
                || vm.claim() != null
                        && (vm.claim().hasAppearedSinceBoot() || vm.claim().hasMovedIn());
    }

    /** Whether the pool restarts the VM after its host's failure. If not, an operator has started it. */
    private boolean isRestarted(VmRecord vm) {
        return picture.table().haEnabled() && vm.protection() != VmRecord.Protection.UNPROTECTED;
    }

    private int hostIn(JournalEntry entry) {
        return indexes.getOrDefault(entry.get(Field.HOST), -1);
    }

    private JournalEntry ofVm(JournalEvent.Type type, PoolPicture.Vm vm, String what) {
        return JournalEntry.of(type, nowMillis, vm.record().name() + " " + what)
                .about(vm.record().vm(), vm.record().name());
    }

    private static JournalEntry next(JournalEntry last, JournalEvent.Type type, long millis, VmRecord vm, String what) {
        return last.followedBy(type, millis, vm.name() + " " + what)
                .about(vm.vm(), vm.name())
                .with(Field.FROM, null);
    }

    private JournalEntry add(JournalEntry entry) {
        found.add(entry);
        return entry;
    }
}
