package dev.liveset.daemon.status;

import dev.liveset.VmId;
import dev.liveset.daemon.support.TimeText;
import dev.liveset.member.PoolPicture;
import dev.liveset.member.PoolPicture.VmState;
import dev.liveset.recovery.Manifest;
import dev.liveset.runtime.ToldVerdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * What has happened to the pool's VMs and hosts. It is derived by comparing one {@link PoolPicture} with the next, so
 * every host knows it, not only the master. Thread-safe.
 */
public final class PoolHistory {
    private static final int MOST_ENTRIES = 10_000;
    private static final int MOST_OF_A_SUBJECT = 50;

    /** A failure that is older than this cannot be the reason why a VM has just gone down. */
    private static final long RECENT_MILLIS = TimeUnit.MINUTES.toMillis(15);

    /** What an entry is about. The names are stored in {@link HistoryFile}. */
    public enum Kind {
        VM,
        HOST,
        /** What became of the VMs of a failed host. The entry has the time of the failure. */
        FAILOVER
    }

    /**
     * One event.
     *
     * @param subject the id of a VM, or the name of a host
     * @param detail for a failover, which VMs restarted where; otherwise empty
     */
    public record Entry(long atMillis, Kind kind, String subject, String sentence, String detail) {}

    /** What was last seen of a VM. */
    private static final class Seen {
        private String name;
        private VmState state;

        /** Where it was last running; -1 if it has been stopped on purpose since. */
        private int ranOn = -1;

        private long incarnation;
        private boolean isMigrating;

        /** The failover that it is waiting for; null for none. */
        private Failover failover;
    }

    /** Oldest first. */
    private final Deque<Entry> entries = new ArrayDeque<>();

    private final Map<VmId, Seen> vms = new HashMap<>();
    private final Map<String, String> hostStates = new HashMap<>();
    private boolean hasBaseline;
    private boolean hasChanged;

    /**
     * Records what has changed since the previous picture. Returns whether the entries or the VMs' names have changed.
     *
     * @param picture has manifests and a pool table
     * @param verdicts what was decided about a host, newest first
     */
    synchronized boolean observe(PoolPicture picture, IntFunction<List<ToldVerdict>> verdicts, long nowMillis) {
        hasChanged = false;
        hosts(picture, nowMillis);
        Map<Integer, Failover> begun = new HashMap<>();
        Set<Failover> updated = new HashSet<>();
        Set<VmId> removed = new HashSet<>(vms.keySet());
        for (PoolPicture.Vm vm : picture.vms()) {
            boolean isNew = !removed.remove(vm.record().vm());
            Seen seen = vms.computeIfAbsent(vm.record().vm(), any -> new Seen());
            hasChanged |= !vm.record().name().equals(seen.name);
            seen.name = vm.record().name();
            if (isNew && hasBaseline) {
                add(nowMillis, vm, "was added to the pool.");
                seen.state = VmState.OFF;
            }
            if (seen.failover == null && hasLostItsHost(picture, vm, seen)) {
                seen.failover = begun.computeIfAbsent(
                        seen.ranOn, host -> failover(picture.name(host), verdicts.apply(host), nowMillis));
                seen.failover.lose(vm.record());
                updated.add(seen.failover);
                add(seen.failover.atMillis(), vm, "was running on " + seen.failover.host() + " when that host failed.");
            }
            if (seen.failover != null && vm.state() == VmState.RUNS) {
                seen.failover.restart(vm.record(), picture.name(vm.host()), nowMillis);
                updated.add(seen.failover);
            }
            String change = hasBaseline ? change(picture, vm, seen, nowMillis) : null;
            if (change != null) {
                add(nowMillis, vm, change);
            }
            remember(picture, vm, seen);
        }
        for (VmId vm : removed) {
            add(new Entry(nowMillis, Kind.VM, vm.toString(), vms.remove(vm).name + " was removed from the pool.", ""));
        }
        updated.forEach(this::update);
        hasBaseline = true;
        if (hasChanged) {
            trim();
        }
        return hasChanged;
    }

    private void hosts(PoolPicture picture, long nowMillis) {
        for (int host : picture.hosts()) {
            String name = picture.name(host);
            // Failures are not recorded here, because the verdicts explain them better.
            String state = picture.intent().isInMaintenance(host)
                    ? " was put into maintenance."
                    : picture.isIn(host) ? " is online." : "";
            if (!state.equals(hostStates.put(name, state)) && hasBaseline && !state.isEmpty()) {
                add(new Entry(nowMillis, Kind.HOST, name, name + state, ""));
            }
        }
    }

    private static boolean hasLostItsHost(PoolPicture picture, PoolPicture.Vm vm, Seen seen) {
        if (seen.ranOn < 0 || !vm.record().shouldRun() || seen.isMigrating && picture.isOff(seen.ranOn)) {
            return false;
        }
        Manifest manifest = picture.manifest(seen.ranOn);
        boolean hasRebooted = manifest != null
                && manifest.incarnation() > seen.incarnation
                && (vm.host() != seen.ranOn || vm.state() != VmState.RUNS);
        return !picture.isOff(seen.ranOn) && (!picture.isIn(seen.ranOn) || hasRebooted);
    }

