package dev.liveset.quorum.membership;

import dev.liveset.quorum.LivesetQuorum;
import dev.liveset.quorum.roles.QuorumInput;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.statefile.sections.HostSection;

/**
 * The quorum as the agent drives it: failure detection, starting, joining, fault handling, the survival rules and the
 * master lock. In each step, the agent passes in what it has received through {@link QuorumInput}, calls {@link #advance
 * advance}, and publishes what {@link QuorumView} shows. An application sees the result as a {@link LivesetQuorum}.
 */
public interface QuorumEngine extends QuorumInput, QuorumView {
    /** Whether this host must fence itself, and why. */
    enum Fence {
        /** The host may keep running. */
        NONE,
        /** The host lost under the survival rules; see {@link #survivalView()}. */
        JUDGED,
        /** Fault handling did not reach a decision in time. */
        STUCK
    }

    /**
     * Handles a usable section that is given with only the fields of {@link Sightings.Section}.
     */
    boolean onSection(long beganNanos, long nowNanos, int host, Sightings.Section section);

    Fence fence();

    /**
     * Returns the snapshot on which the last survival decision was based.
     */
    SurvivalView survivalView();

    /**
     * Returns a new object with the domains that the host last published.
     */
    SeenHost seen(int host);

    /** Returns whether the incarnation has announced its reset, and the time that it stated has passed. */
    default boolean hasAnnouncedResetPassed(int host, long incarnation) {
        return false;
    }

    @Override
    default boolean onSection(long beganNanos, long nowNanos, int host, HostSection section) {
        return onSection(beganNanos, nowNanos, host, Sightings.Section.of(section));
    }
}
