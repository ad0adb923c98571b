package dev.liveset.runtime.support;

import dev.liveset.agent.step.PoolEvent;
import dev.liveset.words.Words;
import java.util.Optional;
import java.util.function.IntFunction;

/** Words the pool's events once, for the log, the journal and the daemon's output. */
public final class EventText {
    private static final String CHECK_STORAGE = "Check the storage for a restored snapshot or a stale cache.";

    private EventText() {}

    /** Returns the sentence for an event that is only a warning, or empty for any other. */
    public static Optional<String> warning(PoolEvent event, IntFunction<String> hostNames) {
        if (event instanceof PoolEvent.SectionRolledBack older) {
            return Optional.of(
                    "The statefile returned outdated data for " + hostNames.apply(older.host()) + ". " + CHECK_STORAGE);
        } else if (event instanceof PoolEvent.GlobalSectionRolledBack) {
            return Optional.of("The statefile returned outdated data. " + CHECK_STORAGE);
        } else if (event instanceof PoolEvent.SectionOverwritten over) {
            return Optional.of(
                    "The section of " + hostNames.apply(over.host()) + " on the statefile could not be read for "
                            + over.unreadable().toSeconds() + " s and was overwritten. Check that disk.");
        }
        return event instanceof PoolEvent.Warning warning ? Optional.of(warning.sentence()) : Optional.empty();
    }

    public static String failedStart(PoolEvent.RestartFailed failed, String vmName) {
        return vmName + " could not be started: " + failed.why() + ".";
    }

    /** Returns a clause, without a period. */
    public static String shortfall(PoolEvent.Overcommitted alert) {
        return "the pool can tolerate " + Words.count(alert.planExistsFor(), "host failure") + ", but its target is "
                + alert.target();
    }
}
