package dev.liveset.io.libvirt;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of another host for a live migration. This host's libvirtd makes the connection, so the certificates,
 * keys and host names must work from this host.
 *
 * @param libvirtd the URI of the destination's libvirtd, for example {@code qemu+tls://h2/system}
 * @param memory the URI to which the guest's memory is sent. Null tunnels it through the connection to {@code libvirtd}.
 *     QEMU {@linkplain #withTls encrypts it} for {@code tls://h2}. To any other URI, such as {@code tcp://10.0.1.2}, it
 *     travels in clear. Migrations take turns at a {@code unix:} socket. With a fixed port, set {@code moves-at-once} to 1,
 *     or a second migration fails
 */
@NullMarked
public record LibvirtRoute(String libvirtd, @Nullable String memory) {
    private static final String TLS = "tls:";
    private static final Pattern TLS_URI =
            Pattern.compile("tls://([\\w.-]+|\\[[0-9a-f:.]+])(:[1-9]\\d{0,4})?/?", Pattern.CASE_INSENSITIVE);

    public LibvirtRoute {
        if (libvirtd == null || !libvirtd.contains("://")) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "The address of a host's libvirtd is a URI such as qemu+tls://h2/system, not '" + libvirtd + "'.");
        }
        if (isTls(memory) && !TLS_URI.matcher(memory).matches()) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "The address for a migration with TLS is a URI such as tls://h2, not '" + memory + "'.");
        }
        if (isTls(memory) && libvirtd.startsWith("xen")) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "Xen cannot send a guest's memory with TLS; leave out '" + memory + "' to use the tunnel.");
        }
    }

    private static boolean isTls(@Nullable String uri) {
        return uri != null && uri.regionMatches(true, 0, TLS, 0, TLS.length());
    }

    /**
     * Returns a route to the libvirtd at the given URI. The route has no {@link #memory} address, so the guest's
     * memory goes through that connection, and is encrypted if the connection is.
     */
    public static LibvirtRoute to(String libvirtd) {
        return new LibvirtRoute(libvirtd, null);
    }

    /**
     * Returns a route on which QEMU sends the memory itself, with TLS and in parallel streams. That is faster than the
     * tunnel, but each host needs <a href="{@docRoot}/manual/MIGRATION.html">certificates and open ports</a>. Without
     * them a migration fails, and the VM keeps running.
     *
     * @param address the destination's name or IP address, as its certificate has it; an IPv6 address in brackets
     */
    public LibvirtRoute withTls(String address) {
        return new LibvirtRoute(libvirtd, TLS + "//" + address);
    }

    /** Returns whether QEMU sends the memory with its own TLS. */
    public boolean usesTls() {
        return isTls(memory);
    }

    /** Returns {@link #memory} as libvirt takes it, which learns of TLS from a flag. */
    @Nullable
    String migrateUri() {
        return usesTls() ? "tcp:" + memory.substring(TLS.length()) : memory;
    }

    /** Returns the name that the destination's certificate must have, if the route {@link #usesTls}. */
    String tlsName() {
        return TLS_URI.matcher(memory).replaceFirst("$1");
    }
}
