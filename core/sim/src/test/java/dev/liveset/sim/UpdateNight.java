package dev.liveset.sim;

import dev.liveset.VmId;
import dev.liveset.member.MaintenancePlan;
import dev.liveset.member.MaintenancePlan.Action;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.RollingUpdate;
import dev.liveset.member.UpdateProgress;
import dev.liveset.member.UpdateProgress.Stage;
import dev.liveset.member.UpdateResult;
import dev.liveset.member.UpdateResult.Outcome;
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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One {@link RollingUpdate} on the shipped defaults, which is held against its plan, or whose patch breaks a host. */
final class UpdateNight implements InspectingHypervisor.Troubles {
    private static final int[] HOSTS = {2, 2, 3, 3, 3, 3, 4, 4, 5, 6};
    private static final Duration BACKUP = Duration.ofSeconds(40);

    /** The pool learns of a new job or a paused guest within this time. */
    private static final Duration NOTICED = Duration.ofSeconds(4);

    /** What a patch breaks, the words that name it, and how long the pool may take to learn of it. */
    enum Damage {
        /** The pool can only know this once a migration to the host has failed. */
        ARRIVALS("Host key verification failed|has refused the migration", 0),
        STARTS("lacks something that it needs to start|fails the start check", 5),
        LISTINGS("Failed to connect socket|hypervisor that does not respond", 40),
        DEATH("no longer online|not responding|not online|No route", 10),
        CRASH("no longer online|not responding|have restarted", 10);

        final Pattern words;
        final int noticedSeconds;

