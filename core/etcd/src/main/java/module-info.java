/** Keeps the statefile in etcd instead of on a shared disk. */
module dev.liveset.etcd {
    requires transitive dev.liveset.host;
    requires com.fasterxml.jackson.core;
    requires static org.jspecify;

    exports dev.liveset.etcd;
}
