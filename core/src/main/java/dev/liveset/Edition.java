package dev.liveset;

/**
 * Which configuration of its pool a {@link PoolConfig} is. A pool takes on one after the other while it runs (EDITIONS.md).
 *
 * @param number 0 for the configuration with which the pool was formatted; each later one has a higher number
 * @param after the number of the configuration from which this one was made
 * @param former {@link ConfigDigest#whole digest} of that configuration, 0 for none
 * @param others timings by which hosts with a neighbouring configuration may still live; null when they are the same
 * @param diskOnly whether only own writes feed a watchdog, and not the word of other hosts, as between two policies
 * @param statefile the disk that hosts read and write
 * @param mirror a second disk that they write while the statefile moves; else null
 */
public record Edition(
        long number,
        long after,
        long former,
        Timings others,
        boolean diskOnly,
        StatefilePlace statefile,
        StatefilePlace mirror) {
    /** That of every configuration that was not taken on while the pool ran. */
    public static final Edition FIRST = new Edition(0, 0, 0, null);

    public Edition {
        if (number < 0 || after < 0 || number > 0 && after >= number) {
            throw new IllegalArgumentException("edition " + number + " after " + after);
        }
    }

    /** An edition on the disk that the hosts were given. */
    public Edition(long number, long after, long former, Timings others) {
        this(number, after, former, others, false, StatefilePlace.GIVEN, null);
    }

    /** Whether this is a step of a change, and another one is to follow. */
    public boolean isUnderWay() {
        return others != null || diskOnly || mirror != null;
    }

    /** The same under a number, as the edition that follows a configuration. */
    public Edition following(PoolConfig before, long withNumber) {
        return new Edition(
                withNumber, before.edition().number, ConfigDigest.whole(before), others, diskOnly, statefile, mirror);
    }

    Edition withOthers(Timings timings) {
        return new Edition(number, after, former, timings, diskOnly, statefile, mirror);
    }

    Edition withDiskOnly(boolean only) {
        return new Edition(number, after, former, others, only, statefile, mirror);
    }

    Edition withDisks(StatefilePlace read, StatefilePlace second) {
        return new Edition(number, after, former, others, diskOnly, read, second);
    }
}
