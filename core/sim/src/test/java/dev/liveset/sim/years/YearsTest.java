package dev.liveset.sim.years;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Plays years. {@code -Dliveset.years=1-100} chooses the seeds, and a single seed prints its log. Years with an even seed
 * have automatic rebalancing, unless {@code -Dliveset.years.rebalance} turns it on or off for all. Two years with the timings of
 * {@code pool create} take turns with two that have those of an embedded member, unless {@code -Dliveset.years.timings} names a preset for all.
 *
 * <p>A year is one pool of 2 to 16 hosts that lives through 30 to 60 chores and faults, one in five of them during a
 * maintenance. The operator does only what the manual says. The judge reads every journal event, and one host's view
 * every three seconds. These findings fail a year, and {@code WRONG} marks them in its log:
 *
 * <ul>
 *   <li>A false problem or reason: its condition in {@link Conditions} or {@link Reasons} must have held in the last 32
 *       s, or 95 s with patient timings. A code that no episode can cause has a condition that never holds.
 *   <li>A false or missing event, or a view that does not show it: see {@link Events}.
 *   <li>A needless or missing page: see {@link Pages} and {@link Faults}.
 *   <li>A needless refusal, reboot or reset: see {@link Operator} and {@link Judge}.
 *   <li>With automatic rebalancing, a needed move that is left ten minutes after a repair, a VM that moves twice, a move
 *       of one that the operator has placed, or a lower tolerated number. During a move, the target is enough.
 * </ul>
 */
@Tag("slow")
class YearsTest {
    private record Case(long seed, Finding finding) {}

    @Test
    void shouldSayOnlyWhatHappenedAndPageOnlyWhenSomeoneMustAct() {
        String[] range = System.getProperty("liveset.years", "15-16").split("-", 2);
        Map<String, List<Case>> causes = new TreeMap<>();
        Set<Problem.Code> codes = EnumSet.noneOf(Problem.Code.class);
        Duration length = Duration.ZERO;
        int years = 0;
        int clean = 0;
        int episodes = 0;
        for (long seed = Long.parseLong(range[0]); seed <= Long.parseLong(range[range.length - 1]); seed++) {
            String rebalances = System.getProperty("liveset.years.rebalance", String.valueOf(seed % 2 == 0));
            String preset = System.getProperty("liveset.years.timings", seed % 4 < 2 ? "responsive" : "balanced");
            Year.Result year = new Year(seed, preset, Boolean.parseBoolean(rebalances)).play();
            if (range.length == 1) {
                year.log().forEach(System.out::println);
            }
            for (Finding finding : year.findings()) {
                causes.computeIfAbsent(finding.cause(), any -> new ArrayList<>())
                        .add(new Case(seed, finding));
            }
            System.out.printf(
                    Locale.ROOT,
                    "Year %d: %s, %d hosts, %d episodes in %d minutes, %d automatic moves, %d findings%n",
                    seed,
                    preset,
                    year.hosts(),
                    year.episodes(),
                    year.length().toMinutes(),
                    year.automaticMoves(),
                    year.findings().size());
            year.findings().forEach(finding -> System.out.println("    " + finding));
            years++;
            clean += year.findings().isEmpty() ? 1 : 0;
            episodes += year.episodes();
            length = length.plus(year.length());
            codes.addAll(year.codes());
        }
        System.out.printf(
                Locale.ROOT,
                "years=%d clean=%d episodes=%d hours=%d codes=%s%n",
                years,
                clean,
                episodes,
                length.toHours(),
                codes);
        assertTrue(causes.isEmpty(), () -> report(causes));
    }

    /** For each cause: the years that have it, and its first case in each kind of episode. */
    private static String report(Map<String, List<Case>> causes) {
        StringBuilder report = new StringBuilder("To see a year's log, give its seed as -Dliveset.years=SEED.");
        causes.forEach((cause, cases) -> {
            long years = cases.stream().map(Case::seed).distinct().count();
            report.append("\n").append(cause).append(", years: ").append(years);
            cases.stream()
                    .collect(Collectors.toMap(
                            one -> one.finding.episode(), one -> one, (first, later) -> first, TreeMap::new))
                    .forEach((episode, one) ->
                            report.append("\n    seed " + one.seed + ", " + episode + ": " + one.finding.evidence()));
        });
        return report.toString();
    }
}
