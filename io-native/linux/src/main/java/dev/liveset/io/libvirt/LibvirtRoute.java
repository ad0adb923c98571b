package dev.liveset.io.libvirt;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of another host for a live migration. This host's libvirtd makes the connection, so the certificates,
 * keys and host names must work from this host.
 *
 * @param libvirtd the URI of the destination's libvirtd, for example {@code qemu+tls://h2/system}
 * @param memory the URI to which the guest's memory is sent, for example {@code tcp://10.0.1.2}; it travels in
 *     clear there. Null tunnels it through the connection to {@code libvirtd}. Migrations take turns at a {@code unix:} socket. With a fixed port, set
 *     {@code moves-at-once} to 1, or a second migration fails
 */
@NullMarked
public record LibvirtRoute(String libvirtd, @Nullable String memory) {
    public LibvirtRoute {
        if (libvirtd == null || !libvirtd.contains("://")) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "The address of a host's libvirtd is a URI such as qemu+tls://h2/system, not '" + libvirtd + "'.");
        }
    }

    /**
     * Returns a route to the libvirtd at the given URI. The route has no {@link #memory} address, so the guest's
     * memory goes through that connection, and is encrypted if the connection is.
     */
    public static LibvirtRoute to(String libvirtd) {
        return new LibvirtRoute(libvirtd, null);
    }
}
