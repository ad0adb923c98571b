package dev.liveset.tools.statefile;

import dev.liveset.codec.formats.StatefileDump.Part;
import java.util.HashMap;
import java.util.Map;

/** Tracks when each section of a statefile last changed, and detects a section that has been rolled back. */
final class SectionActivity {
    private final Map<String, Beat> beats = new HashMap<>();
    private long newestGlobal;

    /**
     * @param sequence the counter that a host changes with every write
     * @param changedNanos when the counter last changed
     * @param intervalNanos the time between its last two changes; 0 if unknown
     * @param incarnation the highest incarnation seen; 0 if the section has no Liveset trailer
     * @param longSequence the highest sequence number seen in that incarnation
     * @param isOlder whether the section is now older than that, because of a restored disk or a late write
     */
    record Beat(
            String sequence,
            long changedNanos,
            long intervalNanos,
            long incarnation,
            long longSequence,
            boolean isOlder) {}

    /** Compares a section with its previous contents. As on a host, its age counts from the first read. */
    Beat see(Part part, long nowNanos) {
        String sequence = part.fields().getOrDefault("sequence", "-") + "/"
                + part.fields().getOrDefault("trailer.sequence", "-");
        long incarnation = stamp(part, "trailer.incarnation");
        long longSequence = stamp(part, "trailer.sequence");
        Beat before = beats.get(part.name());
        Beat now;
        if (before == null) {
            now = new Beat(sequence, nowNanos, 0, incarnation, longSequence, false);
        } else {
            boolean moved = !before.sequence.equals(sequence);
            boolean older = incarnation < before.incarnation
                    || incarnation == before.incarnation && longSequence < before.longSequence;
            boolean comparable = incarnation > 0 || part.isNeverWritten(); // not xhad's
            now = new Beat(
                    sequence,
                    moved ? nowNanos : before.changedNanos,
                    moved ? nowNanos - before.changedNanos : before.intervalNanos,
                    older ? before.incarnation : incarnation,
                    older ? before.longSequence : longSequence,
                    older && comparable && part.isValid());
        }
        beats.put(part.name(), now);
        return now;
    }

    /** Returns the highest sequence number seen if the global section is now older than that; otherwise 0. */
    long newerGlobal(Part global) {
        long sequence = global.isValid() ? stamp(global, "trailer.sequence") : 0;
        newestGlobal = Math.max(newestGlobal, sequence);
        return sequence > 0 && sequence < newestGlobal ? newestGlobal : 0;
    }

    private static long stamp(Part part, String field) {
        return part.fields().get(field) instanceof Number number ? number.longValue() : 0;
    }
}
