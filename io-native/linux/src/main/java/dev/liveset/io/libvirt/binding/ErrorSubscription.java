package dev.liveset.io.libvirt.binding;

import com.sun.jna.Callback;
import java.util.concurrent.atomic.AtomicLong;

/** One connection's subscription to I/O errors, which pauses during an {@link ErrorFlood}. */
final class ErrorSubscription {
    private static final int NONE = -1;

    private final Callback listener;
    private final ErrorFlood flood;
    private boolean hasBegun;
    /** None if libvirtd has refused it, or has no such events, as on Xen. */
    private int registration = NONE;

    private final AtomicLong session = new AtomicLong();

    ErrorSubscription(Callback listener, ErrorFlood flood) {
        this.listener = listener;
        this.flood = flood;
    }

    /** Returns a number that changes whenever errors may have gone unheard. */
    long session() {
        return session.get();
    }

    /** Begins or ends the subscription, as the flood demands. Only one thread at a time may use the connection. */
    void update(long connection) throws LibvirtException {
        if (!flood.allowsEvents(System.nanoTime())) {
            end(connection);
        } else if (!hasBegun) {
            begin(connection);
        }
    }

    private void begin(long connection) throws LibvirtException {
        if (Domains.isQemu(connection)) {
            registration = QemuCalls.virConnectDomainQemuMonitorEventRegister(
                    connection, 0, "BLOCK_IO_ERROR", listener, 0, 0, 0);
        }
        hasBegun = true;
        session.incrementAndGet();
    }

    void end(long connection) {
        hasBegun = false;
        if (registration != NONE) {
            QemuCalls.virConnectDomainQemuMonitorEventDeregister(connection, registration);
            registration = NONE;
        }
    }
}
