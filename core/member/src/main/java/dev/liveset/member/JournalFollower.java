package dev.liveset.member;

import dev.liveset.LivesetException;
import dev.liveset.member.control.Line;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Feeds a client's listener. It asks for more only when that has had the last events, so no host keeps anything for it. */
final class JournalFollower {
    /** Only a client with a listener starts the log, which would double the CPU time of a short command. */
    private static final Logger LOG = LoggerFactory.getLogger("dev.liveset");

    private final Channels channels;
    private final JournalListener listener;
    private final Executor executor;
    private final BooleanSupplier isWanted;
    private final MergedEvents merged = new MergedEvents();

    /** Empty until it is known where the listener begins. */
    private final Map<Channel, Long> positions = new HashMap<>();

    /** Kept while the executor rejects them. */
    private List<JournalEvent> undelivered = List.of();

    JournalFollower(Channels channels, JournalListener listener, Executor executor, BooleanSupplier isWanted) {
        this.channels = channels;
        this.listener = listener;
        this.executor = executor;
        this.isWanted = isWanted;
    }

    /** Without a position, it asks now, so that the listener gets the events of the application's next command. */
    void begin(OptionalLong position) {
        try {
            if (position.isPresent()) {
                positions.put(channels.all().get(0), position.getAsLong());
            } else {
                skipToEnd();
            }
        } catch (IOException | LivesetException e) {
            LOG.debug("The journal's position is not known yet. {}", e.getMessage());
        }
    }

    private long skipToEnd() throws IOException {
        Channel host = channels.choose(Channel.deadline(Channel.LIMIT));
        if (channels.areSeveral()) {
            read(host, false);
        } else {
            positions.put(
                    host,
                    host.ask(
                            Requests.call(Line.of("journal position")),
                            lines -> lines.get(0).number("position", 0),
                            Channel.deadline(Channel.LIMIT)));
        }
        return positions.get(host);
    }

    private List<JournalEvent> read(Channel host, boolean waits) throws IOException {
        long position = positions.getOrDefault(host, 0L);
        List<JournalEvent> events =
                host.ask(Requests.journal(position, waits), ValueText::events, Channel.deadline(Channel.LIMIT));
        positions.put(
                host,
                events.isEmpty() ? position : events.get(events.size() - 1).position());
        return channels.areSeveral() ? merged.add(events, position == 0) : events;
    }

    /** Returns whether there were events. */
    boolean round() {
        try {
            if (positions.isEmpty()) {
                undelivered = List.of(MergedEvents.gap(System.currentTimeMillis(), skipToEnd()));
            } else if (undelivered.isEmpty()) {
                undelivered = read(channels.choose(Channel.deadline(Channel.LIMIT)), true);
            }
        } catch (IOException | LivesetException e) {
            LOG.debug("The journal cannot be read now. {}", e.getMessage());
        }
        if (undelivered.isEmpty()) {
            return false;
        }
        CompletableFuture.runAsync(() -> undelivered.forEach(this::deliver), executor)
                .join();
        undelivered = List.of();
        return true;
    }

    private void deliver(JournalEvent event) {
        try {
            if (isWanted.getAsBoolean()) {
                listener.onEvent(event);
            }
        } catch (RuntimeException | Error e) {
            LOG.warn("A journal listener threw.", e);
        }
    }
}
