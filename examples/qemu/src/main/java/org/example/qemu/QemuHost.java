package org.example.qemu;

import dev.liveset.HostConfig;
import dev.liveset.io.LinuxHost;
import dev.liveset.member.Member;
import dev.liveset.recovery.CommandResult;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.slf4j.LoggerFactory;

/** A host of the pool. Its arguments are its own address, and then the addresses of all hosts. */
public final class QemuHost {
    private static final Path SHARED = Path.of("/mnt/shared");
    private static final Path KEYS = Path.of("/etc/mystack");
    private static final int VIRTUAL_CPUS_PER_CPU = 4;

    /** The file's mode is what protects the key. */
    private static final String PASSWORD = "migration";

    private QemuHost() {}

    public static void main(String[] args) throws Exception {
        InetSocketAddress self = new InetSocketAddress(args[0], HostConfig.DEFAULT_PORT);
        Member member = LinuxHost.in(Path.of("/var/lib/mystack"))
                .member()
                .statefile(SHARED.resolve("statefile").toString())
                .createIfMissing("office", List.of(args).subList(1, args.length))
                .self(args[0])
                .vms(new QemuHypervisor(SHARED, Path.of("/run/mystack"), self, tls(KEYS)), 49_152)
                .controlSocket()
                .start();
        LinuxHost.closeOnExit(member);
        member.joined().join();
        declareCpus(member, VIRTUAL_CPUS_PER_CPU * Runtime.getRuntime().availableProcessors());
    }

    /** The pool remembers the number, so repeating this at each start only follows a change of the hardware. */
    static void declareCpus(Member member, int cpus) {
        CommandResult result = member.operations()
                .setHostResource(member.id(), Definition.CPUS, cpus)
                .join();
        if (result.status() != CommandResult.Status.DONE) {
            LoggerFactory.getLogger(QemuHost.class).warn("This host's CPUs were not declared: {}", result.sentence());
        }
    }

    /** All hosts use the one key in {@code migration.p12}, and trust only that. */
    static SSLContext tls(Path directory) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(directory.resolve("migration.p12").toFile(), PASSWORD.toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, PASSWORD.toCharArray());
        TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
        trusted.init(store);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
        return context;
    }
}
