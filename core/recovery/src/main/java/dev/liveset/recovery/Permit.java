package dev.liveset.recovery;

import dev.liveset.HostSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The master's permission for one host to run one VM; see <a href="{@docRoot}/manual/RECOVERY.html">RECOVERY</a>. A
 * host accepts a permit only if three conditions hold. The permit names the host's current run. It was issued in the
 * master's term of office that the host recognizes. Finally, the host has not already reported, in an {@code Answer},
 * that it has finished with the permit.
 *
 * @param epoch the id of the master's term of office in which the permit was issued; see {@link #epoch(long, int)}
 * @param sequence a number that increases with each permit issued in that term
 * @param host the index of the host that may run the VM
 * @param incarnation the number of the host's run for which the permit is valid; each new run has a higher number
 */
@NullMarked
public record Permit(long epoch, long sequence, int host, long incarnation) {
    /**
     * Combines a counter and the master's host index into an epoch, which identifies one master's term of office.
     * Epochs are unique and sort by the counter first.
     */
    public static long epoch(long number, int masterIndex) {
        return number * HostSet.MAX_HOSTS + masterIndex;
    }

    /**
     * Returns the counter that is encoded in an epoch, the id of a master's term of office; see
     * {@link #epoch(long, int)}.
     */
    public static long epochNumber(long epoch) {
        return epoch / HostSet.MAX_HOSTS;
    }

    /** Returns the index of the host that was master in the given term of office (epoch). */
    public static int epochMaster(long epoch) {
        return (int) (epoch % HostSet.MAX_HOSTS);
    }

    /**
     * Returns whether the permit's host was permanently removed from the pool. Such a permit has incarnation 0, so no
     * host accepts it, and its index may now belong to a different host.
     */
    public boolean isRevoked() {
        return incarnation == 0;
    }

    /** Returns whether this permit is the same as the other one or was issued after it. */
    public boolean notOlderThan(Permit other) {
        return epoch != other.epoch ? epoch > other.epoch : sequence >= other.sequence;
    }

    // Written out for speed, as in VmId.
    @Override
    public final boolean equals(@Nullable Object other) {
        return other instanceof Permit permit
                && epoch == permit.epoch
                && sequence == permit.sequence
                && host == permit.host
                && incarnation == permit.incarnation;
    }

    @Override
    public final int hashCode() {
        return ((Long.hashCode(epoch) * 31 + Long.hashCode(sequence)) * 31 + host) * 31 + Long.hashCode(incarnation);
    }
}
