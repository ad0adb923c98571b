/** The values that the other modules share: ids, sets of hosts, timings and the pool's configuration. */
@SuppressWarnings("module") // dev.liveset.host is compiled later.
module dev.liveset.base {
    requires static org.jspecify;

    exports dev.liveset;

    // A recording copies the agent's state by reflection, so every package must be open to the recorder.
    opens dev.liveset to
            dev.liveset.host;
}
