package dev.liveset.sim.pairs;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** One run of the matrix. Its name, such as {@code 3/xenserver/pool/reboot:h2/storage-stall/+24}, determines it. */
public final class Pair {
    private static final Pattern NAME = Pattern.compile(
            "([2-9]|[1-5][0-9]|6[0-4])/(xenserver|majority)/(pool|outside)/([^/]+)/([^/]+)/([+-]?[0-9]{1,4}(?:\\.[0-9]{1,3})?)");

    /**
     * The kind of pool.
     *
     * @param managesVms whether Liveset manages the VMs, rather than a scheduler outside the pool
     */
    public record Shape(int hosts, PoolConfig.Policy policy, boolean managesVms) {
        boolean has(Half half) {
            return managesVms || !half.what().needsPoolVms();
        }

        @Override
        public String toString() {
            return hosts + "/" + policy.name().toLowerCase(Locale.ROOT) + "/" + (managesVms ? "pool" : "outside");
        }
    }

    private final Shape shape;
    private final Half first;
    private final Half second;
    private final long offsetMillis;

    /** @param offsetSeconds how much later than the first half the second begins; it may be negative */
    Pair(Shape shape, Half first, Half second, double offsetSeconds) {
        this.shape = shape;
        this.first = first;
        this.second = second;
        offsetMillis = Math.round(offsetSeconds * 1000);
    }

    /** Throws a {@link LivesetException} that says what is wrong with the name. */
    public static Pair parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            throw invalid("'" + name + "' is not the name of a pair. Write HOSTS/POLICY/SCHEDULER/FIRST/SECOND/SECONDS,"
                    + " such as 3/xenserver/pool/reboot:h2/storage-stall/+24. HOSTS is 2 to 64, POLICY is xenserver or"
                    + " majority, and SCHEDULER is pool or outside.");
        }
        Shape shape = new Shape(
                Integer.parseInt(parts.group(1)),
                PoolConfig.Policy.valueOf(parts.group(2).toUpperCase(Locale.ROOT)),
                parts.group(3).equals("pool"));
        return new Pair(
                shape,
                half(parts.group(4), shape, State.values()),
                half(parts.group(5), shape, Fault.values()),
                Double.parseDouble(parts.group(6)));
    }

    private static Half half(String word, Shape shape, Happening[] besideOperations) {
        List<Half> known = Half.all(shape.hosts(), Operation.values(), besideOperations).stream()
                .filter(shape::has)
                .toList();
        return known.stream()
                .filter(half -> half.toString().equals(word))
                .findFirst()
                .orElseThrow(() -> invalid("In place of '" + word + "', write one of these, with any host up to h"
                        + shape.hosts() + ": "
                        + known.stream()
                                .filter(half -> half.host() <= 0)
                                .map(Half::toString)
                                .collect(Collectors.joining(", "))
                        + "."));
    }

    public Shape shape() {
        return shape;
    }

    Half first() {
        return first;
    }

    Half second() {
        return second;
    }

    long offsetNanos() {
        return offsetMillis * 1_000_000;
    }

    boolean has(Happening what) {
        return first.what().equals(what) || second.what().equals(what);
    }

    /** Whether the fault reaches the pool only through the simulator's own hypervisor. */
    public boolean hitsGuests() {
        return second.what() instanceof Fault fault && fault.cost() == Fault.Cost.VM;
    }

    @Override
    public String toString() {
        return shape + "/" + first + "/" + second + "/" + (offsetMillis < 0 ? "" : "+")
                + BigDecimal.valueOf(offsetMillis, 3).stripTrailingZeros().toPlainString();
    }
}
