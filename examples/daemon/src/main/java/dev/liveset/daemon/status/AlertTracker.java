package dev.liveset.daemon.status;

import dev.liveset.member.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Raises one alert when a problem appears and another when it ends. A problem must be found by two consecutive scans,
 * because most VMs that are down are about to start.
 */
public final class AlertTracker {
    /** @param isOver whether the trouble has ended */
    record Alert(Problem trouble, boolean isOver) {}

    /** @param seesVms false while the statefile does not answer: nothing is known of VMs then */
    public record Scan(List<Problem> problems, boolean seesVms) {}

    private final Map<String, Problem> raised = new HashMap<>();
    private Set<String> previous = Set.of();

    /** Returns the alerts to report, given the result of the latest scan. */
    List<Alert> scan(Scan scan) {
        List<Alert> alerts = new ArrayList<>();
        Set<String> now = new HashSet<>();
        for (Problem trouble : scan.problems()) {
            now.add(trouble.key());
            raised.replace(trouble.key(), trouble); // Its end is reported with the latest facts.
            if (previous.contains(trouble.key()) && !raised.containsKey(trouble.key())) {
                raised.put(trouble.key(), trouble);
                alerts.add(new Alert(trouble, false));
            }
        }
        raised.values().removeIf(trouble -> {
            boolean isOver = isVisible(trouble, scan, now) && !now.contains(trouble.key());
            if (isOver) {
                alerts.add(new Alert(trouble, true));
            }
            return isOver;
        });
        previous = now;
        return alerts;
    }

    /** Whether the scan would have found the trouble. A host that is offline, for example, shows no watchdog. */
    private static boolean isVisible(Problem trouble, Scan scan, Set<String> found) {
        if (trouble.code() == Problem.Code.HOST_UNARMED) {
            return scan.seesVms() && !found.contains("host " + trouble.host().orElseThrow());
        }
        return scan.seesVms() || trouble.vm().isEmpty();
    }

    /** Forgets all problems, because another host reports them from now on. */
    void forget() {
        raised.clear();
        previous = Set.of();
    }
}
