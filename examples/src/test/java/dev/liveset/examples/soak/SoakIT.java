package dev.liveset.examples.soak;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.LocalHost;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rounds of random operator commands and kills against three real daemons. In each round something happens to a host or
 * to the pool, while commands for VMs arrive on random hosts. Then the pool must come to rest by itself: no healthy host
 * reset, no acknowledged command lost, no VM run twice, and no protected VM left down.
 *
 * <p>{@code -Dliveset.soak.rounds=200} makes a long run, and {@code -Dliveset.soak.seed=N} another one. The seed fixes
 * the choices, not the timing. A run that fails keeps its directory, with logs and recordings.
 */
@Tag("slow")
@Timeout(value = 4, unit = TimeUnit.HOURS)
class SoakIT {
    private static final int ROUNDS = Integer.getInteger("liveset.soak.rounds", 5);
    /** The default begins with a cold start, a power cut and maintenance. */
    private static final long SEED = Long.getLong("liveset.soak.seed", 26175);

    private static final int MOST_VMS = 6;
    private static final int COMMANDS_PER_ROUND = 5;

    /** What happens in a round, and how often. */
    private enum Step {
        NOTHING(14),
        SWITCH_HA(4),
        MAINTENANCE(3),
        BRING_BACK(8),
        REBOOT(3),
        RESTART_DAEMON(3),
        POWER_CUT(2),
        RESET(2),
        CRASH_DAEMON(1),
        POOL_OFF_AND_ON(2),
        POOL_OFF_AND_COLD_START(1),
        POLICY_THERE_AND_BACK(0),
        TIMINGS(0);

        final int weight;

        Step(int weight) {
            this.weight = weight;
        }
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Random random = new Random(SEED);
    /** Steps are drawn without replacement, so that a short run has many kinds. */
    private final List<Step> deck = new ArrayList<>();

    /** For the last tenth of the rounds: they take long, and no command leads back to the test's short timings. */
    private final Deque<Step> lateSteps = new ArrayDeque<>(List.of(Step.POLICY_THERE_AND_BACK, Step.TIMINGS));

    private SoakJudge pool;
    private int acknowledged;

    @Test
    void shouldKeepHostsCommandsAndVmsThroughRandomOperationsAndKills() throws Exception {
        try (SoakJudge started = new SoakJudge(directory)) {
            pool = started;
            int round = 0;
            try {
                begin();
                for (round = 1; round <= ROUNDS; round++) {
                    play(round);
                }
            } catch (Exception | AssertionError e) {
                throw new AssertionError("Seed " + SEED + ", round " + round + ": " + e + "\n" + pool.logs(), e);
            }
        }
        assertTrue(acknowledged >= ROUNDS, "only " + acknowledged + " commands for VMs were acknowledged");
    }

    private void begin() throws Exception {
        for (LocalHost host : pool.hosts) {
            host.startDaemon();
        }
        pool.awaitRest();
        switchHa();
        for (int vm = 0; vm < MOST_VMS / 2; vm++) {
            String name = "vm" + vm;
            pool.insist(any(pool.hosts), "vm add " + name + " 64 MiB");
            pool.insist(any(pool.hosts), "vm start " + name);
            expectNew(name, true).put("to_run", Set.of("true"));
        }
        pool.awaitRest();
    }

    private void play(int round) throws Exception {
        long begun = System.nanoTime();
        boolean isLate = ROUNDS - round < ROUNDS / 10 && !lateSteps.isEmpty();
        Step step = !isLate ? draw() : isPossible(lateSteps.peek()) ? lateSteps.poll() : Step.BRING_BACK;
        List<LocalHost> members = pool.members();
        LocalHost target = any(members);
        for (LocalHost host : pool.hosts) {
            host.note("round " + round + ": " + step + " " + target);
        }
        Random forVms = new Random(random.nextLong());
        Future<?> commands = pool.threads().submit(() -> {
            commandVms(forVms, members, step == Step.NOTHING);
            return null;
        });
        if (step == Step.POOL_OFF_AND_ON || step == Step.POOL_OFF_AND_COLD_START) {
            commands.get(); // What is to run again must be known.
            pool.awaitRest();
        }
        take(step, target);
        commands.get();
        pool.awaitRest();
        System.out.printf(
                Locale.ROOT,
                "Round %d of %d: %s %s, %.1f s; %d commands for VMs acknowledged so far%n",
                round,
                ROUNDS,
                step,
                target,
                (System.nanoTime() - begun) / 1e9,
                acknowledged);
    }

    private Step draw() {
        while (true) {
            if (deck.isEmpty()) {
                for (Step step : Step.values()) {
                    deck.addAll(Collections.nCopies(step.weight, step));
                }
                Collections.shuffle(deck, random);
            }
            Step step = deck.remove(deck.size() - 1);
            if (isPossible(step)) {
                return step;
            }
            boolean needsHa = step == Step.POWER_CUT || step == Step.RESET || step == Step.CRASH_DAEMON;
            if (needsHa && !pool.haOn) {
                deck.add(step);
                return Step.SWITCH_HA;
            }
        }
    }

    /** One host at most stays out from round to round. Without HA nothing is promised of a host that is killed. */
    private boolean isPossible(Step step) {
        boolean areAllIn = pool.members().size() == pool.hosts.size();
        return switch (step) {
            case NOTHING, SWITCH_HA, REBOOT, RESTART_DAEMON, POOL_OFF_AND_ON -> true;
            case MAINTENANCE, POOL_OFF_AND_COLD_START, POLICY_THERE_AND_BACK, TIMINGS -> areAllIn;
            case BRING_BACK -> !areAllIn;
            case POWER_CUT -> areAllIn && pool.haOn;
            case RESET, CRASH_DAEMON -> pool.haOn;
        };
    }

