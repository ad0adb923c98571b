/** Decides whether a host survives a failure, and has the ports that reset one that does not. */
@SuppressWarnings("module") // The modules named after "to" are compiled later.
module dev.liveset.fencing {
    requires transitive dev.liveset.base;
    requires static org.jspecify;

    exports dev.liveset.fencing;
    exports dev.liveset.fencing.rules to
            dev.liveset.protocol,
            dev.liveset.host,
            dev.liveset.member;

    // A recording copies the agent's state by reflection, so every package must be open to the recorder.
    opens dev.liveset.fencing to
            dev.liveset.host;
    opens dev.liveset.fencing.rules to
            dev.liveset.host;
}
