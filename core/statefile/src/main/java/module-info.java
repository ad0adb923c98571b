/** The port to the shared disk, and what each host writes there. */
@SuppressWarnings("module") // dev.liveset.host is compiled later.
module dev.liveset.statefile {
    requires transitive dev.liveset.base;
    requires static org.jspecify;

    exports dev.liveset.statefile;

    // A recording copies the agent's state by reflection, so every package must be open to the recorder.
    opens dev.liveset.statefile to
            dev.liveset.host;
}