    private void take(Step step, LocalHost target) throws Exception {
        switch (step) {
            case NOTHING -> {}
            case SWITCH_HA -> switchHa();
            case MAINTENANCE -> {
                pool.insist(any(pool.members()), "host off evacuate host=" + target);
                pool.inMaintenance = target;
            }
            case BRING_BACK -> bringBack();
            case REBOOT -> {
                shutDown(target);
                target.startDaemon();
            }
            case RESTART_DAEMON -> {
                String pid = Long.toString(target.startDaemon());
                pool.await(() -> target.ask("host process").text().equals(pid) ? null : "the former daemon still runs");
            }
            case POWER_CUT -> target.powerOff();
            case RESET -> {
                target.powerOff();
                target.startDaemon();
            }
            case CRASH_DAEMON -> {
                target.crashDaemon();
                pool.await(() -> target.processes().isEmpty() ? null : "the keeper has not reset " + target);
                target.startDaemon();
            }
            case POOL_OFF_AND_ON, POOL_OFF_AND_COLD_START -> switchPoolOffAndOn(step, target);
            case POLICY_THERE_AND_BACK -> {
                pool.insist(target, "ha policy majority");
                pool.insist(any(pool.members()), "ha policy xenserver");
            }
            case TIMINGS -> pool.insist(target, "ha timings balanced");
        }
    }

    private void switchHa() throws Exception {
        pool.insist(any(pool.members()), pool.haOn ? "ha off" : "ha on");
        pool.haOn = !pool.haOn;
    }

    private void bringBack() throws Exception {
        if (pool.inMaintenance != null) {
            pool.insist(any(pool.hosts), "host on host=" + pool.inMaintenance);
            pool.inMaintenance = null;
        }
        for (LocalHost host : pool.hosts) {
            if (host.daemon() == null) {
                host.startDaemon();
            }
        }
    }

    /** As the systemd unit does when the machine shuts down. */
    private void shutDown(LocalHost host) throws Exception {
        pool.insist(host, "host off reboot");
        host.powerOff();
    }

    private void switchPoolOffAndOn(Step step, LocalHost target) throws Exception {
        pool.insist(target, "pool off");
        pool.poolOff = true;
        pool.awaitRest();
        if (step == Step.POOL_OFF_AND_ON) {
            pool.insist(any(pool.members()), "pool on");
        } else {
            List<LocalHost> order = new ArrayList<>(pool.hosts);
            Collections.shuffle(order, random);
            for (LocalHost host : order) {
                shutDown(host);
            }
            bringBack();
        }
        pool.poolOff = false;
    }

    /** Gives each command once, whatever the answer. A move is checked only if no host makes the VM move again. */
    private void commandVms(Random chance, List<LocalHost> members, boolean isQuiet) throws Exception {
        for (int count = 0; count < COMMANDS_PER_ROUND; count++) {
            LocalHost host = members.get(chance.nextInt(members.size()));
            String vm = "vm" + chance.nextInt(MOST_VMS);
            // Commands that change nothing are avoided, because the daemon takes two seconds to answer one.
            List<LocalHost> others = members.stream()
                    .filter(member -> !member.name.equals(pool.places.get(vm)))
                    .toList();
            LocalHost other = others.get(chance.nextInt(others.size()));
            int kind = chance.nextInt(10);
            String number = Integer.toString(chance.nextInt(4));
            Map<String, Set<String>> fields = pool.vms.get(vm);
            if (fields == null) {
                expectNew(vm, give(host, "vm add " + vm + " 64 MiB"));
            } else if (kind < 7 && fields.get("to_run").contains("false")) {
                expect(fields, "to_run", "true", give(host, "vm start " + vm + (kind < 3 ? " " + other : "")));
            } else if (kind < 2) {
                fields.remove("host");
                expect(fields, "to_run", "false", give(host, "vm stop " + vm));
            } else if (kind < 6) {
                fields.remove("host");
                if (give(host, "vm move " + vm + " " + other) && isQuiet) {
                    fields.put("host", Set.of(other.name));
                }
            } else if (kind < 9) {
                expect(fields, "order", number, give(host, "vm set " + vm + " order=" + number));
            } else {
                String mib = "6" + number;
                expect(fields, "memory_mib", mib, give(host, "vm set " + vm + " memory=" + mib + "MiB"));
            }
        }
    }

    private boolean give(LocalHost host, String words) throws Exception {
        boolean isDone = pool.give(host, words).code() == 0;
        acknowledged += isDone ? 1 : 0;
        return isDone;
    }

    private Map<String, Set<String>> expectNew(String vm, boolean isAcknowledged) {
        Map<String, Set<String>> fields = new HashMap<>(Map.of(
                "name", isAcknowledged ? Set.of(vm) : Set.of(vm, "null"),
                "to_run", Set.of("false"),
                "order", Set.of("0"),
                "memory_mib", Set.of("64")));
        pool.vms.put(vm, fields);
        return fields;
    }

    private static void expect(Map<String, Set<String>> fields, String field, String value, boolean isAcknowledged) {
        Set<String> possible = new HashSet<>(isAcknowledged ? Set.of() : fields.get(field));
        possible.add(value);
        fields.put(field, possible);
        if (isAcknowledged) {
            fields.computeIfPresent("name", (any, names) -> without(names, "null"));
        }
    }

    private static Set<String> without(Set<String> values, String value) {
        Set<String> rest = new HashSet<>(values);
        rest.remove(value);
        return rest;
    }

    private LocalHost any(List<LocalHost> hosts) {
        return hosts.get(random.nextInt(hosts.size()));
    }
}
