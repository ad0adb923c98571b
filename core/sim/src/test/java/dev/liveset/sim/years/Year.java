package dev.liveset.sim.years;

import dev.liveset.agent.step.PoolEvent;
import dev.liveset.member.Problem;
import dev.liveset.runtime.host.HostBuilder;
import dev.liveset.sim.RealRuns;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import dev.liveset.sim.years.Finding.Kind;
import dev.liveset.sim.years.Moment.Fact;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * One pool on the shipped defaults lives through a year's chores and faults, in some hours. The year uses only the public
 * test kit.
 */
final class Year {
    static final int ROOM = 200;

    /** The cost of a simulated hour grows with the square of the hosts, so large pools are rare. */
    private static final int[] SIZES = {2, 2, 2, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 4, 5, 5, 6, 8};

    private static final int LARGE_EVERY = 50;
    private static final int LARGE = 16;
    private static final int VMS_PER_HOST = 3;

    /** The episodes that end with an empty host. */
    private static final Set<String> REPAIRS =
            Set.of("a new host", "a replaced host", "a host's death", "a host that is cut off");

    /**
     * @param mayOverlap whether a host may be in maintenance meanwhile
     * @param weight how often it is drawn, after each kind has been played once
     */
    private record Episode(String name, boolean mayOverlap, int weight, Runnable steps) {}

    /**
     * @param codes the problem codes that the pool has reported
     * @param automaticMoves the migrations after repairs
     */
    record Result(
            int hosts,
            int episodes,
            Duration length,
            List<Finding> findings,
            Set<Problem.Code> codes,
            int automaticMoves,
            List<String> log) {}

    private final Random random;
    private final int hosts;
    private final TestPool kit;
    private final Site site;
    private final Judge judge;
    private final Operator operator;
    private final HostWork hostWork;
    private final PoolWork poolWork;
    private final Faults faults;
    private final Balance balance;
    private final boolean rebalances;
    private Duration migration;
    private boolean isWatching;
    private int looks;

    /**
     * @param preset the timings that the pool has, except between two changes
     * @param rebalances whether the pool has {@code rebalance=auto}, its only departure from the defaults
     */
    Year(long seed, String preset, boolean rebalances) {
        this.rebalances = rebalances;
        random = new Random(new SplittableRandom(seed).nextLong());
        hosts = seed % LARGE_EVERY == 0 ? LARGE - 1 : SIZES[random.nextInt(SIZES.length)];
        kit = TestPool.of(hosts).withSeed(seed).spareMachines(1).asShipped();
        site = new Site(kit, preset);
        judge = new Judge(kit, site);
        operator = new Operator(kit, site, judge, random);
        hostWork = new HostWork(kit, site, judge, operator);
        poolWork = new PoolWork(kit, site, judge, operator, random);
        faults = new Faults(kit, site, judge, operator, new HashSet<>());
        balance = new Balance(kit, site, judge, operator);
    }

    private List<Episode> kinds() {
        return List.of(
                new Episode("a patch night", false, 3, hostWork::patchNight),
                new Episode("reboots", false, 2, hostWork::reboots),
                new Episode("an upgrade of the daemon", true, 2, hostWork::daemonUpgrade),
                new Episode("a new host", false, 0, this::addHost),
                new Episode("a replaced host", false, 1, hostWork::replaceHost),
                new Episode("a removed host", false, 0, hostWork::removeHost),
                new Episode("VM churn", true, 5, poolWork::vmChurn),
                new Episode("a new key", false, 0, poolWork::keyChange),
                new Episode("new timings", true, 1, poolWork::timingsChange),
                new Episode("a new statefile", true, 0, poolWork::statefileMove),
                new Episode("HA off and on", true, 1, poolWork::haOffAndOn),
                new Episode("pool off and on", true, 1, poolWork::poolOffAndOn),
                new Episode("a UPS shutdown", true, 1, poolWork::upsShutdown),
                new Episode("a reboot of the NAS", true, 2, faults::nasReboot),
                new Episode("a reboot of the switch", true, 2, faults::switchReboot),
                new Episode("a guest's crash", true, 3, faults::guestCrash),
                new Episode("a locked disk", true, 0, faults::lockedDisk),
                new Episode("a host's death", true, 3, faults::hostDeath),
                new Episode("a host that is cut off", true, 1, faults::hostCutOff),
                new Episode("a death without HA", true, 0, faults::deathWithoutHa),
                new Episode("a silent hypervisor", true, 0, faults::hypervisorHang),
                new Episode("a blackout", true, 1, faults::blackout));
    }

