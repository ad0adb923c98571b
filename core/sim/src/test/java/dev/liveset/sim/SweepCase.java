package dev.liveset.sim;

import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.sim.pairs.Pace;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One run of the sweep. Its name, such as {@code 3/xenserver/balanced/card-loss:h1/90/1}, determines it.
 *
 * @param host the host with the fault, or -1 if the fault hits the whole pool; h1 is the master
 */
record SweepCase(
        int hosts, PoolConfig.Policy policy, String preset, SweepFamily family, int host, double degree, long seed) {
    private static final Pattern NAME = Pattern.compile(
            "([2-9]|[1-5][0-9]|6[0-4])/(xenserver|majority)/([a-z]+)/([a-z-]+)(?::h([1-9][0-9]?))?/(total|[0-9.]+)/([0-9]+)");

    private static final List<String> PRESETS =
            List.of(System.getProperty("liveset.sweep.timings", "responsive,balanced,patient")
                    .split(",", -1));

    /** Returns every case for a seed. Any seed but 1 draws each degree from between it and the one before. */
    static List<SweepCase> all(long seed) {
        Random random = new Random(seed);
        List<SweepCase> cases = new ArrayList<>();
        for (int hosts : List.of(2, 3, 5)) {
            for (PoolConfig.Policy policy : PoolConfig.Policy.values()) {
                for (String preset : PRESETS) {
                    for (SweepFamily family : SweepFamily.values()) {
                        for (int host : family.hitsOneHost() ? List.of(0, hosts - 1) : List.of(-1)) {
                            new SweepCase(hosts, policy, preset, family, host, 0, seed).addDegrees(cases, random);
                        }
                    }
                }
            }
        }
        return cases;
    }

    private void addDegrees(List<SweepCase> cases, Random random) {
        List<Double> degrees = family.degrees(timings());
        double before = degrees.get(0);
        for (double usual : degrees) {
            double drawn = seed == 1 ? usual : usual - random.nextDouble() * (usual - before);
            cases.add(withDegree(drawn < 10 ? Math.round(drawn * 10) / 10.0 : Math.rint(drawn)));
            before = usual;
        }
        if (family.hasTotal()) {
            cases.add(withDegree(SweepFamily.TOTAL));
        }
    }

    static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    static SweepCase parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            throw new IllegalArgumentException("write HOSTS/POLICY/TIMINGS/FAULT/DEGREE/SEED in place of " + name);
        }
        return new SweepCase(
                Integer.parseInt(parts.group(1)),
                PoolConfig.Policy.valueOf(parts.group(2).toUpperCase(Locale.ROOT)),
                parts.group(3),
                SweepFamily.valueOf(parts.group(4).toUpperCase(Locale.ROOT).replace('-', '_')),
                parts.group(5) == null ? -1 : Integer.parseInt(parts.group(5)) - 1,
                parts.group(6).equals("total") ? SweepFamily.TOTAL : Double.parseDouble(parts.group(6)),
                Long.parseLong(parts.group(7)));
    }

    SweepCase withDegree(double other) {
        return new SweepCase(hosts, policy, preset, family, host, other, seed);
    }

    Timings timings() {
        return TimingPresets.named(preset);
    }

    double recoverySeconds() {
        return Pace.recoveryNanos(timings()) / 1e9;
    }

    String degreeWord() {
        return degree == SweepFamily.TOTAL
                ? "total"
                : BigDecimal.valueOf(degree).stripTrailingZeros().toPlainString();
    }

    @Override
    public String toString() {
        return hosts + "/" + policy.name().toLowerCase(Locale.ROOT) + "/" + preset + "/" + family.word()
                + (host < 0 ? "" : ":h" + (host + 1)) + "/" + degreeWord() + "/" + seed;
    }
}