        Damage(String words, int noticedSeconds) {
            this.words = Pattern.compile(words);
            this.noticedSeconds = noticedSeconds;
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

    /** How long after the host's return the damage strikes; 0 for at its boot. */
    private final int delaySeconds;

    private int patched = -1;
    private int damaged = -1;
    private long knownNanos = Long.MAX_VALUE;

    UpdateNight(long seed) {
        random = new Random(SimRandom.mix(seed, 94));
        hosts = HOSTS[random.nextInt(HOSTS.length)];
        pool = new NightPool(hosts, random);
        guests = pool.guests().stream().collect(Collectors.toMap(Guest::id, Function.identity()));
        damage = Damage.values()[random.nextInt(Damage.values().length)];
        boolean isAtOnce =
                damage == Damage.ARRIVALS ? seed % 2 == 0 : damage.compareTo(Damage.DEATH) < 0 && random.nextBoolean();
        delaySeconds = isAtOnce ? 0 : 1 + random.nextInt(300);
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
        if (host != damaged || damage != Damage.ARRIVALS) {
            return "";
        }
        knownNanos = Math.min(knownNanos, now());
        return "Host key verification failed";
    }

    @Override
    public String againstStarts(int host) {
        return host == damaged && damage == Damage.STARTS ? "its bridge is missing" : "";
    }

    @Override
    public String againstListings(int host) {
        return host == damaged && damage == Damage.LISTINGS ? "Failed to connect socket" : "";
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
                    hosts + " hosts" + (withDamage ? ", " + damage + " after " + delaySeconds + " s" : ""),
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
        List<MaintenancePlan> series = plan(order);
        int possible = (int) series.stream()
                .takeWhile(plan -> plan.verdict().status() == Status.DONE)
                .count();
        AtomicReference<Consumer<CommandResult>> turn = new AtomicReference<>();
        if (possible > 0) {
            UpdateResult result = update(
                            order.subList(0, possible),
                            host -> turn.getAndSet(null).accept(CommandResult.OK))
                    .onProgress(news -> {
                        if (begins(news, Stage.EMPTYING)) {
                            turn.set(watch(
                                    series.get(news.turn() - 1),
                                    indexOf(news.host().id())));
                        }
                    })
                    .run();
            if (result.outcome() != Outcome.DONE) {
                judge.require(false, "needless refusal: " + result.sentence());
                return;
            }
        }
        if (possible < hosts) {
            // The update refuses this host, so only a maintenance by hand shows whether the plan was right.
            int host = order.get(possible);
            Consumer<CommandResult> comparison = watch(series.get(possible), host);
            CommandResult begun = await(operations().beginMaintenance(idOf(host)));
            comparison.accept(begun.status() == Status.DONE ? await(operations().awaitMaintenance(idOf(host))) : begun);
        }
    }

    /** Called before a maintenance. Returns what compares its outcome with the plans. */
    private Consumer<CommandResult> watch(MaintenancePlan ofAll, int host) {
        beginBackups(host);
        MaintenancePlan latest = kit.await(operations().planMaintenance(idOf(host)));
        Map<Guest, Integer> before = judge.layout();
        Map<Guest, Integer> boots = boots();
        Map<UUID, Long> backups = Map.copyOf(backupEndNanos);
        kit.note("plan for all: " + ofAll).note("plan for one: " + latest);
        return out -> {
            compare("all", ofAll, host, out, before, boots);
            compare("one", latest, host, out, before, boots);
            latest.steps()
                    .forEach(step -> judge.require(
                            step.action() == Action.IN_THE_WAY
                                    || (step.action() == Action.WAIT) == backups.containsKey(step.vm()),
                            "a backup and the plan disagree: " + step));
        };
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

    private void playWithDamage(List<Integer> order) {
        List<Integer> possible = possible(order);
        if (possible.isEmpty()) {
            count("noHostToDamage");
            return;
        }
        int first = random.nextInt(Math.max(1, possible.size() - 1));
        AtomicReference<CompletableFuture<CommandResult>> ownWait = new AtomicReference<>();
        UpdateResult result = update(
                        possible,
                        host -> install(
                                kit.hosts().indexOf(host),
                                possible.indexOf(kit.hosts().indexOf(host)) >= first))
                .onProgress(news -> {
                    kit.note(news.toString());
                    int host = indexOf(news.host().id());
                    if (host != patched
                            && news.stage().compareTo(Stage.RETURNING) < 0
                            && news.detail().isEmpty()) {
                        judge.require(now() < knownNanos, "goes on: " + news);
                    } else if (host == patched && begins(news, Stage.CHECKING) && delaySeconds > 0) {
                        kit.world().queue().after(delaySeconds * 1_000_000_000L, this::strike);
                    } else if (host == damaged && begins(news, Stage.RETURNING) && damage == Damage.LISTINGS) {
                        // A host without a hypervisor does not join, so only that host can know why.
                        kit.runUntil(kit.hosts().get(host)::isRunning).run(NOTICED);
                        ownWait.set(kit.hosts().get(host).member().operations().awaitReturn(idOf(host)));
                    }
                })
                .run();
        kit.note(result.sentence());
        if (result.outcome() == Outcome.DONE || damaged < 0) {
            judge.require(result.outcome() == Outcome.DONE, "needless refusal: " + result.sentence());
            judge.require(now() < knownNanos, "unnoticed: " + result.sentence());
            count("doneBeforeTheDamage");
            return;
        }
        count(damage + (delaySeconds > 0 ? ":later" : ":atOnce"));
        judgeCause(
                ownWait.get() == null ? result.sentence() : await(ownWait.get()).sentence());
        resumeAfterRepair(result);
    }

    /** A patch takes up to two minutes. */
    private void install(int host, boolean isBad) {
        kit.run(Duration.ofSeconds(random.nextInt(120)));
        boolean hasReturns = pool.guests().stream().anyMatch(guest -> guest.home() == host && guest.migrates());
        if (isBad && patched < 0 && (hasReturns || damage != Damage.ARRIVALS || delaySeconds > 0)) {
            patched = host;
            if (delaySeconds == 0) {
                strike();
            }
        }
    }

    private void strike() {
        damaged = patched;
        if (damage != Damage.ARRIVALS || delaySeconds == 0) {
            knownNanos = now() + damage.noticedSeconds * 1_000_000_000L;
        }
        kit.world().log().add(damaged, () -> "# is damaged: " + damage);
        SimHost machine = kit.world().host(damaged);
        if (damage == Damage.DEATH || damage == Damage.CRASH) {
            machine.powerOff();
        }
        if (damage == Damage.CRASH) {
            machine.powerOn();
        }
    }

    private void judgeCause(String sentence) {
        if (delaySeconds > 0) {
            judge.require(damage.words.matcher(sentence).find(), "cause not named: " + sentence);
            return;
        }
        for (Damage other : List.of(Damage.ARRIVALS, Damage.STARTS, Damage.LISTINGS)) {
            judge.require(other.words.matcher(sentence).find() == (other == damage), "wrong cause: " + sentence);
        }
        judge.layout()
                .forEach((guest, on) ->
                        judge.require(on != NightPool.DOWN || guest.kind() == Kind.PINNED, "down: " + guest.name()));
        if (sentence.contains("are not back")) {
            judge.require(
                    kit.await(kit.hosts().get(damaged).member().view()).vms().stream()
                            .map(VmView::whyNotMoved)
                            .flatMap(Optional::stream)
                            .anyMatch(why -> sentence.contains(why.message())),
                    "no VM has the reason of: " + sentence);
        }
    }

    private void resumeAfterRepair(UpdateResult stopped) {
        if (damage == Damage.DEATH) {
            kit.world().host(damaged).powerOn();
        }
        damaged = -1;
        kit.run(delaySeconds > 0 ? Duration.ofMinutes(5) : NOTICED);
        if (stopped.sentence().contains("then start it") || delaySeconds > 0) {
            judge.layout().entrySet().stream()
                    .filter(vm ->
                            vm.getValue() == NightPool.DOWN && !vm.getKey().isProtected())
                    .forEach(vm -> await(operations().start(vm.getKey().id()).written()));
        }
        kit.run(Duration.ofMinutes(1));
        List<Integer> left = possible(stopped.left().stream().map(this::indexOf).toList());
        if (!left.isEmpty()) {
            UpdateResult resumed = update(left, host -> {}).run();
            judge.require(resumed.outcome() == Outcome.DONE, "not resumed after the repair: " + resumed.sentence());
            count("resumed");
        }
    }

    /** Leaves out the hosts that the plan says cannot be emptied. */
    private List<Integer> possible(List<Integer> order) {
        return plan(order).stream()
                .filter(plan -> plan.verdict().status() == Status.DONE)
                .map(plan -> indexOf(plan.host()))
                .toList();
    }

    private List<MaintenancePlan> plan(List<Integer> order) {
        try {
            return update(order, host -> {}).plan().maintenances();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private RollingUpdate update(List<Integer> order, Consumer<TestHost> patch) {
        KitPatcher patcher = new KitPatcher(kit, patch, host -> {
            SimHost machine = kit.world().host(kit.hosts().indexOf(host));
            machine.powerOff();
            machine.powerOn();
        });
        return RollingUpdate.of(kit.client(), patcher)
                .hosts(order.stream().map(this::idOf).toList())
                .onProgress(news -> kit.note(news.toString()));
    }

    private static boolean begins(UpdateProgress news, Stage stage) {
        return news.stage() == stage && news.detail().isEmpty();
    }

    private long now() {
        return kit.world().queue().now();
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

    private PoolOperations operations() {
        return kit.client().operations();
    }

    private int indexOf(UUID host) {
        return kit.hosts().indexOf(kit.host(host));
    }

    private UUID idOf(int host) {
        return kit.hosts().get(host).id();
    }
}
