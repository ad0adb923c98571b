package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.member.Member;
import dev.liveset.member.MemberState;
import dev.liveset.member.Patcher;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.RollingUpdate;
import dev.liveset.member.UpdateProgress;
import dev.liveset.member.UpdateResult;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmBusyException;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.sim.NightPool.Guest;
import dev.liveset.sim.NightPool.Kind;
import dev.liveset.sim.parts.SimRandom;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * One night on the shipped defaults: a {@link RollingUpdate}, or plain reboots that no update has ordered. A hasty night
 * goes on to the next host before the VMs are back, for which it interrupts the update.
 */
final class Night {
    private static final long SECOND = 1_000_000_000L;
    private static final int BOOT_SECONDS = 60;
    private static final int REJOIN_SECONDS = 3;

    /** For so long the update watches a host that is back. */
    private static final int CHECK_SECONDS = 10;

    private static final int BACKUP_SECONDS = 40;
    private static final double MOST_RATIO = 1.2;
    private static final int[] SMALL = {2, 2, 3, 3, 3, 3, 4, 4, 5, 6};
    private static final int[] LARGE = {16, 16, 16, 16, 16, 16, 16, 24, 32, 64};
    private static final int LARGE_EVERY = 30;

    /** A large pool's night ends after this many hosts, because it is slow to simulate. */
    private static final int PATCHED_IF_LARGE = 2;

    /**
     * How a night went.
     *
     * @param ratio the time taken, divided by what the links, boots and rejoins need; 0 if the steps did not wait
     * @param skipped how many hosts were left out, because their VMs had no room elsewhere
     */
    record Result(
            String title, List<String> harms, double ratio, int vms, long atHome, int skipped, List<String> log) {}

    private final Random random;
    private final int hosts;
    private final boolean usesMaintenance;
    private final boolean isHasty;
    private final int migrationSeconds;
    private final NightPool plan;
    private final TestPool kit;
    private final NightJudge judge;
    private final Map<UUID, Long> backupEndNanos = new HashMap<>();
    private long neededSeconds;
    private int skipped;
    private int dead = -1;

    Night(long seed, boolean usesMaintenance) {
        this.usesMaintenance = usesMaintenance;
        random = new Random(SimRandom.mix(seed, 93));
        hosts = seed % LARGE_EVERY == 0
                ? LARGE[(int) (seed / LARGE_EVERY % LARGE.length)]
                : SMALL[random.nextInt(SMALL.length)];
        boolean unused = random.nextBoolean(); // Keeps the nights that tests name by their seeds.
        isHasty = random.nextBoolean();
        migrationSeconds = 3 + random.nextInt(10);
        plan = new NightPool(hosts, random);
        kit = TestPool.of(hosts).withSeed(seed).asShipped();
        judge = new NightJudge(kit.world(), plan);
    }

    Result play(boolean withDeath) {
        double ratio = 0;
        try (SimPool world = kit.world()) {
            try {
                setUp();
                if (withDeath) {
                    playWithDeath();
                } else {
                    ratio = playQuietly();
                }
            } catch (AssertionError e) {
                judge.require(
                        false, "BROKEN: " + e.getMessage().lines().findFirst().orElse(""));
            }
            long atHome = judge.layout().entrySet().stream()
                    .filter(vm -> vm.getKey().home() == vm.getValue())
                    .count();
            String title = hosts + " hosts, " + (isHasty ? "hasty " : "") + (usesMaintenance ? "update" : "reboots");
            return new Result(
                    title,
                    judge.harms(),
                    ratio,
                    plan.guests().size(),
                    atHome,
                    skipped,
                    world.log().lines());
        }
    }

    private void setUp() {
        kit.eachHost(
                (host, member) -> member.vms(new MigratingHypervisor(host, this::checkMove), NightPool.HOST_GIB * 1024L)
                        .journalListener(judge::onEvent));
        judge.startGuests(kit, migrationSeconds);
    }

    private void checkMove(VmMove move) throws IOException {
        UUID vm = move.vm().vm().uuid();
        if (now() < backupEndNanos.getOrDefault(vm, 0L)) {
            throw new VmBusyException("a backup is running");
        }
        if (plan.guests().stream().anyMatch(guest -> guest.id().equals(vm) && !guest.migrates())) {
            throw new IOException("it has a host device");
        }
    }

