package dev.liveset.agent.step;

import dev.liveset.quorum.membership.Sightings;

/**
 * The facts that an agent cannot find out in time if it resumes during a fault, and so takes from the {@link ResumeRecord}.
 * Most come from earlier statefile reads, and let a host run without the statefile (survival rule 2). One instance is
 * reused.
 */
public final class OutageFacts {
    /** The advice of a warning about storage outages that ends by itself. */
    public static final String WAIT = "Do not take the storage down until this warning has ended.";

    /** The slots whose hosts are definitely in no liveset. The other host sets here are subsets of this one. */
    public long gone;
    /** The hosts that are dead and will wait before they form a liveset after their next start. */
    public long leftBehind;
    /** The hosts whose sections have the excluded flag set. */
    public long excluded;
    /** The hosts that this host's section on disk definitely lists as excluded. */
    public long listed;

    /** The vacant slots whose removal no late write can hide. */
    public long lastingVacancies;

    /** Whether that section definitely lists every member as one. */
    public boolean listsMembers;
    /** The start time of this host's latest write that was read back, or {@link Sightings#NEVER} if unknown. */
    public long readBackNanos = Sightings.NEVER;

    /** Whether every link to another member was lossy or quiet. A new agent would measure that too late for a round. */
    public boolean hasLossyCard;

    /** Copies all values from the other instance into this one. */
    public void copyFrom(OutageFacts other) {
        gone = other.gone;
        leftBehind = other.leftBehind;
        excluded = other.excluded;
        listed = other.listed;
        lastingVacancies = other.lastingVacancies;
        listsMembers = other.listsMembers;
        readBackNanos = other.readBackNanos;
        hasLossyCard = other.hasLossyCard;
    }
}
