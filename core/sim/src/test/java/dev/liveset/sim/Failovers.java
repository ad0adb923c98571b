package dev.liveset.sim;

import dev.liveset.TimingPresets;
import dev.liveset.sim.world.Checker;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.time.Duration;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Measures a pool of any size in virtual time, with {@code balanced} timings and every checker. No host may be reset. */
final class Failovers implements AutoCloseable {
    static final int MIGRATION_SECONDS = 7;
    private static final Duration LIMIT = Duration.ofMinutes(30);

    private final TestPool kit;
    private final SimPool world;
    private int vms;

    Failovers(int hosts, long seed) {
        kit = TestPool.of(
                        SimPools.withTimings(hosts, TimingPresets.balanced()),
                        SimSettings.builder().disk(Duration.ofMillis(1), 0).build(),
                        seed)
                .roomFor(TestPool.USUAL_ROOM)
                .checkFailoverTimes();
        world = kit.world();
        world.births().keepProductionSettings();
        kit.eachHost((host, member) -> member.vms(
                world.births().hypervisorOf(world.host(kit.hosts().indexOf(host))), 2 * TestPool.HOST_MEMORY_MIB));
        Checker noReset = new Checker(world) {
            @Override
            public void onHostDied(SimHost host, String cause) {
                if (!cause.equals("power")) {
                    violated(host.name() + " was reset (" + cause + ")");
                }
            }
        };
        world.showTo(
                Stream.concat(world.checkers().stream(), Stream.of(noReset)).toList());
    }

    TestPool kit() {
        return kit;
    }

    /** Starts the pool, and then slows each I/O and each start of a VM down. */
    Failovers start(int count, int ioMillis, int startMillis) {
        vms = count;
        world.hosts()
                .forEach(
                        host -> host.hypervisor().slowDownCalls(100_000_000L)); // Starts that end together save writes.
        kit.fill(count)
                .run(Duration.ofSeconds(2))
                .play(
                        "call-time " + startMillis,
                        "migration-time " + MIGRATION_SECONDS * 1_000,
                        "storage-latency " + ioMillis + " all")
                .run(Duration.ofMillis(1_000 + 5L * ioMillis + world.random().below(1_000)));
        return this;
    }

    /** Returns the seconds from the master's power cut until its last VM runs. */
    double loseMaster() {
        kit.play("lose-host " + world.host(world.host(0).process().master()).name());
        double seconds = secondsUntil(() -> kit.runningCount() == vms);
        kit.log().stream()
                .filter(line -> line.contains("cannot act") || line.contains("has not promised"))
                .findFirst()
                .ifPresent(line -> {
                    throw new AssertionError("a healthy host is blamed: " + line);
                });
        return seconds;
    }

    /** Returns the seconds until the last VM runs, from when all hosts are in a liveset again. */
    double blackout() {
        kit.play("power-off-together all for 120");
        kit.runUntil(() -> world.hosts().stream().allMatch(SimHost::isOnline), LIMIT);
        return secondsUntil(() -> kit.runningCount() == vms);
    }

    /** Returns the time of a maintenance, as a multiple of what the host's link needs. */
    double maintenance() {
        TestHost host = kit.host("h2");
        int least = host.runningVms().size() * MIGRATION_SECONDS;
        var done = kit.member("h1").enterMaintenance(host.id());
        double seconds = secondsUntil(done::isDone);
        if (!done.join().isEmpty() || kit.runningCount() != vms) {
            throw new AssertionError("not every VM has arrived");
        }
        return seconds / least;
    }

    private double secondsUntil(BooleanSupplier condition) {
        long beganNanos = world.queue().now();
        kit.runUntil(condition, LIMIT);
        return (world.queue().now() - beganNanos) / 1e9;
    }

    @Override
    public void close() {
        kit.close();
    }

    /** Plays a case such as {@code master/64/10000/10000/95/2000}; the benchmarks page explains the name. */
    static double play(String name, long seed) {
        String[] words = name.split("/", -1);
        int[] numbers =
                Stream.of(words).skip(1).limit(5).mapToInt(Integer::parseInt).toArray();
        try (Failovers pool = new Failovers(numbers[0], seed)) {
            if (name.endsWith("/serial")) {
                pool.kit.serialDisks();
            }
            pool.kit.roomFor(numbers[2]);
            pool.start(numbers[1], numbers[3], numbers[4]);
            return switch (words[0]) {
                case "master" -> pool.loseMaster();
                case "blackout" -> pool.blackout();
                case "maintenance" -> pool.maintenance();
                default ->
                    throw new IllegalArgumentException("write master, blackout or maintenance in place of " + words[0]);
            };
        }
    }

    public static void main(String[] names) {
        for (String name : names) {
            System.out.printf(Locale.ROOT, "%s: %.2f%n", name, play(name, Campaign.FIRST_SEED));
        }
    }
}
