/** Adapters for Linux: block devices without the page cache, watchdogs, process groups and libvirt. */
@SuppressWarnings("module") // The module named after "to" is compiled later.
module dev.liveset.linux {
    requires transitive dev.liveset.host;
    requires transitive dev.liveset.member;
    requires org.slf4j;
    requires static org.jspecify;
    requires com.sun.jna;
    requires java.xml;
    requires jdk.unsupported; // For direct reads of images.

    exports dev.liveset.io;
    exports dev.liveset.io.libvirt;
    exports dev.liveset.io.storage;
    exports dev.liveset.io.probe to
            dev.liveset.daemon;
}
