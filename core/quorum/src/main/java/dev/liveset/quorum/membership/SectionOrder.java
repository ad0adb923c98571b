package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.ConfigRecord;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.Arrays;

/**
 * Tells {@link EditionVote} which sections it may act on. A late write can show a decision that its host's present
 * agent knows nothing about. That host's next section then no longer shows it.
 */
final class SectionOrder {
    private final long[] incarnations;
    private final long[] sequences;
    /** The edition that each host's newest section holds; -1 before the first. */
    private final long[] held;

    private long current;

    SectionOrder(int hostCount) {
        incarnations = new long[hostCount];
        sequences = new long[hostCount];
        held = new long[hostCount];
        Arrays.fill(held, -1);
    }

    /** Returns the hosts whose last valid section is their newest, and holds the same edition as the one before. */
    long current() {
        return current;
    }

    /**
     * @param members the hosts whose order is kept. Any other may yet join with a lower incarnation
     */
    void read(StatefileSnapshot snapshot, ConfigRecord[] words, long members) {
        for (int host = 0; host < sequences.length; host++) {
            if (snapshot.status[host] != SectionStatus.VALID) {
                continue;
            }
            HostSection section = snapshot.section[host];
            int order = section.incarnation == incarnations[host]
                    ? Long.compare(section.longSequence, sequences[host])
                    : Long.compare(section.incarnation, incarnations[host]);
            long edition =
                    words[host] == null ? 0 : words[host].held().edition().number();
            if (order != 0) {
                boolean isCurrent = order > 0 && edition == held[host];
                current = isCurrent ? HostSet.with(current, host) : HostSet.without(current, host);
            }
            if (order > 0 || !HostSet.contains(members, host)) {
                incarnations[host] = section.incarnation;
                sequences[host] = section.longSequence;
                held[host] = edition;
            }
        }
    }
}
