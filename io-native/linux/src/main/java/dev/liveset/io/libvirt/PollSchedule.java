package dev.liveset.io.libvirt;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.home.DomainHome.Role;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which domains a round of the {@link DefinitionFollower} may skip. A domain is <i>idle</i> if its last poll left
 * nothing to do, and came well after the last sign of a change. Idle domains take turns at a poll all the same, for
 * what gives no sign. Not thread-safe.
 */
final class PollSchedule {
    /** libvirt may save a file, or send an event, before it has finished the change. */
    static final long SETTLE_NANOS = 2_000_000_000L;

    /** The few domains of a small host get their turn this often. */
    static final long LEAST_REST_NANOS = 4_000_000_000L;

    /** Every idle domain gets its turn within this many rounds. */
    static final int MOST_ROUNDS = 60;

    private record Rest(Role role, long sinceNanos) {}

    private final Map<VmId, List<Object>> signs = new HashMap<>();
    private final Map<VmId, Long> changedNanos = new HashMap<>();
    private final Map<VmId, Rest> idle = new HashMap<>();

    /** Forgets all other domains, and ends the rest of those whose turn it is. */
    void beginRound(Set<VmId> vms, long nowNanos) {
        signs.keySet().retainAll(vms);
        changedNanos.keySet().retainAll(vms);
        idle.keySet().retainAll(vms);
        List<VmId> due = idle.keySet().stream()
                .filter(vm -> nowNanos - idle.get(vm).sinceNanos >= LEAST_REST_NANOS)
                .sorted(Comparator.comparingLong(vm -> idle.get(vm).sinceNanos - nowNanos))
                .limit((idle.size() + MOST_ROUNDS - 1) / MOST_ROUNDS)
                .toList();
        due.forEach(idle::remove);
    }

    void onChange(VmId vm, long nowNanos) {
        changedNanos.put(vm, nowNanos);
        idle.remove(vm);
    }

    /**
     * Returns the role that the domain's last poll has found; empty if it needs another poll.
     *
     * @param now what is known about the domain without a poll; any difference from the last call is a change
     */
    Optional<Role> roleIfIdle(VmId vm, List<Object> now, long nowNanos) {
        if (!now.equals(signs.put(vm, now))) {
            onChange(vm, nowNanos);
        }
        return Optional.ofNullable(idle.get(vm)).map(Rest::role);
    }

    /** Records a poll that has left nothing to do, of a domain whose next change will give a sign. */
    void onSettled(VmId vm, Role role, long begunNanos) {
        if (begunNanos - changedNanos.get(vm) >= SETTLE_NANOS) {
            idle.put(vm, new Rest(role, begunNanos));
        }
    }
}
