/** The agent, which joins the pure modules into the state machine of one host. */
@SuppressWarnings("module") // The modules named after "to" are compiled later.
module dev.liveset.protocol {
    requires transitive dev.liveset.base;
    requires transitive dev.liveset.heartbeat;
    requires transitive dev.liveset.statefile;
    requires transitive dev.liveset.fencing;
    requires transitive dev.liveset.quorum;
    requires transitive dev.liveset.planner;
    requires transitive dev.liveset.recovery;
    requires static org.jspecify;

    exports dev.liveset.agent;
    exports dev.liveset.agent.step to
            dev.liveset.host,
            dev.liveset.member,
            dev.liveset.micrometer,
            dev.liveset.sim;

    // A recording copies the agent's state by reflection, so every package must be open to the recorder.
    opens dev.liveset.agent to
            dev.liveset.host;
    opens dev.liveset.agent.changes to
            dev.liveset.host;
    opens dev.liveset.agent.checks to
            dev.liveset.host;
    opens dev.liveset.agent.fate to
            dev.liveset.host;
    opens dev.liveset.agent.forwarding to
            dev.liveset.host;
    opens dev.liveset.agent.step to
            dev.liveset.host;
    opens dev.liveset.agent.watchdog to
            dev.liveset.host;
}
