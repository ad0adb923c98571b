/** Runs one host of a pool for the life of a process. Start with {@code Member}. */
@SuppressWarnings("module") // The modules named after "to" are compiled later.
module dev.liveset.member {
    requires transitive dev.liveset.host;
    requires org.slf4j;
    requires static org.jspecify;

    exports dev.liveset.member;
    exports dev.liveset.member.support to
            dev.liveset.micrometer,
            dev.liveset.sim,
            dev.liveset.linux;
    exports dev.liveset.member.control to
            dev.liveset.daemon;
}
