package dev.liveset.sim.pairs;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * How one pair ended.
 *
 * @param harms the first instance of each kind of harm
 * @param circumstances what held at each of those instances
 * @param resets the index of the host, for each reset of a host without a fault
 * @param carriedOut whether the pool carried out the operations, rather than refusing or abandoning one
 * @param longestDownNanos the longest time for which a VM was down although a host could have started it
 */
public record Outcome(
        Pair pair,
        Map<Harm, String> harms,
        Map<Harm, Set<Circumstance>> circumstances,
        List<Integer> resets,
        boolean carriedOut,
        long longestDownNanos) {}
