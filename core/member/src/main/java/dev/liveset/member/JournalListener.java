package dev.liveset.member;

import org.jspecify.annotations.NullMarked;

/** Receives the events of a {@link Journal} in order, one at a time. */
@FunctionalInterface
@NullMarked
public interface JournalListener {
    /**
     * Handles one event. It may block, which delays only this listener. An exception is logged and shown by
     * {@link Member#problem}, and the next event is delivered as usual.
     */
    void onEvent(JournalEvent event);
}
