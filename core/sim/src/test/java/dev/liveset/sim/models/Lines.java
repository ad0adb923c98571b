package dev.liveset.sim.models;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One part of a trace, in the format that trace.pml reads. Decisions are in upper case, and inputs in lower case. */
final class Lines {
    /** A value that is too wide for Promela. It is written as its rank among all such values, which keeps the order. */
    record Wide(long major, long minor) implements Comparable<Wide> {
        static final Wide ZERO = new Wide(0, 0);

        static Wide of(long value) {
            return new Wide(value, 0);
        }

        @Override
        public int compareTo(Wide other) {
            return major == other.major ? Long.compare(minor, other.minor) : Long.compare(major, other.major);
        }
    }

    private final List<Object[]> lines = new ArrayList<>();
    private final Map<Wide, Integer> ranks = new TreeMap<>(Map.of(Wide.ZERO, 0));

    /** @param subject tells the reader of a rejected trace what this part is about */
    Lines(int self, String subject) {
        add("agent", self, subject);
    }

    void add(Object... words) {
        lines.add(words);
        for (Object word : words) {
            if (word instanceof Wide wide) {
                ranks.put(wide, 0);
            }
        }
    }

    int size() {
        return lines.size();
    }

    void appendTo(StringBuilder text) {
        int rank = 0;
        for (Map.Entry<Wide, Integer> entry : ranks.entrySet()) {
            entry.setValue(rank++);
        }
        for (Object[] line : lines) {
            for (Object word : line) {
                Object value = word instanceof Wide wide ? ranks.get(wide) : word;
                text.append(value instanceof Boolean flag ? (flag ? "1" : "0") : value)
                        .append(' ');
            }
            text.append('\n');
        }
    }
}
