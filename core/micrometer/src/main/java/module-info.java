/** Publishes a member's metrics through Micrometer. */
@SuppressWarnings("requires-transitive-automatic") // Micrometer has a fixed module name, but no descriptor.
module dev.liveset.micrometer {
    requires transitive dev.liveset.member;
    requires transitive micrometer.core;
    requires static org.jspecify;

    exports dev.liveset.micrometer;
}
