package dev.liveset.sim;

import dev.liveset.VmId;
import dev.liveset.member.MaintenancePlan;
import dev.liveset.member.MaintenancePlan.Action;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.VmView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmRecord;
import dev.liveset.sim.NightPool.Guest;
import dev.liveset.sim.NightPool.Kind;
import dev.liveset.sim.parts.SimRandom;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One rolling update on the shipped defaults, as a program would run it: a plan for all hosts, and then a maintenance,
 * a reboot and the return for each. It ends at the first failure.
 */
final class UpdateNight implements InspectingHypervisor.Troubles {
    private static final int[] HOSTS = {2, 2, 3, 3, 3, 3, 4, 4, 5, 6};
    private static final Duration BACKUP = Duration.ofSeconds(40);

    /** The pool learns of a new job or a paused guest within this time. */
    private static final Duration NOTICED = Duration.ofSeconds(4);

    /** What an update has broken on a host, and the words that name it. */
    enum Damage {
        ARRIVALS("Host key verification failed"),
        STARTS("lacks something that it needs to start"),
        LISTINGS("Failed to connect socket");

        final String words;

        Damage(String words) {
            this.words = words;
        }
    }

    /** @param counts how often each thing has happened, to show what the nights have covered */
    record Result(String title, List<String> harms, Map<String, Integer> counts, List<String> log) {}

    private final Random random;
    private final int hosts;
    private final NightPool pool;
    private final TestPool kit;
    private final NightJudge judge;
    private final Map<UUID, Guest> guests;
    private final Map<UUID, Long> backupEndNanos = new HashMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final Damage damage;
    private int damaged = -1;

    UpdateNight(long seed) {
        random = new Random(SimRandom.mix(seed, 94));
        hosts = HOSTS[random.nextInt(HOSTS.length)];
        pool = new NightPool(hosts, random);
        guests = pool.guests().stream().collect(Collectors.toMap(Guest::id, Function.identity()));
        damage = Damage.values()[random.nextInt(Damage.values().length)];
        kit = TestPool.of(hosts).withSeed(seed).asShipped();
        judge = new NightJudge(kit.world(), pool);
    }

    @Override
    public VmMobility mobility(VmRecord vm) {
        UUID id = vm.vm().uuid();
        return new VmMobility(
                kit.world().queue().now() < backupEndNanos.getOrDefault(id, 0L) ? "a backup is running" : "",
                guests.get(id).kind() == Kind.DEVICE ? "it has a host device" : "");
    }

    @Override
    public String againstArrivals(int host) {
        return host == damaged && damage == Damage.ARRIVALS ? damage.words : "";
    }

    @Override
    public String againstStarts(int host) {
        return host == damaged && damage == Damage.STARTS ? "its bridge is missing" : "";
    }

    @Override
    public String againstListings(int host) {
        return host == damaged && damage == Damage.LISTINGS ? damage.words : "";
    }

    Result play(boolean withDamage) {
        try (SimPool world = kit.world()) {
            try {
                kit.eachHost(
                        (host, member) -> member.vms(new InspectingHypervisor(host, this), NightPool.HOST_GIB * 1024L));
                judge.startGuests(kit, 3 + random.nextInt(10));
                List<Integer> order =
                        new ArrayList<>(IntStream.range(0, hosts).boxed().toList());
                Collections.shuffle(order, random);
                if (withDamage) {
                    playWithDamage(order);
                } else {
                    playAsPlanned(order);
                }
            } catch (AssertionError e) {
                judge.require(
                        false, "BROKEN: " + e.getMessage().lines().findFirst().orElse(""));
            }
            return new Result(
                    hosts + " hosts" + (withDamage ? ", " + damage : ""),
                    judge.harms(),
                    counts,
                    world.log().lines());
        }
    }

    private void playAsPlanned(List<Integer> order) {
        for (Guest guest : pool.guests()) {
            if (random.nextInt(12) == 0) {
                kit.world().host(guest.home()).hypervisor().pause(VmId.of(guest.id()));
            }
        }
        kit.run(NOTICED);
        List<MaintenancePlan> series = kit.await(operationsBeside(0)
                .planMaintenance(order.stream().map(this::idOf).toList()));
        for (int turn = 0; turn < hosts; turn++) {
            int host = order.get(turn);
            beginBackups(host);
            MaintenancePlan latest = kit.await(operationsBeside(host).planMaintenance(idOf(host)));
            Map<Guest, Integer> before = judge.layout();
            Map<Guest, Integer> boots = boots();
            Map<UUID, Long> backups = Map.copyOf(backupEndNanos);
            kit.note("plan for all: " + series.get(turn)).note("plan for one: " + latest);
            CommandResult out = empty(host);
            compare("all", series.get(turn), host, out, before, boots);
            compare("one", latest, host, out, before, boots);
            latest.steps()
                    .forEach(step -> judge.require(
                            step.action() == Action.IN_THE_WAY
                                    || (step.action() == Action.WAIT) == backups.containsKey(step.vm()),
                            "a backup and the plan disagree: " + step));
            if (out.status() != Status.DONE) {
                return;
            }
            reboot(host);
            CommandResult back = bringBack(host);
            judge.require(back.status() == Status.DONE, "needless refusal: " + back);
        }
    }

    private void beginBackups(int host) {
        backupEndNanos.clear();
        judge.layout().forEach((guest, on) -> {
            if (on == host && (guest.kind() == Kind.BACKUP || random.nextInt(25) == 0)) {
                backupEndNanos.put(guest.id(), kit.world().queue().now() + BACKUP.toNanos());
            }
        });
        kit.run(NOTICED);
    }

