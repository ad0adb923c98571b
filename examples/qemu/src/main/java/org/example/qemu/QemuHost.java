package org.example.qemu;

import dev.liveset.HostConfig;
import dev.liveset.io.LinuxHost;
import dev.liveset.member.Member;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A host of the pool. Its arguments are its own address, and then the addresses of all hosts. */
public final class QemuHost {
    private static final Path SHARED = Path.of("/mnt/shared");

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
                .vms(new QemuHypervisor(SHARED, Path.of("/run/mystack"), self, tls(SHARED)), 49_152)
                .controlSocket()
                .start();
        LinuxHost.closeOnExit(member);
        member.joined().join();
    }

    /** All hosts use the one key in {@code migration.p12}, and trust only that. */
    static SSLContext tls(Path shared) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(shared.resolve("migration.p12").toFile(), PASSWORD.toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, PASSWORD.toCharArray());
        TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
        trusted.init(store);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
        return context;
    }
}