    private void addHost() {
        if (site.hosts().size() <= hosts) {
            hostWork.addHost();
        }
    }

    private List<Episode> plan() {
        List<Episode> plan = new ArrayList<>(kinds());
        List<Episode> weighted = kinds().stream()
                .flatMap(kind -> Collections.nCopies(kind.weight, kind).stream())
                .toList();
        if (hosts <= 3 && operator.oneIn(2)) {
            plan.add(new Episode("a forgotten host", false, 0, hostWork::forgottenHost));
        }
        for (int count = hosts > 4 ? 30 : operator.between(30, 60); plan.size() < count; ) {
            plan.add(operator.any(weighted));
        }
        Collections.shuffle(plan, random);
        return plan;
    }

    Result play() {
        Instant begun = kit.now();
        int played = 0;
        try (kit) {
            setUp();
            for (Episode episode : plan()) {
                play(episode);
                played++;
            }
        } catch (Operator.Stuck e) {
            kit.note("The year ends early.");
        } catch (AssertionError e) {
            String sentence = e.getMessage().lines().findFirst().orElse("");
            judge.require(false, Kind.BROKEN, "rule", sentence);
        }
        return new Result(
                hosts,
                played,
                Duration.between(begun, kit.now()),
                judge.findings(),
                judge.codes(),
                balance.moves(),
                kit.log());
    }

    private void setUp() {
        migration = Duration.ofSeconds(operator.between(3, 15));
        // The judge is stricter about resets, and names the episode.
        kit.allowExtraResets()
                .roomFor(ROOM)
                .withKey(PoolWork.key(0))
                .migrateLive(migration)
                .eachHost((host, member) -> member.vms(
                                new SiteHypervisor(host.hypervisor(), site, faults.locked()), Moment.HOST_GIB * 1024L)
                        .customize(agent -> HostBuilder.of(agent).observer(this::onEvent))
                        .journalListener(event -> {
                            judge.onEvent(host, event);
                            balance.onEvent(event);
                        }))
                .every(Duration.ofSeconds(3), this::look)
                .start()
                .slowBoots(Duration.ofSeconds(operator.between(30, 90)));
        if (!site.preset().equals("balanced")) {
            site.set(Fact.CHANGING, true);
            operator.must("ha timings", operator.operations().setPool("timings", site.preset()));
            site.set(Fact.CHANGING, false);
        }
        if (operator.oneIn(4)) {
            site.set(Fact.TARGET_CHOSEN, true);
            operator.must("ha tolerate", operator.operations().tolerate(1));
        }
        for (int vm = 0; vm < VMS_PER_HOST * hosts; vm++) {
            poolWork.addVm();
        }
        rest();
        if (rebalances) {
            balance.turnOn();
        }
    }

    /** A host can be master for less than the time between two samples of the truth. */
    private void onEvent(PoolEvent event) {
        if (isWatching && event instanceof PoolEvent.StatusChanged) {
            site.now();
        }
    }

    private void play(Episode episode) {
        TestHost away = operator.any(site.presentHosts());
        RealRuns runs = new RealRuns(kit, operator.member().journal().history());
        isWatching = true;
        if (episode.mayOverlap && operator.oneIn(5) && hostWork.canSpare(away)) {
            judge.begin(episode.name + " during a maintenance");
            hostWork.duringMaintenance(away, episode.steps);
        } else {
            judge.begin(episode.name);
            episode.steps.run();
            if (rebalances && REPAIRS.contains(episode.name)) {
                operator.awaitRest();
                balance.awaitShape(kit.now(), migration);
            }
        }
        rest();
        judge.onRuns(runs.compareWith(operator.member().journal().history()));
    }

    /** Lets minutes pass, and rarely hours. A problem that is still open then must have a cause. */
    private void rest() {
        operator.awaitRest();
        operator.pass(40);
        isWatching = false;
        operator.pass(hosts <= 3 && operator.oneIn(150) ? operator.between(3_600, 7_200) : operator.between(30, 80));
        site.presentHosts().forEach(host -> judge.onOpen(host.member().journal().openProblems()));
        judge.closeEpisode();
    }

    /** Asks one host after another for its status, and less often between the episodes. */
    private void look() {
        List<TestHost> running =
                site.hosts().stream().filter(TestHost::isRunning).toList();
        looks++;
        if (!running.isEmpty() && (isWatching || looks % 11 == 0)) {
            var unused = running.get(looks % running.size())
                    .member()
                    .view()
                    .thenAccept(judge::onView)
                    .exceptionally(failure -> {
                        judge.require(false, Kind.BROKEN, "view", failure);
                        return null;
                    });
        }
    }
}
