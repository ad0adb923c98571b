package dev.liveset.member.support;

import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import java.io.IOException;

/** Makes the disks to which a running pool moves its statefile. Every method may block. */
public interface NewStatefiles {
    /**
     * A formatted disk.
     *
     * @param isNewFile whether it is a file that has not existed before
     */
    record Disk(StatefilePlace place, boolean isNewFile) {}

    /** Formats a disk. A file is created if necessary, and is removed again if the formatter throws. */
    Disk format(PoolConfig pool, StatefilePlace wanted, MemberWorld.Formatter formatter) throws IOException;

    /** Removes the file that {@link #format} has created, if any. No host may be using it. */
    void discard(Disk disk) throws IOException;

    /** Whether the pool's statefile is known to be gone for good, and not just out of reach. */
    boolean wasDeleted(PoolConfig pool);
}
