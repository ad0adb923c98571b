package dev.liveset.member;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * What a {@link RollingUpdate} would do.
 *
 * @param view the view that the plan was made from
 * @param hosts the hosts to update, in the order of their turns
 * @param maintenances what happens to each host's VMs; empty if the pool cannot say
 * @param otherGuests the running guests outside the pool, for each host whose reboot would take some down
 * @param remarks a sentence for each host that is left out, and for each that has such guests
 * @param refusals why the update cannot begin, and what to do; empty if it can
 */
@NullMarked
public record UpdatePlan(
        PoolView view,
        List<UUID> hosts,
        List<MaintenancePlan> maintenances,
        Map<UUID, List<String>> otherGuests,
        List<String> remarks,
        List<String> refusals) {
    /** Copies the collections. */
    public UpdatePlan {
        hosts = List.copyOf(hosts);
        maintenances = List.copyOf(maintenances);
        otherGuests = Map.copyOf(otherGuests);
        remarks = List.copyOf(remarks);
        refusals = List.copyOf(refusals);
    }
}
