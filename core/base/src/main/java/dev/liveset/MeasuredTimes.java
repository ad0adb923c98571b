package dev.liveset;

import dev.liveset.LivesetException.Code;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The delays that a host has measured in its storage, its network and its own process. Use {@link #against} to check
 * whether a set of timings suits that host.
 *
 * <p>The text form has one line per histogram bucket: the kind of measurement, the bucket's upper bound in
 * milliseconds, and the count. Lines that start with {@code #} are comments.
 *
 * @param histograms one histogram for each kind of measurement; kinds that were not measured are absent
 */
@NullMarked
public record MeasuredTimes(Map<Kind, TimeHistogram> histograms) {
    /** With fewer samples than this, the longest sample is a poor estimate of the worst case. */
    static final long ENOUGH = 1_000;

    private static final double USUAL = 0.999;

    /** The kinds of delay that are measured. */
    public enum Kind {
        /** The duration of one read or write of the statefile. */
        STATEFILE_LATENCY("statefile-latency"),
        /** How late a peer's heartbeat arrived, compared with the heartbeat interval. */
        HEARTBEAT_LATENESS("heartbeat-lateness"),
        /**
         * How late the host's Liveset agent woke up for its scheduled work, for example because of garbage collection.
         */
        PAUSE("pause"),
        /**
         * The delay between the watchdog's timeout and the actual reset, as measured in a watchdog test (a fire drill).
         */
        WATCHDOG_LATENESS("watchdog-lateness");

        private final String word;

        Kind(String word) {
            this.word = word;
        }

        /** Returns the name that the text form uses for this kind of measurement. */
        public String word() {
            return word;
        }

        private static Kind of(String word) {
            for (Kind kind : values()) {
                if (kind.word.equalsIgnoreCase(word)) {
                    return kind;
                }
            }
            return null;
        }
    }

    public MeasuredTimes {
        histograms = Map.copyOf(histograms);
    }

    /** Returns the histogram for the given kind of measurement. It is empty if nothing was measured. */
    public TimeHistogram of(Kind kind) {
        return histograms.getOrDefault(kind, TimeHistogram.empty());
    }

    /**
     * Parses the text that {@link #text()} produces.
     *
     * @param name the name of the source, such as a file name, for error messages
     * @throws LivesetException if a line is malformed; the message names the line and what was expected
     */
    public static MeasuredTimes parse(String name, List<String> lines) {
        Map<Kind, Map<Long, Long>> counts = new EnumMap<>(Kind.class);
        for (int i = 0; i < lines.size(); i++) {
            String line =
                    lines.get(i).replaceFirst("#.*", "").replace('\u00a0', ' ').strip();
            if (!line.isEmpty()) {
                take(name, i + 1, line.split("\\s+", -1), counts);
            }
        }
        Map<Kind, TimeHistogram> histograms = new EnumMap<>(Kind.class);
        counts.forEach((kind, buckets) -> histograms.put(kind, new TimeHistogram(buckets)));
        return new MeasuredTimes(histograms);
    }

    private static void take(String name, int line, String[] words, Map<Kind, Map<Long, Long>> counts) {
        Kind kind = Kind.of(words[0]);
        if (kind == null) {
            throw wrong(name, line, "one of statefile-latency, heartbeat-lateness, pause, watchdog-lateness", words[0]);
        }
        if (words.length != 3) {
            throw wrong(name, line, "'" + words[0] + " MILLISECONDS COUNT'", words.length + " words");
        }
        if (!words[1].matches("[0-9]{1,9}(\\.[0-9]{1,6})?")) {
            throw wrong(name, line, "milliseconds, for example 12.5", words[1]);
        }
        if (!words[2].matches("[0-9]{1,18}")) {
            throw wrong(name, line, "a count, for example 1200", words[2]);
        }
        long nanos = Math.round(Double.parseDouble(words[1]) * 1e6);
        long count = Long.parseLong(words[2]);
        if (count > 0) {
            counts.computeIfAbsent(kind, unused -> new TreeMap<>()).merge(nanos, count, Long::sum);
        }
    }

    private static LivesetException wrong(String name, int line, String expected, String found) {
        return new LivesetException(
                Code.INVALID_CONFIG,
                name + ", line " + line + ": expected " + expected + ", but found '" + found + "'.");
    }

    /** Returns the measurements as text that {@link #parse} can read. */
    public String text() {
        StringBuilder text = new StringBuilder("# what, at most so many milliseconds, how often\n");
        for (Kind kind : Kind.values()) {
            of(kind).countByNanos()
                    .forEach((nanos, count) ->
                            text.append(String.format(Locale.ROOT, "%s %.6f %d%n", kind.word(), nanos / 1e6, count)));
        }
        return text.toString();
    }

    /**
     * Returns the reasons why the given timings are too tight for these measurements, one sentence each. The list is
     * empty if the timings are suitable. If nothing was measured at all, the list says so.
     */
    public List<String> against(Timings timings) {
        if (histograms.values().stream().allMatch(histogram -> histogram.count() == 0)) {
            return List.of("nothing was measured");
        }
        TimingProof proof = timings.proof();
        List<String> reasons = new ArrayList<>();
        TimeHistogram storage = of(Kind.STATEFILE_LATENCY);
        check(
                reasons,
                "99.9 % of the statefile's I/Os",
                storage.within(USUAL),
                "the I/O bound",
                timings.ioBoundNanos());
        check(
                reasons,
                "the longest I/O of the statefile",
                storage.longestNanos(),
                "the hang that goes unnoticed",
                proof.storageMargin().nanos());
        check(
                reasons,
                "the latest heartbeat",
                of(Kind.HEARTBEAT_LATENESS).longestNanos(),
                "the tolerated silence",
                proof.networkMargin().nanos());
        check(
                reasons,
                "the longest pause",
                of(Kind.PAUSE).longestNanos(),
                "the pause budget",
                timings.pauseBudgetNanos());
        check(
                reasons,
                "the latest reset by the watchdog",
                of(Kind.WATCHDOG_LATENESS).longestNanos(),
                "the watchdog's granularity",
                timings.watchdogGranularityNanos());
        return reasons;
    }

    private static void check(List<String> reasons, String what, long nanos, String bound, long boundNanos) {
        if (nanos > boundNanos) {
            reasons.add(String.format(
                    Locale.ROOT, "%s: %.3f s, but %s is %.3f s", what, nanos / 1e9, bound, boundNanos / 1e9));
        }
    }

    /** Returns one sentence for each kind of measurement that has too few samples to be reliable. */
    public List<String> missing() {
        List<String> missing = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            long count = of(kind).count();
            long enough = kind == Kind.WATCHDOG_LATENESS ? 1 : ENOUGH;
            if (count < enough) {
                missing.add(kind.word() + " was measured " + count + " times, but " + enough
                        + (enough == 1 ? " measurement is" : " measurements are") + " needed for a reliable maximum");
            }
        }
        return missing;
    }
}