    /** Judges a plan by what the machines have seen since {@code before}. */
    private void compare(
            String name,
            MaintenancePlan plan,
            int host,
            CommandResult out,
            Map<Guest, Integer> before,
            Map<Guest, Integer> boots) {
        String title = "plan for " + name + ", h" + (host + 1) + ": ";
        boolean isOut = out.status() == Status.DONE;
        judge.require(isOut == (plan.verdict().status() == Status.DONE), title + plan.verdict() + ", but " + out);
        Map<UUID, MaintenancePlan.Step> steps =
                plan.steps().stream().collect(Collectors.toMap(MaintenancePlan.Step::vm, Function.identity()));
        judge.layout().forEach((guest, now) -> {
            MaintenancePlan.Step step = steps.get(guest.id());
            boolean hasBooted = kit.bootsOf(guest.id()) > boots.get(guest);
            Action happened = now == NightPool.DOWN
                    ? Action.STOP
                    : hasBooted ? Action.RESTART : now.equals(before.get(guest)) ? Action.IN_THE_WAY : Action.MIGRATE;
            if (step == null || before.get(guest) != host) {
                judge.require(
                        step == null && before.get(guest) != host && happened == Action.IN_THE_WAY,
                        title + guest.name() + " was on h" + (before.get(guest) + 1) + " and is on h" + (now + 1) + ": "
                                + step);
            } else if (isOut || step.action() == Action.IN_THE_WAY) {
                judge.require(happened == inTheEnd(step), title + guest.name() + " did " + happened + ", not " + step);
                count(name + ":" + step.action());
                step.destination()
                        .filter(to -> now == NightPool.DOWN || !to.equals(idOf(now)))
                        .ifPresent(to -> count(name + ":otherDestination"));
            }
        });
    }

    private Action inTheEnd(MaintenancePlan.Step step) {
        if (step.action() != Action.WAIT) {
            return step.action();
        }
        return step.destination().isEmpty()
                ? Action.STOP
                : step.why().contains("restarts") ? Action.RESTART : Action.MIGRATE;
    }

    /** The damage hits a host whose VMs must migrate back, because no other could show it. */
    private void playWithDamage(List<Integer> order) {
        int first = random.nextInt(hosts);
        for (int turn = 0; turn < 2 * hosts; turn++) {
            int host = order.get(turn % hosts);
            if (empty(host).status() != Status.DONE) {
                continue;
            }
            boolean hasReturns =
                    judge.layout().keySet().stream().anyMatch(guest -> guest.home() == host && guest.migrates());
            damaged = turn >= first && hasReturns ? host : -1;
            reboot(host);
            CommandResult back = bringBack(host);
            if (damaged < 0) {
                judge.require(back.status() == Status.DONE, "needless refusal: " + back);
            } else {
                judgeFailure(back);
                return;
            }
        }
        count("noHostToDamage");
    }

    private void judgeFailure(CommandResult back) {
        int host = damaged;
        count(damage.name());
        judge.require(back.status() != Status.DONE, "unnoticed: " + back);
        judge.require(back.sentence().contains(damage.words), "wrong cause: " + back);
        for (Damage other : Damage.values()) {
            judge.require(other == damage || !back.sentence().contains(other.words), "invented cause: " + back);
        }
        judge.layout()
                .forEach((guest, on) ->
                        judge.require(on != NightPool.DOWN || guest.kind() == Kind.PINNED, "down: " + guest.name()));
        if (damage != Damage.LISTINGS) {
            judge.require(
                    kit.await(kit.hosts().get(host).member().view()).vms().stream()
                            .map(VmView::whyNotMoved)
                            .flatMap(Optional::stream)
                            .anyMatch(why -> back.sentence().contains(why.message())),
                    "no VM has the reason of: " + back);
        }

        damaged = -1;
        kit.run(NOTICED);
        if (back.sentence().contains("then start it")) {
            judge.layout().entrySet().stream()
                    .filter(vm ->
                            vm.getValue() == NightPool.DOWN && !vm.getKey().isProtected())
                    .forEach(vm ->
                            await(operationsBeside(host).start(vm.getKey().id()).written()));
        }
        CommandResult repaired = bringBack(host);
        judge.require(repaired.status() == Status.DONE, "not back after the repair: " + repaired);
    }

    private CommandResult empty(int host) {
        CommandResult begun = await(operationsBeside(host).beginMaintenance(idOf(host)));
        return begun.status() == Status.DONE ? await(operationsBeside(host).awaitMaintenance(idOf(host))) : begun;
    }

    private void reboot(int host) {
        SimHost machine = kit.world().host(host);
        machine.powerOff();
        machine.powerOn();
        kit.runUntil(() -> kit.hosts().get(host).isRunning());
    }

    private CommandResult bringBack(int host) {
        await(operationsBeside(host).endMaintenance(idOf(host))).orThrow();
        // A host without a hypervisor does not join, so only that host can know why.
        boolean asksItself = host == damaged && damage == Damage.LISTINGS;
        return await((asksItself ? kit.hosts().get(host).member().operations() : operationsBeside(host))
                .awaitReturn(idOf(host)));
    }

    private CommandResult await(CompletableFuture<CommandResult> step) {
        kit.runUntil(step::isDone, Duration.ofHours(1));
        kit.note(step.join().toString());
        return step.join();
    }

    private Map<Guest, Integer> boots() {
        return pool.guests().stream().collect(Collectors.toMap(Function.identity(), guest -> kit.bootsOf(guest.id())));
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    private PoolOperations operationsBeside(int host) {
        return kit.hosts().get((host + 1) % hosts).member().operations();
    }

    private UUID idOf(int host) {
        return kit.hosts().get(host).id();
    }
}
