/** Computes restart plans for VMs, and how many host failures a pool can tolerate. Usable on its own. */
@SuppressWarnings("module") // dev.liveset.host is compiled later.
module dev.liveset.planner {
    requires static org.jspecify;

    exports dev.liveset.failover;

    // A recording copies the agent's state by reflection, so every package must be open to the recorder.
    opens dev.liveset.failover to
            dev.liveset.host;
}
