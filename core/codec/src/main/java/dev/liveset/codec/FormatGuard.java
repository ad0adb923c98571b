package dev.liveset.codec;

import dev.liveset.PoolConfig;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * An optional interface that a {@link dev.liveset.statefile.StatefileVdi} can implement to make formatting safer. It
 * stops {@link StatefileFormat} from overwriting a disk that this machine is using for something else, or from
 * formatting a file whose file system is too full. It also chooses the policy that suits the storage.
 */
@NullMarked
public interface FormatGuard {
    /**
     * Checks that the disk can be formatted, before anything is changed. An implementation may overwrite existing zeros
     * with zeros, for example to reserve space.
     *
     * @throws dev.liveset.LivesetException if the disk is in use or has no room for the given number of bytes; the
     *     message should say what to do
     */
    void requireFormattable(long bytes) throws IOException;

    /**
     * Returns the policy that a new pool on this disk gets. Storage that runs on the pool's hosts can stall for all of
     * them when one fails, which only {@link PoolConfig.Policy#MAJORITY} survives.
     */
    default PoolConfig.Policy policy() throws IOException {
        return PoolConfig.Policy.XENSERVER;
    }
}
