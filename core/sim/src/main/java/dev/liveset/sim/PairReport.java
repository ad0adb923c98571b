package dev.liveset.sim;

import dev.liveset.sim.pairs.Harm;
import dev.liveset.sim.pairs.Limit;
import dev.liveset.sim.pairs.Outcome;
import dev.liveset.sim.pairs.Pair;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** What a {@link PairMatrix} has found. Immutable. */
@NullMarked
public final class PairReport {
    private final List<String> failures = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();

    PairReport(List<Outcome> outcomes, List<Limit> limits, List<String> log) {
        Map<Limit, Set<Pair>> excused = new LinkedHashMap<>();
        limits.forEach(limit -> excused.put(limit, new HashSet<>()));
        outcomes.forEach(outcome -> judge(outcome, excused));
        int failed = failures.size();
        Collections.sort(failures);
        lines.addAll(log);
        excused.forEach((limit, pairs) -> {
            if (!pairs.isEmpty()) {
                lines.add(String.format(Locale.ROOT, "%6d met a known limit: %s", pairs.size(), limit.situation()));
            }
        });
        failures.forEach(failure -> lines.add("FAILED " + failure));
        List<Outcome> harmless =
                outcomes.stream().filter(outcome -> outcome.harms().isEmpty()).toList();
        lines.add(String.format(
                Locale.ROOT,
                "pairs=%d failed=%d limited=%d notCarriedOut=%d longestVmDownSeconds=%.0f",
                outcomes.size(),
                failed,
                outcomes.size() - harmless.size() - failed,
                outcomes.stream().filter(outcome -> !outcome.carriedOut()).count(),
                harmless.stream().mapToLong(Outcome::longestDownNanos).max().orElse(0) / 1e9));
    }

    private void judge(Outcome outcome, Map<Limit, Set<Pair>> excused) {
        List<String> harms = new ArrayList<>();
        outcome.harms()
                .forEach((harm, sentence) -> excused.keySet().stream()
                        .filter(limit -> limit.excuses(outcome, harm))
                        .findFirst()
                        .ifPresentOrElse(
                                limit -> excused.get(limit).add(outcome.pair()),
                                () -> harms.add(harm.word() + ": " + sentence + count(outcome, harm))));
        if (!harms.isEmpty()) {
            failures.add(outcome.pair() + " " + String.join("; ", harms));
        }
    }

    private static String count(Outcome outcome, Harm harm) {
        int resets = outcome.resets().size();
        return harm == Harm.RESET && resets > 1 ? ", the first of " + resets + " resets" : "";
    }

    /** Returns a line for each pair that failed. It begins with the name that {@link PairMatrix#play} takes. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /** Returns the report for a person: how often each known limit applied, the failures, and a summary. */
    public List<String> lines() {
        return List.copyOf(lines);
    }

    /** Throws an {@link AssertionError} with the report if anything failed. */
    public void check() {
        if (!failures.isEmpty()) {
            throw new AssertionError(this + "\nPairMatrix.play(name) repeats one pair, and reports its log.");
        }
    }

    @Override
    public String toString() {
        return String.join("\n", lines);
    }
}
