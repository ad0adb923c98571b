package dev.liveset.sim.years;

import dev.liveset.member.Member;
import dev.liveset.recovery.VmState;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import dev.liveset.sim.years.Moment.Absence;
import dev.liveset.sim.years.Moment.Defect;
import dev.liveset.sim.years.Moment.Fact;
import dev.liveset.sim.years.Moment.Harm;
import dev.liveset.sim.years.Moment.Wish;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** Keeps the truth of a year. The episodes say what they do and break, and the kit says what really runs. */
final class Site {
    /** The journal scans for problems every five seconds, and needs two or three scans. */
    private static final Duration SCANS = Duration.ofSeconds(20);

    private static final Duration SAMPLING = Duration.ofSeconds(1);

    private record Out(Absence why, Instant since) {}

    private record Failure(Defect defect, int boot) {}

    private final TestPool kit;
    private final RemovalAge removalAge = new RemovalAge();
    private final String preset;
    private final NavigableMap<Instant, Moment> history = new TreeMap<>();
    private final Set<Fact> facts = EnumSet.noneOf(Fact.class);
    private final Map<TestHost, Out> absences = new HashMap<>();
    private final Map<TestHost, Failure> failed = new HashMap<>();

    private final Map<Guest, Wish> wishes = new LinkedHashMap<>();
    private final Map<Guest, Harm> harms = new HashMap<>();

    private final Set<Guest> placed = new HashSet<>();
    private final Set<Guest> cutOff = new HashSet<>();

    Site(TestPool kit) {
        this(kit, "balanced");
    }

    /** @param preset the pool's usual timings */
    Site(TestPool kit, String preset) {
        this.preset = preset;
        this.kit = kit;
        kit.every(SAMPLING, this::now);
    }

    void set(Fact fact, boolean holds) {
        now();
        if (holds) {
            facts.add(fact);
        } else {
            facts.remove(fact);
        }
        now();
    }

    boolean has(Fact fact) {
        return facts.contains(fact);
    }

    /** A host that was out already stays so since then. */
    void set(TestHost host, Absence why) {
        boolean isNewStart = absenceOf(host) == Absence.NONE || absenceOf(host) == Absence.REMOVED;
        absences.put(host, new Out(why, isNewStart ? kit.now() : absences.get(host).since));
        if (why == Absence.REMOVED) {
            failed.remove(host);
        }
        now();
    }

    Absence absenceOf(TestHost host) {
        return absences.containsKey(host) ? absences.get(host).why : Absence.NONE;
    }

    /** A defect ends by itself when the host is online after a boot. */
    void set(TestHost host, Defect defect) {
        now();
        failed.put(host, new Failure(defect, host.boots()));
        now();
    }

    /** Call this just before a defect that takes the host down. */
    void fail(TestHost host, Defect defect) {
        set(host, defect);
        guestsOn(host).forEach(guest -> harms.put(guest, Harm.LOST));
        now();
    }

    void set(Guest guest, Wish wish) {
        wishes.put(guest, wish);
        now();
    }

    void set(Guest guest, Harm harm) {
        harms.put(guest, harm);
        now();
    }

    /** The operator chooses the guest's host. */
    void place(Guest guest) {
        if (has(Fact.REBALANCING)) {
            placed.add(guest);
        }
    }

    boolean isPlaced(Guest guest) {
        return placed.contains(guest);
    }

    boolean hasFailedToMigrate(Guest guest) {
        return cutOff.contains(guest);
    }

    boolean isMigrating(Guest guest) {
        return now().vms().stream()
                .anyMatch(vm -> vm.guest().equals(guest) && !vm.next().isEmpty());
    }

    Harm harmOf(Guest guest) {
        return harms.getOrDefault(guest, Harm.NONE);
    }

    void onBoot(Guest guest) {
        now();
        set(guest, Harm.NONE);
    }

