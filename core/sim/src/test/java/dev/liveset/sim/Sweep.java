package dev.liveset.sim;

import dev.liveset.HostSet;
import dev.liveset.sim.SweepRun.Cost;
import dev.liveset.sim.faults.RecoveryTimes;
import dev.liveset.sim.pairs.NamePattern;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Checks that no degree of a fault costs more than the total failure of that part, on 2, 3 and 5 hosts and under both
 * policies. The faults are slow storage, outages that reach the hosts one by one, stale mounts, packet loss, and
 * failures during a move of the statefile, which must still end.
 *
 * <p>Each host runs a VM, and a healthy host starts or stops another one every 20 s. While the fault lasts:
 *
 * <ul>
 *   <li>Only the sick host may be reset. For a link, or the network of two hosts, either end may be, but not both.
 *   <li>No more VMs restart than after the total failure, which the sweep plays too.
 *   <li>A VM is down for at most one watchdog timeout longer than after the total failure. Commands get 40 s more than
 *       that. They need not work while all hosts have the fault.
 * </ul>
 *
 * <p>Seed 1 has round degrees, and other seeds draw degrees between them. A case has a name such as
 * {@code 3/xenserver/balanced/card-loss:h1/90/1}, which a pattern with {@code *} can select. The case
 * {@code 5/xenserver/balanced/pool-random-latency/3.9/11} shows a known exception of FAULTS.md.
 */
final class Sweep {
    private static final long SECOND = 1_000_000_000L;

    private record Failure(SweepCase of, String sentence) {}

    /**
     * A known exception of FAULTS.md.
     *
     * @param words what that page says about it
     * @param cause how the harm's description begins
     * @param example a case that needs this row
     */
    record Excuse(String words, NamePattern cases, double leastDegree, String cause, String example) {
        boolean covers(SweepCase of, String harm) {
            return cases.matches(of.toString())
                    && of.degree() >= leastDegree
                    && of.degree() != SweepFamily.TOTAL
                    && harm.startsWith(cause);
        }
    }

    static final List<Excuse> EXCUSES = List.of(new Excuse(
            "with `patient` timings if an I/O takes 20 s or more",
            new NamePattern("*/patient/{latency,random-latency}:h1/*"),
            20,
            "commands ",
            "2/xenserver/patient/random-latency:h1/30/1"));

    private final Map<SweepCase, Cost> totals = new HashMap<>();
    private final Map<String, List<Failure>> causes = new TreeMap<>();
    private int played;
    private int failed;
    private int excused;

    /**
     * Plays a sample of the cases that match the pattern, or the one case that it names. That one's log is printed.
     *
     * @param seeds one seed, or a range such as 2-5
     */
    static Sweep run(String pattern, String seeds, int sample) {
        Sweep sweep = new Sweep();
        if (SweepCase.isName(pattern)) {
            System.out.println(sweep.play(SweepCase.parse(pattern), log -> log.forEach(System.out::println)));
        } else {
            select(pattern, seeds, sample).forEach(of -> sweep.play(of, log -> {}));
        }
        return sweep;
    }

    private static List<SweepCase> select(String pattern, String seeds, int sample) {
        String[] range = seeds.split("-", 2);
        long first = Long.parseLong(range[0]);
        NamePattern wanted = new NamePattern(pattern);
        List<SweepCase> cases = LongStream.rangeClosed(first, Long.parseLong(range[range.length - 1]))
                .boxed()
                .flatMap(seed -> SweepCase.all(seed).stream())
                .filter(of -> wanted.matches(of.toString()))
                .collect(Collectors.toCollection(ArrayList::new));
        if (cases.isEmpty()) {
            throw new IllegalArgumentException(
                    "no case matches; a name is like 3/xenserver/balanced/card-loss:h1/90/1");
        }
        Collections.shuffle(cases, new Random(first));
        return cases.subList(0, Math.min(sample, cases.size()));
    }

    private Cost play(SweepCase of, Consumer<List<String>> log) {
        boolean isTotal = of.degree() == SweepFamily.TOTAL;
        Cost cost = isTotal ? totals.computeIfAbsent(of, any -> SweepRun.play(of, log)) : SweepRun.play(of, log);
        String harm = harm(of, cost);
        if (harm.isEmpty() && !isTotal && of.family().hasTotal() && isWorthComparing(of, cost)) {
            SweepCase total = of.withDegree(SweepFamily.TOTAL);
            harm = excess(of, cost, totals.computeIfAbsent(total, any -> SweepRun.play(total, none -> {})));
        }
        played++;
        if (isExcused(of, harm)) {
            excused++;
        } else if (!harm.isEmpty()) {
            failed++;
            String[] parts = harm.split(": ", 2);
            causes.computeIfAbsent(of.family().word() + ", " + parts[0], any -> new ArrayList<>())
                    .add(new Failure(of, parts[1] + "; resets " + cost.resets()));
        }
        return cost;
    }

