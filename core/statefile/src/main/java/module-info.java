/** The port to the shared disk, and what each host writes there. */
@SuppressWarnings("module") // The modules named after "to" are compiled later.
module dev.liveset.statefile {
    requires transitive dev.liveset.base;
    requires static org.jspecify;

    exports dev.liveset.statefile;
    exports dev.liveset.statefile.sections to
            dev.liveset.quorum,
            dev.liveset.protocol,
            dev.liveset.codec,
            dev.liveset.host,
            dev.liveset.member,
            dev.liveset.sim;

    // A recording copies the agent's state by reflection, so every package must be open to the recorder.
    opens dev.liveset.statefile to
            dev.liveset.host;
    opens dev.liveset.statefile.sections to
            dev.liveset.host;
}
