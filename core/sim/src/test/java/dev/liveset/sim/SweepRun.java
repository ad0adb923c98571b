package dev.liveset.sim;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.VmId;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.Problem;
import dev.liveset.recovery.CommandResult;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.world.Checker;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import dev.liveset.sim.world.VmInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Plays one case of the sweep and measures what happens on the machines. Each host has a VM. An operator on a healthy
 * host starts and stops one more VM, and a command has worked when that VM has really started or stopped.
 */
final class SweepRun extends Checker {
    static final int COMMAND_SECONDS = 20;

    private static final int ANSWER_SECONDS = 60;
    private static final long SECOND = 1_000_000_000L;
    private static final Duration LOOK = Duration.ofMillis(500);
    private static final UUID PROBE = SimAction.vm(1000).uuid();

    /**
     * What a case has cost.
     *
     * @param violation the safety rule that was broken, or an empty string
     * @param resets each reset, in order
     * @param restarts how often a host's VM was started again
     * @param downSeconds the longest time for which one of those VMs was down, in all
     * @param refusedSeconds the longest time in which no command worked, apart from a pool-wide fault
     * @param outside the hosts that were not online when the fault ended
     * @param isMoving whether a move of the statefile is still unfinished
     */
    record Cost(
            String violation,
            List<Reset> resets,
            int restarts,
            long downSeconds,
            long refusedSeconds,
            long outside,
            boolean isMoving) {
        Cost(String violation, List<Reset> resets, int restarts, long downSeconds, long refusedSeconds, long outside) {
            this(violation, resets, restarts, downSeconds, refusedSeconds, outside, false);
        }
    }

    record Reset(int host, String cause, long second) {
        @Override
        public String toString() {
            return "h" + (host + 1) + " (" + cause + ", " + second + " s)";
        }
    }

    private final SweepCase of;
    private final TestPool kit;
    private final Random random;
    private final long suspects;
    private final List<Reset> resets = new ArrayList<>();
    private final Map<UUID, Long> downNanos = new HashMap<>();
    private int restarts;
    private long beginNanos;
    private long workedNanos;
    private long refusedNanos;
    private long nextCommandNanos;
    private CompletableFuture<CommandResult> answer = CompletableFuture.completedFuture(CommandResult.OK);
    private int commanded = -1;
    private boolean wantsProbe;
    private boolean awaitsEffect;

    private SweepRun(SweepCase of, TestPool kit) {
        super(kit.world());
        this.of = of;
        this.kit = kit;
        random = new Random(of.toString().hashCode());
        suspects = of.family().suspects(of.hosts(), of.host());
    }

    static Cost play(SweepCase of, Consumer<List<String>> log) {
        TestPool kit = TestPool.of(
                        SimPools.withTimings(of.hosts(), of.timings()).withPolicy(of.policy()),
                        SimSettings.calm(),
                        // Each degree gets the pool of the total failure, with the same master.
                        of.withDegree(SweepFamily.TOTAL).toString().hashCode())
                .allowExtraResets();
        try (SimPool world = kit.world()) {
            world.births().keepProductionSettings();
            Cost cost = new SweepRun(of, kit).play();
            log.accept(world.log().lines());
            return cost;
        }
    }

    private Cost play() {
        long outside = HostSet.EMPTY;
        String violation = "";
        try {
            setUp();
            begin();
            boolean forgetsMount = of.family() == SweepFamily.FORGOTTEN_MOUNT;
            if (forgetsMount) {
                pool.host(of.hosts() - 1).storage().mount().unmount(1);
            }
            while (now() < beginNanos + (long) (of.family().seconds(of) * SECOND)) {
                kit.run(LOOK);
            }
            outside = outside();
            if (forgetsMount) {
                mountAsAdvised();
            }
            recover();
        } catch (AssertionError | RuntimeException e) {
            violation = String.valueOf(e.getMessage()).lines().findFirst().orElse(e.toString());
        }
        long down = downNanos.values().stream().max(Long::compare).orElse(0L);
        return new Cost(
                violation,
                resets,
                restarts,
                down / SECOND,
                refusedNanos / SECOND,
                outside,
                !pool.editions().isDone());
    }

    /** A host whose agent is just being replaced has not left the pool, provided that the next agent is online at once. */
    private long outside() {
        List<SimHost> between =
                pool.hosts().stream().filter(SimHost::isBetweenAgents).toList();
        long outside = HostSet.EMPTY;
        for (SimHost host : pool.hosts()) {
            outside |= host.isOnline() || between.contains(host) ? HostSet.EMPTY : HostSet.of(host.index());
        }
        for (SimHost host : between) {
            while (host.isBetweenAgents()) {
                kit.run(Duration.ofMillis(10));
            }
            outside |= host.isOnline() ? HostSet.EMPTY : HostSet.of(host.index());
        }
        return outside;
    }

