package dev.liveset.quorum;

import dev.liveset.HostSet;
import dev.liveset.statefile.HostSection;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.StatefileSnapshot;

/**
 * Tells {@link EditionVote} which sections are current. A late write can show a decision that its host's present agent
 * knows nothing about. Such a write is older than a section that was read before, unless it is the first one read.
 */
final class SectionOrder {
    private final long[] incarnations;
    private final long[] sequences;
    private long seen;
    private long current;

    SectionOrder(int hostCount) {
        incarnations = new long[hostCount];
        sequences = new long[hostCount];
    }

    /** Returns the hosts whose last valid section is newer than the first one, and not older than any other. */
    long current() {
        return current;
    }

    /**
     * @param members the hosts whose order is kept. Any other may yet join with a lower incarnation
     */
    void read(StatefileSnapshot snapshot, long members) {
        for (int host = 0; host < sequences.length; host++) {
            if (snapshot.status[host] != SectionStatus.VALID) {
                continue;
            }
            HostSection section = snapshot.section[host];
            int order = section.incarnation == incarnations[host]
                    ? Long.compare(section.longSequence, sequences[host])
                    : Long.compare(section.incarnation, incarnations[host]);
            if (order != 0) {
                current = order > 0 ? current | seen & HostSet.of(host) : HostSet.without(current, host);
            }
            if (order > 0 || !HostSet.contains(members, host)) {
                incarnations[host] = section.incarnation;
                sequences[host] = section.longSequence;
            }
            seen = HostSet.with(seen, host);
        }
    }
}