    Guest guest(UUID id) {
        return wishes.keySet().stream()
                .filter(guest -> guest.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    List<Guest> guests(Wish wish) {
        return wishes.keySet().stream()
                .filter(guest -> wishes.get(guest) == wish)
                .toList();
    }

    List<Guest> guestsOn(TestHost host) {
        return host.runningVms().stream().map(this::guest).toList();
    }

    /** Returns the hosts that belong to the pool. */
    List<TestHost> hosts() {
        return kit.hosts().stream()
                .filter(host -> absenceOf(host) != Absence.REMOVED)
                .toList();
    }

    /** Returns the hosts that the operator has not taken out. */
    List<TestHost> presentHosts() {
        return kit.hosts().stream()
                .filter(host -> absenceOf(host) == Absence.NONE)
                .toList();
    }

    static boolean isOnline(TestHost host) {
        return host.isRunning()
                && (host.member().master().isPresent() || !host.member().live().isEmpty());
    }

    /** Looks at the world, and records what has changed. */
    Moment now() {
        failed.entrySet().removeIf(entry -> entry.getKey().boots() > entry.getValue().boot && isOnline(entry.getKey()));
        Map<UUID, String> places = new HashMap<>();
        Map<UUID, String> nextPlaces = new HashMap<>();
        List<Moment.Host> hosts = new ArrayList<>();
        for (TestHost host : kit.hosts()) {
            Set<UUID> running = host.runningVms();
            running.forEach(vm -> places.put(vm, host.name()));
            listedOn(host).stream().filter(vm -> !running.contains(vm)).forEach(vm -> nextPlaces.put(vm, host.name()));
            hosts.add(look(host));
        }
        List<Moment.Vm> vms = new ArrayList<>();
        wishes.forEach((guest, wish) -> vms.add(new Moment.Vm(
                guest,
                places.getOrDefault(guest.id(), ""),
                nextPlaces.getOrDefault(guest.id(), ""),
                wish,
                harmOf(guest))));
        Set<Moment.Fact> holding = EnumSet.copyOf(facts);
        if (removalAge.isRecent(kit.now(), hosts, facts)) {
            holding.add(Moment.Fact.RECENT_REMOVAL);
        }
        Moment moment = new Moment(hosts, vms, holding);
        if (history.isEmpty() || !history.lastEntry().getValue().equals(moment)) {
            noteFailedMigrations(moment);
            // Several moments can pass within a millisecond, and each of them counts.
            Instant next = history.isEmpty() ? kit.now() : history.lastKey().plusNanos(1);
            history.put(next.isAfter(kit.now()) ? next : kit.now(), moment);
        }
        return moment;
    }

    /** Returns the VMs that run on the machine, or are on their way there. */
    private static List<UUID> listedOn(TestHost host) {
        try {
            return host.hypervisor().look().stream()
                    .filter(sight -> sight.state() == VmState.RUNNING || sight.state() == VmState.ARRIVING)
                    .map(sight -> sight.vm().uuid())
                    .toList();
        } catch (Exception e) {
            throw new IllegalStateException("the kit's own hypervisor always answers", e);
        }
    }

    /** An outage of the network cuts a migration off, and the guest goes on where it was. */
    private void noteFailedMigrations(Moment now) {
        if (history.isEmpty() || !has(Fact.NETWORK_DOWN)) {
            return;
        }
        for (Moment.Vm before : history.lastEntry().getValue().vms()) {
            if (!before.next().isEmpty()
                    && now.vms().stream()
                            .anyMatch(vm -> vm.guest().equals(before.guest())
                                    && vm.next().isEmpty()
                                    && vm.host().equals(before.host()))) {
                cutOff.add(before.guest());
            }
        }
    }

    private Moment.Host look(TestHost host) {
        Member member = host.isRunning() ? host.member() : null;
        Absence absence = absenceOf(host);
        long minutes = absence == Absence.NONE
                ? 0
                : Duration.between(absences.get(host).since, kit.now()).toMinutes();
        return new Moment.Host(
                host.id(),
                host.name(),
                host.isUp(),
                isOnline(host),
                host.isArmed(),
                member != null && member.master().equals(Optional.of(host.id())),
                absence,
                (int) Math.min(minutes / 15, Moment.HOUR),
                failed.containsKey(host) ? failed.get(host).defect : Defect.NONE);
    }

    String preset() {
        return preset;
    }

    private boolean isResponsive() {
        return preset.equals("responsive");
    }

    /** Returns how long a host that alone lacks the statefile waits before it resets itself. */
    Duration grace() {
        return Duration.ofSeconds(has(Fact.PATIENT_TIMINGS) ? 150 : 24);
    }

    /** Returns how long the hosts wait before they call another one silent. */
    Duration timeout() {
        int usual = isResponsive() ? 6 : 12;
        return Duration.ofSeconds(has(Fact.PATIENT_TIMINGS) ? 75 : usual);
    }

    /** Returns the moments that a statement of this time may be about. */
    Past before(Instant time, Duration more) {
        return between(time.minus(SCANS).minus(timeout()).minus(more), time);
    }

    /** Returns how long the pool takes at most to remove a dead host. */
    Duration removal() {
        int usual = isResponsive() ? 13 : 20;
        return Duration.ofSeconds(has(Fact.PATIENT_TIMINGS) ? 100 : usual);
    }

    Past between(Instant from, Instant to) {
        now();
        Instant first = Optional.ofNullable(history.floorKey(from)).orElse(from);
        return new Past(
                List.copyOf(history.subMap(first, true, to.plus(SAMPLING), true).values()));
    }
}
