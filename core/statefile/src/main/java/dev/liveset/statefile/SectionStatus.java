package dev.liveset.statefile;

import org.jspecify.annotations.NullMarked;

/**
 * The result of reading one section of the statefile: either the block that one host writes, or the global section that
 * holds pool-wide state. Only {@link #VALID} and {@link #NEVER_WRITTEN} give any information about the section's host.
 */
@NullMarked
public enum SectionStatus {
    /** The section passed all checks. */
    VALID,
    /**
     * A host's section of the statefile is correctly formatted, but the host has never written to it. An offline tool
     * may have set the section's {@code excluded} flag, which says that the host has left the pool.
     */
    NEVER_WRITTEN,
    /** The section could not be read from the disk. */
    UNREADABLE,
    /** The section's signature or checksum is wrong, or one of its fields is out of range. */
    CORRUPT,
    /**
     * The section has a format version that this library does not know. If this happens to the global section, which
     * holds pool-wide state, the host cannot run.
     */
    WRONG_VERSION("The statefile has a layout version that this release does not know; use the release"
            + " that formatted it."),
    /**
     * The section carries a different statefile id ({@link dev.liveset.Generation}) from the one in this host's
     * configuration. If this happens to the global section, which holds pool-wide state, the host cannot run.
     */
    WRONG_GENERATION,
    /**
     * The checksum and signature that Liveset appends to a section are missing, malformed or not made with an accepted
     * key. A pool in {@link dev.liveset.PoolConfig.Mode#STRICT} mode requires them.
     */
    UNTRUSTED("The statefile is not signed with a key that this host has; give this host the same key"
            + " file as the pool's other hosts, or none if they have none. If you are changing the key, put the old key"
            + " back as the second line. If the statefile has moved, give this host the new disk.");

    private final String sentence;

    SectionStatus() {
        this("");
    }

    SectionStatus(String sentence) {
        this.sentence = sentence;
    }

    /**
     * Returns a message for the operator, for use when a host cannot start because the statefile's pool-wide (global)
     * section has this status. The message is empty if the error code of the failed start already explains the problem.
     */
    public String sentence() {
        return sentence;
    }

    /** Returns whether the section's content may be used. */
    public boolean usable() {
        return this == VALID || this == NEVER_WRITTEN;
    }
}
