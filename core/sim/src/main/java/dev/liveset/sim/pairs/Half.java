package dev.liveset.sim.pairs;

import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One half of a pair, such as {@code reboot:h2}.
 *
 * @param host the host's index, or -1 if it happens to the whole pool
 */
record Half(Happening what, int host) {
    static final int POOL = -1;

    /** Returns every choice among these kinds in a pool of this size. */
    static List<Half> all(int hosts, Happening[]... kinds) {
        return Arrays.stream(kinds)
                .flatMap(Arrays::stream)
                .flatMap(what -> (what.target() == Happening.Target.POOL
                                ? IntStream.of(POOL)
                                : IntStream.range(0, hosts))
                        .mapToObj(host -> new Half(what, host)))
                .toList();
    }

    /** Returns null for the whole pool. */
    SimHost on(SimPool pool) {
        return host == POOL ? null : pool.host(host);
    }

    @Override
    public String toString() {
        return what.word() + (host == POOL ? "" : ":h" + (host + 1));
    }
}
