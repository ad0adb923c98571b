/** Simulates a whole pool in one thread, with faults drawn from a seed. */
module dev.liveset.sim {
    requires transitive dev.liveset.host;
    requires transitive dev.liveset.member;
    requires org.slf4j;
    requires static org.jspecify;

    exports dev.liveset.sim;
}
