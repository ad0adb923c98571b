/** Decides whether a host survives a failure, and has the ports that reset one that does not. */
@SuppressWarnings("module") // dev.liveset.host is compiled later.
module dev.liveset.fencing {
    requires transitive dev.liveset.base;
    requires static org.jspecify;

    exports dev.liveset.fencing;

    // A recording copies the agent's state by reflection, so every package must be open to the recorder.
    opens dev.liveset.fencing to
            dev.liveset.host;
}