    private static Failover failover(String host, List<ToldVerdict> verdicts, long nowMillis) {
        long failedMillis = HostFailure.in(host, verdicts).stream()
                .map(HostFailure::atMillis)
                .filter(at -> nowMillis - at < RECENT_MILLIS)
                .findFirst()
                .orElse(nowMillis);
        return new Failover(host, failedMillis);
    }

    /** What has happened to the VM, phrased to follow its name; null for nothing worth recording. */
    private static String change(PoolPicture picture, PoolPicture.Vm vm, Seen seen, long nowMillis) {
        String host = picture.name(vm.host());
        if (vm.state() == VmState.RUNS) {
            if (seen.failover != null) {
                return "restarted on " + host + ", " + TimeText.duration(nowMillis - seen.failover.atMillis())
                        + " after " + seen.failover.host() + " failed.";
            } else if (seen.ranOn >= 0 && seen.ranOn != vm.host() && (seen.isMigrating || seen.state == VmState.RUNS)) {
                return "migrated from " + picture.name(seen.ranOn) + " to " + host + ".";
            }
            boolean wasUp = seen.ranOn == vm.host() && seen.state != VmState.DOWN && seen.state != VmState.STARTS;
            return wasUp ? null : "started on " + host + ".";
        } else if (vm.state() == VmState.OFF && seen.state != VmState.OFF) {
            return vm.record().gone()
                    ? "was migrated out of the pool by another tool."
                    : vm.record().hold().isOff() ? "was stopped with the pool." : "was stopped.";
        }
        boolean isDown = vm.state() == VmState.DOWN || vm.state() == VmState.STARTS;
        return isDown
                        && seen.state == VmState.RUNS
                        && seen.failover == null
                        && vm.record().move() == null
                ? "went down on " + picture.name(seen.ranOn) + "."
                : null;
    }

    private static void remember(PoolPicture picture, PoolPicture.Vm vm, Seen seen) {
        seen.state = vm.state();
        seen.isMigrating |= vm.state() == VmState.MOVES || vm.record().move() != null;
        if (vm.state() == VmState.RUNS || vm.state() == VmState.OFF) {
            seen.ranOn = vm.host();
            seen.incarnation = vm.host() < 0 ? 0 : picture.manifest(vm.host()).incarnation();
            seen.isMigrating = false;
            seen.failover = null;
        }
    }

    private void update(Failover failover) {
        entries.removeIf(entry -> entry.kind() == Kind.FAILOVER
                && entry.atMillis() == failover.atMillis()
                && entry.subject().equals(failover.host()));
        add(new Entry(failover.atMillis(), Kind.FAILOVER, failover.host(), failover.summary(), failover.placements()));
    }

    private void add(long atMillis, PoolPicture.Vm vm, String what) {
        add(new Entry(
                atMillis, Kind.VM, vm.record().vm().toString(), vm.record().name() + " " + what, ""));
    }

    private void add(Entry entry) {
        entries.addLast(entry);
        hasChanged = true;
    }

    /** Limits each subject too, so that one VM that keeps crashing does not push out the history of the others. */
    private void trim() {
        Map<String, Integer> counts = new HashMap<>();
        int kept = 0;
        for (var newestFirst = entries.descendingIterator(); newestFirst.hasNext(); ) {
            if (counts.merge(newestFirst.next().subject(), 1, Integer::sum) > MOST_OF_A_SUBJECT
                    || ++kept > MOST_ENTRIES) {
                newestFirst.remove();
            }
        }
    }

    /** Adds the entries that an earlier run has stored. */
    synchronized void restore(List<Entry> stored) {
        entries.addAll(stored);
        trim();
    }

    /** The entries and the names of the VMs, for storing. */
    synchronized HistoryFile.Content content() {
        Map<VmId, String> names = new HashMap<>();
        vms.forEach((id, seen) -> names.put(id, seen.name));
        return new HistoryFile.Content(List.copyOf(entries), names);
    }

    /** The entries of one kind, newest first. */
    public synchronized List<Entry> of(Kind kind) {
        List<Entry> found = new ArrayList<>();
        entries.descendingIterator().forEachRemaining(found::add);
        return found.stream().filter(entry -> entry.kind() == kind).toList();
    }

    /** The entries of one kind about a VM's id or a host's name, newest first. */
    List<Entry> about(Kind kind, String subject) {
        return of(kind).stream()
                .filter(entry -> entry.subject().equals(subject))
                .toList();
    }

    /** What became of the VMs after this failure; empty if the host had none, or if that was not observed. */
    public Optional<Entry> failover(HostFailure failure) {
        return about(Kind.FAILOVER, failure.host()).stream()
                .filter(entry -> entry.atMillis() == failure.atMillis())
                .findFirst();
    }

    /** The failure's sentence, followed by what became of the host's VMs. */
    String withFailover(String sentence, HostFailure failure) {
        return sentence + failover(failure).map(entry -> " " + entry.sentence()).orElse("");
    }
}