    private double playQuietly() {
        long begunNanos = now();
        patchAll();
        double ratio = isHasty ? 0 : (double) (now() - begunNanos) / (neededSeconds * SECOND);
        judge.require(ratio <= MOST_RATIO, "slow: " + ratio);
        awaitRest();
        judge.judgeQuietNight();
        return ratio;
    }

    private void playWithDeath() {
        int chosen = random.nextBoolean() ? -1 : random.nextInt(hosts);
        int patched = patchedHosts();
        long seconds =
                patched * (BOOT_SECONDS + 3L * migrationSeconds * plan.guests().size() / (2L * hosts));
        kit.world().queue().after(random.nextLong(seconds * SECOND), () -> {
            dead = chosen >= 0 ? chosen : master();
            kit.world().log().add(dead, () -> "# dies");
            kit.world().host(dead).powerOff();
        });
        patchAll();
        kit.runUntil(() -> dead >= 0, Duration.ofSeconds(seconds + 1));
        kit.run(Duration.ofMinutes(2));
        if (hosts == 2 && !kit.world().host(1 - dead).isOnline()) {
            // FAULTS.md asks for this if the last running host fails while the others are out of the pool.
            Member last = kit.hosts().get(1 - dead).member();
            if (last.state() == MemberState.IN_MAINTENANCE) {
                var unused = last.rejoin(); // It completes only after the confirmation.
                kit.run(Duration.ofMinutes(2));
            }
            kit.await(last.operations().confirmOff(kit.hosts().get(dead).id()));
        }
        kit.run(Duration.ofMinutes(1));
        judge.judgeNightWithDeathOf(dead);
    }

    private void patchAll() {
        int first = Math.floorMod(master() - random.nextInt(patchedHosts()), hosts);
        List<TestHost> order = IntStream.range(0, patchedHosts())
                .mapToObj(turn -> kit.hosts().get((first + turn) % hosts))
                .toList();
        if (usesMaintenance && isHasty) {
            order.stream().takeWhile(host -> dead < 0).forEach(host -> update(List.of(host.id())));
        } else if (usesMaintenance) {
            update(order.stream().map(TestHost::id).toList());
        } else {
            order.forEach(host -> rebootPlainly(kit.hosts().indexOf(host)));
        }
    }

    /** Resumes without a host for whose VMs the test's own packing finds no room either. */
    private void update(List<UUID> order) {
        Patcher patcher =
                new KitPatcher(kit, host -> {}, host -> reboot(kit.hosts().indexOf(host)));
        AtomicBoolean isOver = new AtomicBoolean();
        UpdateResult result = RollingUpdate.of(kit.client(), patcher)
                .hosts(order)
                .onProgress(news -> {
                    kit.note(news.toString());
                    if (news.stage() == UpdateProgress.Stage.EMPTYING
                            && news.detail().isEmpty()) {
                        expect(indexOf(news.host().id()));
                        neededSeconds += CHECK_SECONDS;
                    } else if (isHasty
                            && news.stage() == UpdateProgress.Stage.RETURNING
                            && news.detail().isEmpty()) {
                        interruptOnceOnline(kit.host(news.host().id()), 1 + random.nextInt(30), isOver);
                    }
                })
                .run();
        isOver.set(true);
        kit.note(result.sentence());
        if (!Thread.interrupted() && dead < 0 && result.outcome() != UpdateResult.Outcome.DONE) {
            boolean lacksRoom = !plan.canEmpty(indexOf(result.left().get(0)), intendedLayout());
            judge.require(lacksRoom, "needless refusal: " + result.sentence());
            skipped++;
            if (lacksRoom && result.left().size() > 1) {
                update(result.left().subList(1, result.left().size()));
            }
        }
    }

