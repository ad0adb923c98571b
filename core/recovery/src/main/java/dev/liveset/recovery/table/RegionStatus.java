package dev.liveset.recovery.table;

/**
 * The result of reading a region, one of the areas that a host owns in the statefile; see {@link RegionKind}. A region
 * that yields no content must be treated as unknown, never as empty.
 */
public enum RegionStatus {
    /** The region was read, and the newest valid copy was decoded. */
    VALID,
    /** The statefile holds two copies of the data, and one was decoded. The other was read but is damaged. */
    VALID_IN_ONE_SLOT,
    /**
     * The statefile holds two copies of the data, but neither is valid for this host and for the statefile's current id
     * ({@link dev.liveset.Generation}).
     */
    NO_VALID_SLOT,
    /** The region could not be read from the disk. */
    UNREADABLE;

    /** Returns whether the read yielded content. */
    public boolean isValid() {
        return this == VALID || this == VALID_IN_ONE_SLOT;
    }
}
