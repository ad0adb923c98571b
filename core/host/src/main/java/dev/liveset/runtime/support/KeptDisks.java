package dev.liveset.runtime.support;

import dev.liveset.PoolConfig;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * A member's callback for changes of the pool. An agent that is given this callback also leaves its disks open here, and
 * the next one takes them over. Thread-safe.
 */
public final class KeptDisks implements Consumer<PoolConfig> {
    /** The disks of one agent. */
    public interface Disks {
        /** Ends one use of them, without waiting for a disk that hangs. */
        void close();
    }

    private final Consumer<PoolConfig> onChange;
    private final AtomicReference<Disks> kept = new AtomicReference<>();

    public KeptDisks(Consumer<PoolConfig> onChange) {
        this.onChange = onChange;
    }

    @Override
    public void accept(PoolConfig next) {
        onChange.accept(next);
    }

    /** Returns the disks of the last agent, or null. */
    public Disks get() {
        return kept.get();
    }

    /** Keeps these disks, or none if they are null, and closes those that were kept before. */
    public void keep(Disks disks) {
        Disks former = kept.getAndSet(disks);
        if (former != null) {
            former.close();
        }
    }
}
