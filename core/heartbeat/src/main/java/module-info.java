/** The port through which hosts exchange heartbeats, and the checks on what arrives. */
@SuppressWarnings("module") // The modules named after "to" are compiled later.
module dev.liveset.heartbeat {
    requires transitive dev.liveset.base;
    requires static org.jspecify;

    exports dev.liveset.heartbeat;
    exports dev.liveset.heartbeat.messages to
            dev.liveset.quorum,
            dev.liveset.protocol,
            dev.liveset.codec,
            dev.liveset.host,
            dev.liveset.sim;

    // A recording copies the agent's state by reflection, so every package must be open to the recorder.
    opens dev.liveset.heartbeat to
            dev.liveset.host;
    opens dev.liveset.heartbeat.messages to
            dev.liveset.host;
}