    /** @param seconds for how long the host must have been online */
    private void interruptOnceOnline(TestHost host, int seconds, AtomicBoolean isOver) {
        kit.world().queue().after(SECOND, () -> {
            if (isOver.get()) {
                return;
            } else if (seconds == 0) {
                Thread.currentThread().interrupt();
                return;
            }
            boolean isOnline =
                    host.isRunning() && host.member().protectedIncarnation().isPresent();
            interruptOnceOnline(host, isOnline ? seconds - 1 : seconds, isOver);
        });
    }

    private int indexOf(UUID host) {
        return kit.hosts().indexOf(kit.host(host));
    }

    /** Returns where the VMs are once the moves under way have ended. */
    private Map<Guest, Integer> intendedLayout() {
        Map<Guest, Integer> layout = judge.layout();
        PoolTable table = MemberAccess.of(kit.hosts().get(master()).member())
                .status()
                .orElseThrow()
                .table();
        layout.replaceAll((guest, on) -> {
            VmRecord vm = table.find(VmId.of(guest.id()));
            return (vm.move() == null ? vm.assignment() : vm.move()).host();
        });
        return layout;
    }

    private void rebootPlainly(int index) {
        if (dead >= 0) {
            return;
        } else if (!plan.canEmpty(index, intendedLayout())) {
            skipped++;
            return;
        }
        TestHost host = kit.hosts().get(index);
        expect(index);
        kit.world().log().add(index, () -> "# is patched");
        PoolOperations operations =
                kit.hosts().get((index + 1) % hosts).member().operations();
        var left = host.member().leaveForReboot();
        kit.runUntil(() -> left.isDone() || dead == index, Duration.ofMinutes(20));
        judge.require(dead >= 0 || !left.isCompletedExceptionally(), "needless refusal: " + left);
        reboot(index);
        if (isHasty) {
            kit.runUntil(() -> dead >= 0 || host.member().protectedIncarnation().isPresent());
            kit.run(Duration.ofSeconds(1 + random.nextInt(30)));
        } else if (dead < 0) {
            var back = operations.awaitReturn(host.id());
            kit.runUntil(() -> back.isDone() || dead >= 0, Duration.ofHours(1));
            kit.world().log().add(index, () -> "# is back: " + back.getNow(null));
            judge.require(
                    dead >= 0 || back.join().status() == CommandResult.Status.DONE,
                    "needless refusal: " + back.getNow(null));
        }
    }

    /** Notes what emptying a host, and bringing its VMs back, may cost. */
    private void expect(int index) {
        if (dead >= 0) {
            return;
        }
        Map<Guest, Integer> layout = intendedLayout();
        List<Guest> guests = layout.keySet().stream()
                .filter(guest -> layout.get(guest) == index)
                .toList();
        long linkSeconds = 0;
        long backupSeconds = 0;
        for (Guest guest : guests) {
            if (guest.migrates()) {
                linkSeconds += migrationSeconds;
            } else {
                judge.allowStart(guest);
            }
            if (guest.kind() == Kind.BACKUP) {
                backupEndNanos.put(guest.id(), now() + BACKUP_SECONDS * SECOND);
                backupSeconds = (long) BACKUP_SECONDS + migrationSeconds;
            }
        }
        neededSeconds += Math.max(linkSeconds, backupSeconds) + BOOT_SECONDS + REJOIN_SECONDS + linkSeconds;
    }

    private void reboot(int index) {
        SimHost machine = kit.world().host(index);
        machine.powerOff();
        machine.slowDownBoots(BOOT_SECONDS * SECOND);
        if (dead != index) {
            machine.powerOn();
        }
        kit.runUntil(() -> dead == index || kit.hosts().get(index).isRunning());
    }

    private void awaitRest() {
        Map<Guest, Integer> before = Map.of();
        for (int looks = 0; !before.equals(judge.layout()); looks++) {
            assertTrue(looks < 100, "VMs keep moving");
            before = judge.layout();
            kit.run(Duration.ofSeconds(45));
        }
    }

    private int master() {
        return kit.world().hosts().stream()
                .filter(host -> host.isOnline() && host.process().master() == host.index())
                .mapToInt(SimHost::index)
                .findFirst()
                .orElse(0);
    }

    private long now() {
        return kit.world().queue().now();
    }

    private int patchedHosts() {
        return hosts < LARGE[0] ? hosts : PATCHED_IF_LARGE;
    }
}
