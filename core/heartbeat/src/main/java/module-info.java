/** The port through which hosts exchange heartbeats, and the checks on what arrives. */
@SuppressWarnings("module") // dev.liveset.host is compiled later.
module dev.liveset.heartbeat {
    requires transitive dev.liveset.base;
    requires static org.jspecify;

    exports dev.liveset.heartbeat;

    // A recording copies the agent's state by reflection, so every package must be open to the recorder.
    opens dev.liveset.heartbeat to
            dev.liveset.host;
}
