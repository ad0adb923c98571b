/** Asks a pool from the outside whether a host is provably fenced. Runs on Java 11, and is usable on its own. */
@SuppressWarnings("module") // The modules named after "to" are compiled later.
module dev.liveset.observer {
    requires static org.jspecify;

    exports dev.liveset.observer;
    exports dev.liveset.observer.udp;
    exports dev.liveset.observer.protocol to
            dev.liveset.host,
            dev.liveset.sim,
            dev.liveset.testkit;
}
