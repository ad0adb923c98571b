package dev.liveset.tools.whatif;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Compares what another tool's lists contain with the totals that the tool itself states. */
final class Completeness {
    private record Total(ForeignRecord place, int count) {}

    private final Map<String, Total> lengths = new LinkedHashMap<>();
    private final Map<String, Integer> entries = new HashMap<>();
    private final Map<String, Integer> statedVms = new HashMap<>();
    private final Map<String, Integer> listedVms = new HashMap<>();

    /** Records the length that a list has when all its pages are given. */
    void length(String kind, int count, ForeignRecord facts) {
        lengths.merge(kind, new Total(facts.place(), count), (one, other) -> one.count >= other.count ? one : other);
    }

    void entry(String kind) {
        entries.merge(kind, 1, Integer::sum);
    }

    /** Records how many VMs a host says that it has. */
    void hostHas(String host, int vms) {
        statedVms.put(host, vms);
    }

    void vmOn(String host) {
        listedVms.merge(host, 1, Integer::sum);
    }

    boolean lacksVmsOf(String host) {
        return listedVms.getOrDefault(host, 0) < statedVms.getOrDefault(host, 0);
    }

    void requireAllPages() {
        lengths.forEach((kind, total) -> {
            int given = entries.getOrDefault(kind, 0);
            if (given < total.count) {
                throw total.place.wrong("the list '" + kind + "' has " + total.count + " entries, but only " + given
                        + " were given; add its other pages as more files");
            }
        });
    }
}