    static boolean isExcused(SweepCase of, String harm) {
        return EXCUSES.stream().anyMatch(excuse -> excuse.covers(of, harm));
    }

    /** Returns what even a total failure must not cost, or an empty string. */
    static String harm(SweepCase of, Cost cost) {
        long suspects = of.family().suspects(of.hosts(), of.host());
        long reset = cost.resets().stream()
                .mapToLong(each -> HostSet.of(each.host()))
                .reduce(HostSet.EMPTY, (some, more) -> some | more);
        if (!cost.violation().isEmpty()) {
            return "UNSAFE: " + cost.violation();
        } else if (of.family().mayResetAll(of)) {
            boolean isBack = cost.downSeconds() <= of.family().seconds(of) + of.recoverySeconds()
                    && cost.refusedSeconds() <= of.recoverySeconds();
            return isBack ? "" : "the pool did not come back: a VM was down for " + cost.downSeconds() + " s";
        } else if (!HostSet.isSubset(reset, suspects) || HostSet.size(reset) > 1) {
            return "a healthy host was reset: " + cost.restarts() + " VM restarts";
        } else if (!HostSet.isSubset(cost.outside(), suspects) || HostSet.size(cost.outside()) > 1) {
            return "a healthy host left the pool: " + HostSet.format(cost.outside(), of.hosts());
        } else if (cost.restarts() > HostSet.size(reset)) {
            return "VMs were restarted too often: " + cost.restarts() + " times";
        } else if (cost.downSeconds() > of.recoverySeconds()) {
            return "a VM stayed down: " + cost.downSeconds() + " s";
        } else if (cost.refusedSeconds() > of.recoverySeconds()) {
            return "commands did not work: " + cost.refusedSeconds() + " s";
        }
        return cost.isMoving() ? "the move did not end: not every host uses the new disk alone" : "";
    }

    private static boolean isWorthComparing(SweepCase of, Cost cost) {
        return cost.restarts() > 0 || cost.downSeconds() > 0 || cost.refusedSeconds() > commandSlackSeconds(of);
    }

    /** Returns what the degree costs beyond the total failure, or an empty string. */
    static String excess(SweepCase of, Cost cost, Cost total) {
        if (cost.restarts() > total.restarts()) {
            return "more VM restarts than after a total failure: " + cost.restarts() + " for " + total.restarts();
        } else if (cost.downSeconds() > total.downSeconds() + slackSeconds(of)) {
            return "a VM was down for longer than after a total failure: " + cost.downSeconds() + " s for "
                    + total.downSeconds();
        } else if (of.family().hitsOneHost()
                && cost.refusedSeconds() > total.refusedSeconds() + commandSlackSeconds(of)) {
            return "commands failed for longer than after a total failure: " + cost.refusedSeconds() + " s for "
                    + total.refusedSeconds();
        }
        return "";
    }

    /** A host is reset by its own decision or by its watchdog, and chance decides which comes first. */
    private static long slackSeconds(SweepCase of) {
        return RecoveryTimes.watchdogNanos(of.timings()) / SECOND;
    }

    /** A command may also just miss the moment at which the pool works again, or wait for a lost answer. */
    private static long commandSlackSeconds(SweepCase of) {
        return slackSeconds(of) + 2 * SweepRun.COMMAND_SECONDS;
    }

    int excused() {
        return excused;
    }

    boolean hasPassed() {
        return failed == 0;
    }

    /** Returns the failures by cause: all their names in short, and one to replay. */
    @Override
    public String toString() {
        StringBuilder report = new StringBuilder();
        causes.forEach((cause, failures) -> {
            report.append(failures.size() + " x " + cause + "\n");
            failures.stream()
                    .map(Failure::of)
                    .sorted((one, other) -> Double.compare(one.degree(), other.degree()))
                    .collect(Collectors.groupingBy(
                            of -> of.toString().replaceFirst("/[^/]+/[0-9]+$", ""),
                            TreeMap::new,
                            Collectors.mapping(of -> of.degreeWord() + "/" + of.seed(), Collectors.joining(" "))))
                    .forEach((kind, degrees) -> report.append("    " + kind + "/ " + degrees + "\n"));
            report.append("  Replay: -Dliveset.sweep=" + failures.get(0).of() + "  # "
                    + failures.get(0).sentence() + "\n");
        });
        return report + "cases=" + played + " failed=" + failed + " excused=" + excused;
    }
}
