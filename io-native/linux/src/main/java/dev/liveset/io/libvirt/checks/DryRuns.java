package dev.liveset.io.libvirt.checks;

import dev.liveset.io.libvirt.binding.Domains;
import dev.liveset.io.libvirt.binding.Libvirt;
import dev.liveset.io.libvirt.binding.LibvirtException;
import dev.liveset.io.libvirt.binding.LibvirtLinks;
import dev.liveset.io.libvirt.binding.SetupCalls;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.HomeRecord;
import dev.liveset.io.libvirt.home.LibvirtHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets libvirt build the command line of a start, which only QEMU's driver does. libvirtd logs each refusal as an error,
 * so a refused definition is tried again only after a change of the host.
 */
final class DryRuns {
    /** A refusal that nobody has asked about for this long is of a definition that has changed. */
    private static final long FORGOTTEN_NANOS = 3_600_000_000_000L;

    /** These change when libvirtd restarts, or a program or firmware is installed. */
    private static final List<String> SIGNS_OF_A_REPAIR = List.of(
            "run/libvirt/qemu/driver.pid",
            "var/lib/dpkg/status",
            "usr/bin",
            "usr/share/qemu/firmware",
            "etc/qemu/firmware");

    private record Refusal(String reason, String circumstances, long askedNanos) {}

    private final LibvirtLinks libvirtd;
    private final Path root;
    private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();

    DryRuns(LibvirtHost host) {
        libvirtd = host.libvirtd;
        root = host.paths.root();
    }

    /**
     * Returns why libvirt would not start the domain.
     *
     * @param otherProblems what else the host lacks, which may be the cause
     */
    Optional<String> refusal(Xml domain, String otherProblems) throws IOException, InterruptedException {
        String xml = withoutSideEffects(domain).text();
        String key = HomeRecord.digest(xml);
        long now = System.nanoTime();
        Refusal former = refusals.get(key);
        if (former != null && former.circumstances.equals(circumstances(otherProblems))) {
            refusals.put(key, new Refusal(former.reason, former.circumstances, now));
            return Optional.of(former.reason);
        }
        refusals.remove(key);
        try {
            libvirtd.ask(connection -> Domains.isQemu(connection)
                    ? Libvirt.text(
                            SetupCalls.virConnectDomainXMLToNative(connection, "qemu-argv", xml, 0),
                            "libvirt would not start it")
                    : "");
            return Optional.empty();
        } catch (LibvirtException e) {
            if (e.outcome() != LibvirtException.Outcome.REFUSED) {
                throw e;
            }
            refusals.values().removeIf(old -> now - old.askedNanos > FORGOTTEN_NANOS);
            if (!e.isNoSecret()) { // libvirtd does not log that, and nothing else would show the fix.
                refusals.put(key, new Refusal(e.getMessage(), circumstances(otherProblems), now));
            }
            return Optional.of(e.getMessage());
        }
    }

    /** The capabilities change when QEMU gets new machine types, for example. */
    private String circumstances(String otherProblems) throws IOException, InterruptedException {
        List<Long> times = SIGNS_OF_A_REPAIR.stream()
                .map(name -> root.resolve(name).toFile().lastModified())
                .toList();
        return HomeRecord.digest(otherProblems + times + Domains.capabilities(libvirtd));
    }

    /**
     * libvirt would connect each network card and run its script, so those are left out. So are host devices and numad's
     * placement, which only a real start resolves.
     */
    private static Xml withoutSideEffects(Xml domain) {
        Xml tried = domain.put(domain.child("devices").without("hostdev").without("interface"));
        if (HostResources.asksNumad(domain)) {
            tried = tried.without("numatune");
            tried = tried.has("vcpu") ? tried.put(tried.child("vcpu").with("placement", "static")) : tried;
        }
        if (tried.child("cpu").attribute("check").equals("full")) {
            tried = tried.put(tried.child("cpu").with("check", "partial")); // A full check needs a running QEMU.
        }
        return tried;
    }
}
