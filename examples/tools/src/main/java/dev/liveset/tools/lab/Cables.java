package dev.liveset.tools.lab;

import java.io.IOException;

/** The virtual network and storage cables of a lab host. The lab unplugs them by sending messages to the host. */
final class Cables {
    /** The effect of the storage cable on I/O. */
    enum Storage {
        /** I/O succeeds. */
        PLUGGED,
        /** I/O hangs, and completes when the cable is plugged in again. */
        HANGS,
        /** I/O fails immediately. */
        FAILS
    }

    private volatile boolean network = true;
    private Storage storage = Storage.PLUGGED;

    void network(boolean plugged) {
        network = plugged;
    }

    boolean network() {
        return network;
    }

    synchronized void storage(Storage state) {
        storage = state;
        notifyAll();
    }

    /** Lets I/O pass, hang or fail. */
    synchronized void passStorage() throws IOException {
        while (storage == Storage.HANGS) {
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
        if (storage == Storage.FAILS) {
            throw new IOException("the storage cable is out");
        }
    }
}
