package dev.liveset.agent.step;

import dev.liveset.HostSet;

/**
 * Tracks which peers have listed this host in their liveset. A peer that stops listing it within one incarnation has
 * removed it. This host's VMs may then be running elsewhere, whatever its own clocks say. This is the only evidence
 * left when a hypervisor has paused the whole machine, including its clocks and watchdog.
 *
 * <p>The network and the statefile each have their own instance, because they show the same change at different times.
 */
final class MembershipEvidence {
    private final int self;
    private final long[] boot = new long[HostSet.MAX_HOSTS];

    MembershipEvidence(int self) {
        this.self = self;
    }

    /**
     * Records the liveset that an incarnation of a host publishes, and returns whether that host has removed this one.
     * Must be called only while this host is online; before that, the peers may still count its previous incarnation.
     * Incarnation 0 means unknown and proves nothing.
     */
    boolean hasRemoved(int host, long incarnation, long liveset) {
        if (incarnation == 0 || !HostSet.contains(liveset, host)) {
            return false; // A host that is not in its own liveset removes no host.
        }
        boolean removed = boot[host] == incarnation && !HostSet.contains(liveset, self);
        boot[host] = HostSet.contains(liveset, self) ? incarnation : 0;
        return removed;
    }
}
