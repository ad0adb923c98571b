/** Runs the protocol on a machine, with its threads, sockets and files. Start with {@code LivesetHost}. */
@SuppressWarnings("module") // The modules that share its file handling are compiled later.
module dev.liveset.host {
    requires transitive dev.liveset.protocol;
    requires transitive dev.liveset.observer;
    requires java.logging; // Only to keep Chronicle quiet while it starts.
    requires static jdk.jfr;
    requires org.slf4j;
    requires static org.jspecify;
    requires static chronicle.bytes; // Optional, because jlink cannot link automatic modules.
    requires static chronicle.core;
    requires jdk.unsupported; // Chronicle Bytes is an automatic module and cannot ask for it itself.

    exports dev.liveset.runtime;
    exports dev.liveset.codec;
    exports dev.liveset.replay;
    exports dev.liveset.runtime.net to
            dev.liveset.member;
    exports dev.liveset.runtime.support to
            dev.liveset.member,
            dev.liveset.linux;
    exports dev.liveset.runtime.files to
            dev.liveset.member,
            dev.liveset.linux;
}
