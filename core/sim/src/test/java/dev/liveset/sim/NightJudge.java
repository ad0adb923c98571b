package dev.liveset.sim;

import dev.liveset.VmId;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.Problem;
import dev.liveset.recovery.CommandResult;
import dev.liveset.sim.NightPool.Guest;
import dev.liveset.sim.NightPool.Kind;
import dev.liveset.sim.world.Checker;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import dev.liveset.sim.world.VmInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Compares what happens to the guests in a patch night with what is needed, and with what the journal says. */
final class NightJudge extends Checker {
    /** These are true while a host is away, or follow from a VM's own rules. */
    private static final Set<Problem.Code> TRUE_ALERTS =
            Set.of(Problem.Code.OVERCOMMITTED, Problem.Code.VM_CANNOT_RESTART, Problem.Code.VM_MISPLACED);

    private final NightPool plan;
    private final Map<UUID, Integer> starts = new HashMap<>();
    private final Map<UUID, Integer> allowedStarts = new HashMap<>();
    private final Map<UUID, Integer> moves = new HashMap<>();
    private final Map<String, JournalEvent> events = new LinkedHashMap<>();
    private final List<String> harms = new ArrayList<>();

    NightJudge(SimPool pool, NightPool plan) {
        super(pool);
        this.plan = plan;
    }

    /** Starts each guest on its home, and watches from then on. */
    void startGuests(TestPool kit, int migrationSeconds) {
        PoolOperations operations = kit.member("h1").operations();
        for (TestHost host : kit.hosts()) {
            List<CompletableFuture<CommandResult>> results = new ArrayList<>();
            for (Guest guest : plan.guests()) {
                if (guest.home() == kit.hosts().indexOf(host)) {
                    kit.world().log().nameVm(VmId.of(guest.id()), guest.name());
                    kit.world().log().add(-1, guest::toString);
                    results.add(operations.add(guest.id(), guest.name(), guest.gib() * 1024L, guest.settings()));
                    results.add(operations.start(guest.id(), host.id()).written());
                }
            }
            results.forEach(result -> kit.await(result).orThrow());
        }
        kit.runUntil(() -> kit.runningCount() == plan.guests().size());
        kit.play("migration-time " + migrationSeconds * 1000).run(Duration.ofSeconds(5));
        kit.world()
                .showTo(Stream.concat(kit.world().checkers().stream(), Stream.of(this))
                        .toList());
    }

    @Override
    public void onVmStarted(VmInstance instance) {
        starts.merge(instance.vm().uuid(), 1, Integer::sum);
    }

    @Override
    public void onVmMoved(VmInstance instance) {
        moves.merge(instance.vm().uuid(), 1, Integer::sum);
    }

    void onEvent(JournalEvent event) {
        if (events.put(event.id(), event) == null) {
            pool.log().add(-1, () -> "journal: " + event.message());
        }
    }

    void allowStart(Guest guest) {
        allowedStarts.merge(guest.id(), 1, Integer::sum);
    }

    void require(boolean holds, String harm) {
        if (!holds) {
            harms.add(harm);
        }
    }

    List<String> harms() {
        return harms;
    }

    Map<Guest, Integer> layout() {
        Map<Guest, Integer> layout = new LinkedHashMap<>();
        for (Guest guest : plan.guests()) {
            layout.put(
                    guest,
                    pool.hosts().stream()
                            .filter(host -> host.hypervisor().runs(VmId.of(guest.id())))
                            .mapToInt(SimHost::index)
                            .findFirst()
                            .orElse(NightPool.DOWN));
        }
        return layout;
    }

    void judgeQuietNight() {
        Map<Guest, Integer> layout = layout();
        Map<Guest, Integer> returned = new LinkedHashMap<>(layout);
        returned.replaceAll((guest, host) -> guest.kind() == Kind.DEVICE ? host : guest.home());
        // A VM that was restarted elsewhere stays there, and may take room that another needs.
        boolean canAllReturn =
                returned.keySet().stream().allMatch(guest -> NightPool.fits(guest, returned.get(guest), returned))
                        && plan.canEmptyAny(returned);
        layout.forEach((guest, host) -> {
            require(host != NightPool.DOWN, "down: " + guest.name());
            require(
                    starts.getOrDefault(guest.id(), 0) <= allowedStarts.getOrDefault(guest.id(), 0),
                    "needless stop: " + guest.name());
            require(
                    host.equals(returned.get(guest)) || !canAllReturn && !canReturnAlone(guest, layout),
                    "not back: " + guest.name());
            judgeEvents(guest);
        });
        for (JournalEvent event : events.values()) {
            boolean isFalseAlert = event instanceof JournalEvent.ProblemEvent told
                    && told.problem().isAlert()
                    && !TRUE_ALERTS.contains(told.problem().code());
            require(
                    !isFalseAlert
                            && event.type() != JournalEvent.Type.HOST_FAILED
                            && !event.message().contains("came back after"),
                    "false event: " + event);
        }
    }

    private boolean canReturnAlone(Guest guest, Map<Guest, Integer> layout) {
        Map<Guest, Integer> after = new LinkedHashMap<>(layout);
        after.put(guest, guest.home());
        return NightPool.fits(guest, guest.home(), layout) && plan.canEmptyAny(after);
    }

    private void judgeEvents(Guest guest) {
        List<JournalEvent.Type> told = events.values().stream()
                .filter(event ->
                        event instanceof JournalEvent.VmEvent && event.vm().equals(Optional.of(guest.id())))
                .map(JournalEvent::type)
                .toList();
        int moved = moves.getOrDefault(guest.id(), 0);
        int started = starts.getOrDefault(guest.id(), 0);
        require(
                Collections.frequency(told, JournalEvent.Type.VM_MIGRATED) == moved
                        && Collections.frequency(told, JournalEvent.Type.VM_STARTED) == 1 + started
                        && Collections.frequency(told, JournalEvent.Type.VM_STOPPED) <= started
                        && Collections.disjoint(
                                told,
                                Set.of(
                                        JournalEvent.Type.VM_DOWN,
                                        JournalEvent.Type.VM_LOST,
                                        JournalEvent.Type.VM_RESTARTED))
                        && (guest.kind() != Kind.PLAIN || !told.contains(JournalEvent.Type.VM_NOTICE)),
                "false event: " + guest.name() + " moved " + moved + " times and restarted " + started
                        + " times, but has " + told);
    }

    void judgeNightWithDeathOf(int dead) {
        Map<Guest, Integer> layout = layout();
        layout.forEach((guest, host) -> require(
                host != NightPool.DOWN
                        || !guest.isProtected()
                        || pool.hosts().stream()
                                .noneMatch(
                                        other -> other.index() != dead && NightPool.fits(guest, other.index(), layout)),
                "down: " + guest.name()));
    }
}
