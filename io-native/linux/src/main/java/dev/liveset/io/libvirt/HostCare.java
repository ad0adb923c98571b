package dev.liveset.io.libvirt;

import dev.liveset.LivesetException;
import dev.liveset.internal.IoReason;
import dev.liveset.io.libvirt.binding.LibvirtException;
import dev.liveset.io.libvirt.checks.StartHook;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.io.machine.XenHost;
import dev.liveset.member.Problem;
import java.io.IOException;
import java.util.Optional;

/**
 * Keeps the hook installed, and the adapter's files private. What would let a VM run twice is an error while the host is
 * set up. Later it is only reported, because a process that refused to take over would leave the watchdog to fire.
 */
final class HostCare {
    private final LibvirtHost host;
    private final StartHook hook;
    private final boolean installsHook;

    private boolean isHookCurrent;
    private boolean isHookLoaded = true;
    private boolean hasCaughtUp;

    /** @param installsHook if false, only a hook that is already there is kept up to date */
    HostCare(LibvirtHost host, StartHook hook, boolean installsHook) {
        this.host = host;
        this.hook = hook;
        this.installsHook = installsHook;
    }

    /** Throws a {@link LivesetException} unless the host is fit to join a pool. */
    void setUp() {
        try {
            Optional<String> xendomains = xendomains();
            if (xendomains.isPresent()) {
                throw new LivesetException(LivesetException.Code.INVALID_CONFIG, xendomains.get());
            }
            keepHook();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new LivesetException(LivesetException.Code.INVALID_CONFIG, trouble(e), e);
        }
    }

    static String trouble(IOException e) {
        return "The libvirt hook, which keeps a VM from being started twice, cannot be installed or updated: "
                + IoReason.of(e) + ". Run Liveset as root, or do without the hook: withoutHook() in Java, no-hook in"
                + " the daemon's settings.";
    }

    private Optional<String> xendomains() throws IOException {
        Optional<XenHost> xen = XenHost.find(host.paths.root());
        Optional<Problem> enabled = xen.isPresent() ? xen.get().xendomains() : Optional.empty();
        return enabled.map(problem -> problem.message() + " " + problem.advice());
    }

    private synchronized void writeHook() throws IOException {
        boolean isInstalled = hook.isInstalled();
        if (isInstalled ? !isHookCurrent : installsHook && hook.seesLibvirtd()) {
            hook.write();
            isHookCurrent = true;
            isHookLoaded &= isInstalled;
        }
    }

    /** Installs the hook if it is missing, and makes libvirtd load it as soon as that answers. */
    synchronized void keepHook() throws IOException, InterruptedException {
        writeHook();
        if (!isHookLoaded && answers()) {
            hook.load();
            isHookLoaded = true;
            if (host.paths.root().getNameCount() > 0) {
                host.pool.warn(null, "The libvirt hook is installed, but takes effect only when you reload libvirtd.");
            }
        }
    }

    private boolean answers() throws InterruptedException {
        try {
            return host.libvirtd.ask(connection -> true);
        } catch (LibvirtException e) {
            return false;
        }
    }

    /** Deals once with what an earlier release has allowed. May block on the shared storage. */
    void catchUp() {
        try {
            // Until the host has joined, the share may not be mounted, and a warning reaches only the log.
            if (!hasCaughtUp && !host.pool.isOut()) {
                hasCaughtUp = true;
                xendomains().ifPresent(sentence -> host.pool.warn(null, sentence));
                host.copies.tighten();
                host.files.tighten();
            }
        } catch (IOException e) {
            // The start check reports a directory that cannot be read.
        }
    }
}
