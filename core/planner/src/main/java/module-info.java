/** Computes restart plans for VMs, and how many host failures a pool can tolerate. Usable on its own. */
@SuppressWarnings("module") // The modules named after "to" are compiled later.
module dev.liveset.planner {
    requires static org.jspecify;

    exports dev.liveset.failover;
    exports dev.liveset.failover.search to
            dev.liveset.recovery,
            dev.liveset.host,
            dev.liveset.member;
    exports dev.liveset.failover.targets to
            dev.liveset.recovery,
            dev.liveset.member;

    // A recording copies the agent's state by reflection, so every package must be open to the recorder.
    opens dev.liveset.failover to
            dev.liveset.host;
    opens dev.liveset.failover.search to
            dev.liveset.host;
    opens dev.liveset.failover.targets to
            dev.liveset.host;
}
