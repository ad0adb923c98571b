package dev.liveset.runtime.support;

import java.util.concurrent.atomic.AtomicReference;

/** Where an agent leaves its disks open, so that its member's next one takes them over. Thread-safe. */
public final class KeptDisks {
    /** The disks of one agent. */
    public interface Disks {
        /** Ends one use of them, without waiting for a disk that hangs. */
        void close();
    }

    private final AtomicReference<Disks> kept = new AtomicReference<>();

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
