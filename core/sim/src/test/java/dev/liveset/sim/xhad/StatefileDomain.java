package dev.liveset.sim.xhad;

import dev.liveset.HostSet;

/**
 * The hosts that are seen writing (PROTOCOL.md §4): every host, including this one, whose sequence changed within T2.
 */
final class StatefileDomain {
    private final SharedState memory;
    private final XhadMachine machine;

    StatefileDomain(SharedState memory, XhadMachine machine) {
        this.memory = memory;
        this.machine = machine;
    }

    /** Returns whether the domain has changed. */
    boolean update() {
        long now = machine.millis();
        long before = memory.sfdomain;
        long domain = before;
        for (int host = 0; host < memory.hosts; host++) {
            boolean moved = memory.movedMillis[host] >= 0
                    && now - memory.movedMillis[host] < memory.timings.cycleTimeoutMillis();
            if (moved) {
                domain = memory.joinBlock ? domain : HostSet.with(domain, host);
            } else {
                domain = HostSet.without(domain, host);
            }
        }
        memory.sfdomain = domain;
        // A host that drops out of its own domain loses statefile access. This is checked only on a change.
        if (domain != before && !HostSet.contains(domain, memory.self)) {
            memory.access = false;
        }
        return domain != before;
    }
}
