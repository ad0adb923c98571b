/** Runs one host of a pool for the life of a process. Start with {@code Member}. */
module dev.liveset.member {
    requires transitive dev.liveset.host;
    requires org.slf4j;
    requires static org.jspecify;

    exports dev.liveset.member;
}
