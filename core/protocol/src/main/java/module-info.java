/** The decisions of one host: heartbeats, quorum, fencing and VM recovery. Uses no thread, clock or I/O. */
@SuppressWarnings("module") // dev.liveset.host is compiled later.
module dev.liveset.protocol {
    requires transitive dev.liveset.planner;
    requires static org.jspecify;

    exports dev.liveset;
    exports dev.liveset.heartbeat;
    exports dev.liveset.statefile;
    exports dev.liveset.quorum;
    exports dev.liveset.fencing;
    exports dev.liveset.recovery;
    exports dev.liveset.agent;

    // A recording copies the agent's state by reflection, so every package must be open to the recorder.
    opens dev.liveset to
            dev.liveset.host;
    opens dev.liveset.heartbeat to
            dev.liveset.host;
    opens dev.liveset.statefile to
            dev.liveset.host;
    opens dev.liveset.quorum to
            dev.liveset.host;
    opens dev.liveset.quorum.roles to
            dev.liveset.host;
    opens dev.liveset.fencing to
            dev.liveset.host;
    opens dev.liveset.recovery to
            dev.liveset.host;
    opens dev.liveset.recovery.master to
            dev.liveset.host;
    opens dev.liveset.recovery.local to
            dev.liveset.host;
    opens dev.liveset.recovery.regions to
            dev.liveset.host;
    opens dev.liveset.recovery.support to
            dev.liveset.host;
    opens dev.liveset.agent to
            dev.liveset.host;
    opens dev.liveset.agent.changes to
            dev.liveset.host;
    opens dev.liveset.agent.fate to
            dev.liveset.host;
    opens dev.liveset.agent.forwarding to
            dev.liveset.host;
    opens dev.liveset.agent.watchdog to
            dev.liveset.host;
    opens dev.liveset.agent.checks to
            dev.liveset.host;
}
