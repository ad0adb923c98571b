package dev.liveset.member.client;

import dev.liveset.LivesetException;
import dev.liveset.member.JournalListener;
import dev.liveset.member.journal.JournalLog.Positioned;
import dev.liveset.member.support.Background;
import dev.liveset.member.support.Retries;
import dev.liveset.member.view.StoredEvent;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** Feeds a client's listener. It asks for more only when that has had the last events, so no host keeps anything for it. */
final class JournalFollower {
    private final Channels channels;
    private final Background background;
    private final Retries retries;
    private final JournalListener listener;
    private final Executor executor;
    private final BooleanSupplier isWanted;
    private final MergedEvents merged = new MergedEvents();

    /** A host that has left the client's list is forgotten. */
    private final Map<Channel, Long> positions = new WeakHashMap<>();

    private boolean knowsBeginning;
    private boolean wantsPast;

    /** Kept while the executor rejects them. */
    private List<Positioned> undelivered = List.of();

    JournalFollower(
            Channels channels,
            Background background,
            JournalListener listener,
            Executor executor,
            BooleanSupplier isWanted) {
        this.channels = channels;
        this.background = background;
        retries = new Retries(background);
        this.listener = listener;
        this.executor = executor;
        this.isWanted = isWanted;
    }

    /** Without a position, it asks now, so that the listener gets the events of the application's next command. */
    void begin(OptionalLong position) {
        wantsPast = position.isPresent();
        try {
            if (position.isPresent()) {
                if (!channels.areSeveral()) {
                    positions.put(channels.first(), position.getAsLong());
                }
                knowsBeginning = true;
            } else {
                skipToEnd();
            }
        } catch (IOException | LivesetException e) {
            onFailure(e);
        }
    }

    private long skipToEnd() throws IOException {
        Channel host = channels.choose(Channel.deadline(Channel.LIMIT));
        if (channels.areSeveral()) {
            read(host, false);
        } else {
            positions.put(host, JournalPages.position(host));
        }
        knowsBeginning = true;
        return positions.get(host);
    }

    private List<Positioned> read(Channel host, boolean waits) throws IOException {
        long position = positions.getOrDefault(host, 0L);
        List<Positioned> events =
                channels.askOrPassOver(host, any -> JournalPages.after(host, position, waits, channels.waitLimit()));
        positions.put(
                host,
                events.isEmpty() ? position : events.get(events.size() - 1).position());
        retries.onSuccess();
        return channels.areSeveral() ? merged.add(events, position == 0) : events;
    }

    /** Returns whether there were events. */
    boolean round() {
        try {
            if (!knowsBeginning) {
                undelivered = List.of(MergedEvents.gap(System.currentTimeMillis(), skipToEnd()));
            } else if (undelivered.isEmpty()) {
                undelivered = read(channels.choose(Channel.deadline(Channel.LIMIT)), true);
            }
        } catch (IOException | LivesetException e) {
            onFailure(e);
        }
        if (undelivered.isEmpty()) {
            return false;
        }
        CompletableFuture.runAsync(() -> undelivered.forEach(this::deliver), executor)
                .join();
        undelivered = List.of();
        return true;
    }

    private void onFailure(Exception e) {
        retries.onFailure("The journal cannot be read", e instanceof IOException io ? Channel.silent(io) : e);
    }

    private void deliver(Positioned event) {
        try {
            if (isWanted.getAsBoolean() && (wantsPast || !event.entry().isPast())) {
                listener.onEvent(StoredEvent.of(event));
            }
        } catch (RuntimeException | Error e) {
            background.onThrown("A journal listener threw", e);
        }
    }
}
