package dev.liveset.sim.years;

import java.util.List;

/**
 * A known cause of findings that is not fixed yet. A run of many years fails if an excuse has excused nothing.
 *
 * @param episode the beginning of the name of the only episode in which it applies
 * @param causes as {@link Finding#cause} has them
 */
record Excuse(String name, String episode, List<String> causes) {
    static final List<Excuse> ALL = List.of(
            new Excuse(
                    "a VM starts apart from its group and is migrated home at once, so a view sees only its destination's claim",
                    "pool off and on",
                    List.of("false problem VM_STATE_UNKNOWN")),
            new Excuse(
                    "a new agent shows no access to the statefile until its first read",
                    "new timings",
                    List.of("false problem HOST_LOST_STATEFILE")));

    boolean covers(Finding finding) {
        return finding.episode().startsWith(episode) && causes.contains(finding.cause());
    }
}
