package dev.liveset.internal;

import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.Timings;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A numbered version of the pool's configuration. A running pool changes its configuration by moving from one edition
 * to the next; see <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>.
 *
 * @param number 0 for the configuration that the pool was formatted with; each later edition has a higher number
 * @param after the number of the edition that this one was derived from
 * @param former a hash of the configuration that preceded this version, or 0 if there is none
 * @param others during a change of timings, the timings that hosts on the previous or next edition may be using;
 *     otherwise null
 * @param diskOnly whether a host needs the statefile even if a majority hears it. The pool still survives losing the
 *     statefile as a whole. The value is true during a change of policy, for example.
 * @param statefile the disk that hosts read and write
 * @param mirror a second disk that hosts also write while the statefile is being moved; otherwise null
 */
@NullMarked
public record Edition(
        long number,
        long after,
        long former,
        @Nullable Timings others,
        boolean diskOnly,
        StatefilePlace statefile,
        @Nullable StatefilePlace mirror) {
    /** Version 0 of a pool's configuration: the one that the statefile was formatted with. */
    public static final Edition FIRST = new Edition(0, 0, 0, null);

    public Edition {
        if (number < 0 || after < 0 || number > 0 && after >= number) {
            throw new IllegalArgumentException("edition " + number + " after " + after);
        }
    }

    /**
     * Creates a configuration version whose statefile is on the disk that the hosts were originally configured with.
     */
    public Edition(long number, long after, long former, @Nullable Timings others) {
        this(number, after, former, others, false, StatefilePlace.GIVEN, null);
    }

    /**
     * Returns whether this configuration version is an intermediate step of a change, so that another version must
     * follow.
     */
    public boolean isUnderWay() {
        return others != null || diskOnly || mirror != null;
    }

    /** Returns a copy that has the given version number and records {@code before} as the configuration it replaces. */
    public Edition following(PoolConfig before, long withNumber) {
        return new Edition(
                withNumber, before.edition().number, ConfigDigest.whole(before), others, diskOnly, statefile, mirror);
    }

    Edition withOthers(@Nullable Timings timings) {
        return new Edition(number, after, former, timings, diskOnly, statefile, mirror);
    }

    Edition withDiskOnly(boolean only) {
        return new Edition(number, after, former, others, only, statefile, mirror);
    }

    public Edition withDisks(StatefilePlace read, StatefilePlace second) {
        return new Edition(number, after, former, others, diskOnly, read, second);
    }
}
