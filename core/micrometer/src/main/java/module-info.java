/** Publishes a member's metrics through Micrometer. */
module dev.liveset.micrometer {
    requires transitive dev.liveset.member;
    requires transitive micrometer.core;
    requires static org.jspecify;

    exports dev.liveset.micrometer;
}
