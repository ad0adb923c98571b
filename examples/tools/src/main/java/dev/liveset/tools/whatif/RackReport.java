package dev.liveset.tools.whatif;

import dev.liveset.failover.CounterExample;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.RackTolerance;
import dev.liveset.failover.SearchingPlanner;
import java.util.ArrayList;
import java.util.List;

/** Says whether a pool survives the loss of any one rack, as lines of text. */
final class RackReport {
    private static final int SHOWN = 12;

    private RackReport() {}

    /**
     * Returns no lines if no host is in a rack.
     *
     * @param withProof whether to add the restart plan for the loss of each rack
     */
    static List<String> lines(PlannerPool pool, SearchingPlanner planner, boolean withProof) {
        RackTolerance racks = planner.rackTolerance(pool);
        Labels words = new Labels(pool);
        List<String> lines = new ArrayList<>();
        if (racks.racks().isEmpty()) {
            return lines;
        }
        String question = "Survives the loss of any one rack: ";
        if (racks.survives()) {
            lines.add(question + "yes, there is a restart plan for each of the "
                    + racks.racks().size() + " racks.");
        } else {
            CounterExample example = racks.counterExample().orElseThrow();
            lines.add(question + (example.certain() ? "no." : "not proven."));
            lines.add("  Cannot tolerate the loss of rack "
                    + racks.brokenBy().orElseThrow().name() + " (" + words.hosts(example.lostHosts()) + "): "
                    + (example.certain() ? "no placement exists." : "no placement was found."));
            lines.add("    " + words.volume(example.lostHosts()));
            example.leftOver().stream().limit(SHOWN).forEach(left -> lines.add("    " + words.leftOver(left)));
            if (example.leftOver().size() > SHOWN) {
                lines.add("    and " + (example.leftOver().size() - SHOWN) + " more");
            }
        }
        for (RackTolerance.Rack rack : withProof ? racks.racks() : List.<RackTolerance.Rack>of()) {
            FailoverPlan plan = planner.plan(pool, rack.hostSet());
            String placements = words.placements(plan);
            lines.add("If rack " + rack.name() + " is lost: " + (placements.isEmpty() ? "nothing restarts" : placements)
                    + ".");
            plan.leftOver().forEach(left -> lines.add("  " + words.leftOver(left)));
        }
        return lines;
    }
}