    private void mountAsAdvised() {
        List<Problem> problems = kit.await(kit.member("h1").view()).problems();
        for (SimHost host : pool.hosts()) {
            if (problems.stream()
                    .anyMatch(problem ->
                            problem.advice().startsWith("Mount the same storage again on " + host.name() + ","))) {
                host.storage().mount().unmount(-1);
            }
        }
    }

    private void setUp() {
        new StandardStack(kit, true);
        pool.hosts()
                .forEach(host -> downNanos.put(SimAction.vm(host.index() + 1).uuid(), 0L));
        pool.log().nameVm(VmId.of(PROBE), "probe");
        kit.await(kit.member("h1").operations().add(PROBE, "probe", 1, Map.of()));
        pool.hosts().forEach(host -> host.slowDownBoots(60 * SECOND));
        pool.showTo(Stream.concat(pool.checkers().stream(), Stream.of(this)).toList());
        kit.run(Duration.ofMillis(5_000 + random.nextInt(10_000)));
    }

    private void begin() {
        beginNanos = now();
        workedNanos = beginNanos + (long) (of.family().poolWideSeconds(of) * SECOND);
        nextCommandNanos = beginNanos + random.nextInt(COMMAND_SECONDS) * SECOND;
        kit.every(LOOK, this::look);
        kit.play(of.family().timeline(of, random).toArray(String[]::new));
    }

    /** The end of a fault may cost something too. By the watchdog's timeout, any host that it has doomed is reset. */
    private void recover() {
        long repaired = now();
        long doomed = repaired + 2 * of.timings().watchdogTimeoutNanos();
        long limit = doomed + (long) (of.recoverySeconds() * SECOND);
        while (now() < limit
                && (workedNanos <= doomed
                        || !pool.editions().isDone()
                        || downNanos.keySet().stream().anyMatch(this::isDown))) {
            kit.run(LOOK);
        }
    }

    private void look() {
        downNanos.replaceAll((vm, nanos) -> isDown(vm) ? nanos + LOOK.toNanos() : nanos);
        if (awaitsEffect && wantsProbe != isDown(PROBE) && isDone()) {
            awaitsEffect = false;
            workedNanos = Math.max(workedNanos, now());
        }
        refusedNanos = Math.max(refusedNanos, now() - workedNanos);
        if (now() >= nextCommandNanos + (answer.isDone() ? 0 : (ANSWER_SECONDS - COMMAND_SECONDS) * SECOND)) {
            nextCommandNanos = now() + COMMAND_SECONDS * SECOND;
            pool.hosts().stream()
                    .filter(host ->
                            host.isOnline() && kit.hosts().get(host.index()).isRunning())
                    .max(Comparator.comparing((SimHost host) -> !HostSet.contains(suspects, host.index()))
                            .thenComparing(SimHost::index))
                    .ifPresent(host -> command(kit.hosts().get(host.index())));
        }
    }

    private boolean isDone() {
        return answer.isDone() && answer.join().status() == CommandResult.Status.DONE;
    }

    private void command(TestHost host) {
        commanded = kit.hosts().indexOf(host);
        wantsProbe = isDown(PROBE);
        awaitsEffect = true;
        try {
            PoolOperations operations = host.member().operations();
            answer = (wantsProbe ? operations.start(PROBE, host.id()) : operations.stop(PROBE))
                    .written()
                    .exceptionally(failure -> CommandResult.refused(failure.toString()));
        } catch (LivesetException e) {
            answer = CompletableFuture.completedFuture(CommandResult.refused(e.getMessage()));
        }
        String verb = wantsProbe ? "start" : "stop";
        answer = answer.thenApply(result -> {
            pool.log().add(-1, () -> host + " answers " + verb + ": " + result.status() + " " + result.sentence());
            return result;
        });
    }

    private boolean isDown(UUID vm) {
        VmId id = VmId.of(vm);
        return pool.hosts().stream().allMatch(host -> host.hypervisor().instance(id) == null);
    }

    private long now() {
        return pool.queue().now();
    }

    @Override
    public void onHostDied(SimHost host, String cause) {
        if (host.index() == commanded) {
            answer.complete(CommandResult.refused("The host that had the command is gone."));
        }
        resets.add(new Reset(host.index(), cause, (now() - beginNanos) / SECOND));
    }

    @Override
    public void onVmStarted(VmInstance instance) {
        restarts += downNanos.containsKey(instance.vm().uuid()) ? 1 : 0;
    }
}
