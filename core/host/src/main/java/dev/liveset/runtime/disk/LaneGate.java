package dev.liveset.runtime.disk;

/**
 * Admits the I/O that runs beside the statefile thread. That thread closes the gate before it changes the disk, so that
 * all I/O changes at once. Thread-safe, and never blocks.
 */
public final class LaneGate {
    private enum State {
        OPEN,
        /** Stays so until {@link #close} has succeeded. Otherwise steady traffic could put a change off for good. */
        CLOSING,
        CLOSED
    }

    private State state = State.CLOSED;
    private int inside;

    /** Admits no more I/O. Call this in each cycle until it returns true, which means that all has ended. */
    public synchronized boolean close() {
        state = inside == 0 ? State.CLOSED : State.CLOSING;
        return isClosed();
    }

    synchronized boolean isClosed() {
        return state == State.CLOSED;
    }

    synchronized boolean isOpen() {
        return state == State.OPEN;
    }

    synchronized void open() {
        state = State.OPEN;
    }

    synchronized boolean enter() {
        inside += isOpen() ? 1 : 0;
        return isOpen();
    }

    synchronized void leave() {
        inside--;
    }
}
