package dev.liveset.sim.years;

import dev.liveset.Timings;
import dev.liveset.sim.years.Moment.Absence;
import dev.liveset.sim.years.Moment.Fact;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Knows whether late writes could still hide a host's removal: until some agent has run for ten minutes since. */
final class RemovalAge {
    private static final Duration LATE_WRITE = Duration.ofNanos(Timings.LATE_WRITE_NANOS);

    private final Set<UUID> removed = new HashSet<>();

    /** Since when each host's agent has run. */
    private final Map<UUID, Instant> undisturbed = new HashMap<>();

    private boolean isRecent;

    boolean isRecent(Instant now, List<Moment.Host> hosts, Set<Fact> facts) {
        boolean replacesAgents = facts.contains(Fact.CHANGING) || facts.contains(Fact.KEY_CHANGING);
        for (Moment.Host host : hosts) {
            if (host.absence() == Absence.REMOVED && removed.add(host.id())) {
                isRecent = true;
                undisturbed.clear();
            }
            if (replacesAgents || !host.isOnline() || host.absence() != Absence.NONE) {
                undisturbed.remove(host.id());
            } else {
                undisturbed.putIfAbsent(host.id(), now);
            }
        }
        isRecent &= undisturbed.values().stream().noneMatch(since -> now.isAfter(since.plus(LATE_WRITE)));
        return isRecent;
    }
}
