package dev.liveset.sim.years;

import java.util.Locale;

/**
 * Something that a pool has said or done wrongly.
 *
 * @param topic the code, type or command, which findings of one cause share
 */
record Finding(Kind kind, String topic, String episode, String evidence) {
    enum Kind {
        FALSE_EVENT,
        MISSING_EVENT,
        FALSE_PROBLEM,
        MISSING_PROBLEM,
        FALSE_REASON,
        NEEDLESS_PAGE,
        MISSING_PAGE,
        NEEDLESS_REFUSAL,
        NEEDLESS_REBOOT,
        NEEDLESS_RESET,
        NEEDLESS_MOVE,
        MISSING_MOVE,
        /** The pool has not come to rest, or a checker of the simulator has failed. The year ends here. */
        BROKEN
    }

    String cause() {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + topic;
    }

    @Override
    public String toString() {
        return cause() + " in " + episode + ": " + evidence;
    }
}
