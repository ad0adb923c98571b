package dev.liveset.recovery.regions;

/** The sequence counter that all regions of a host share. It only increases within an incarnation. */
public final class RegionSequence {
    private long last;

    /** @param last the last number that may have been used */
    public RegionSequence(long last) {
        this.last = last;
    }

    public long next() {
        return ++last;
    }
}
