package dev.liveset.sim.parts;

/** The simulator's pseudo-random generator (SplitMix64). It is the same on every JDK, so a seed always replays. */
public final class SimRandom {
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private long state;

    public SimRandom(long seed) {
        state = seed;
    }

    /** Returns a seed for the n-th of many independent runs. */
    public static long mix(long seed, long n) {
        return scramble(seed + GOLDEN * (n + 1));
    }

    public long next() {
        state += GOLDEN;
        return scramble(state);
    }

    /** Returns a uniform value from 0 to {@code bound - 1}. */
    public int below(int bound) {
        return (int) Long.remainderUnsigned(next(), bound);
    }

    /** Returns a uniform value from {@code low} to {@code high}, inclusive. */
    public long between(long low, long high) {
        return high <= low ? low : low + Long.remainderUnsigned(next(), high - low + 1);
    }

    public boolean chance(double probability) {
        return fraction() < probability;
    }

    public long exponential(long mean) {
        return (long) (-mean * StrictMath.log(1 - fraction()));
    }

    private double fraction() {
        return (next() >>> 11) * 0x1.0p-53;
    }

    /** Returns an independent generator, so that one component's draws do not affect another's. */
    public SimRandom split() {
        return new SimRandom(next());
    }

    private static long scramble(long value) {
        long z = value;
        z = (z ^ z >>> 30) * 0xBF58476D1CE4E5B9L;
        z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
        return z ^ z >>> 31;
    }
}
