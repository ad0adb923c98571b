package dev.liveset.sim.parts;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A link whose transfers share its speed equally. */
public final class SharedLink {
    private static final class Transfer {
        final Runnable done;

        /** The time that the rest would take alone. */
        long leftNanos;

        Transfer(long leftNanos, Runnable done) {
            this.leftNanos = leftNanos;
            this.done = done;
        }
    }

    private final EventQueue queue;
    private final List<Transfer> transfers = new ArrayList<>();
    private long sinceNanos;

    public SharedLink(EventQueue queue) {
        this.queue = queue;
    }

    /** Starts a transfer that would take this long alone. */
    public void send(long nanos, Runnable done) {
        if (nanos == 0) {
            done.run();
            return;
        }
        advance();
        transfers.add(new Transfer(nanos, done));
        awaitNext();
    }

    /** Drops all transfers. */
    public void clear() {
        transfers.clear();
    }

    private void advance() {
        transfers.forEach(transfer -> transfer.leftNanos -= (queue.now() - sinceNanos) / transfers.size());
        sinceNanos = queue.now();
    }

    private void awaitNext() {
        List<Transfer> sharing = List.copyOf(transfers);
        sharing.stream()
                .min(Comparator.comparingLong(transfer -> transfer.leftNanos))
                .ifPresent(first -> queue.after(Math.max(0, first.leftNanos) * sharing.size(), () -> {
                    if (transfers.equals(sharing) && first.leftNanos * sharing.size() <= queue.now() - sinceNanos) {
                        advance();
                        transfers.remove(first);
                        awaitNext();
                        first.done.run();
                    }
                }));
    }
}
