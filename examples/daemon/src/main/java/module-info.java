/**
 * The daemon and its commands. This descriptor lets the compiler refuse any use of the engine: the daemon reads the
 * exported API, and the utility packages that the libraries export to it by name. It runs from one jar, without modules.
 */
module dev.liveset.daemon {
    requires dev.liveset.etcd;
    requires dev.liveset.linux;
    requires dev.liveset.member;
    requires com.fasterxml.jackson.core;
    requires com.sun.jna;
    requires info.picocli;
    requires jdk.httpserver;
    requires org.slf4j;
    requires static org.jspecify;
}
