package dev.liveset.io.libvirt.checks;

import dev.liveset.io.libvirt.binding.Domains;
import dev.liveset.io.libvirt.binding.Libvirt;
import dev.liveset.io.libvirt.binding.LibvirtException;
import dev.liveset.io.libvirt.binding.LibvirtLinks;
import dev.liveset.io.libvirt.binding.SetupCalls;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.HomeRecord;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets libvirt build the command line of a start, which only QEMU's driver does. libvirtd logs each refusal as an error,
 * so a refused definition is tried ever more rarely while nothing is seen to change.
 */
final class DryRuns {
    private static final long LONGEST_PAUSE_NANOS = 600_000_000_000L;

    private record Refusal(String reason, String circumstances, long firstNanos, long lastNanos) {
        boolean holdsAt(long nanos) {
            return nanos - lastNanos < Math.min(lastNanos - firstNanos, LONGEST_PAUSE_NANOS);
        }
    }

    private final LibvirtLinks libvirtd;
    private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();

    DryRuns(LibvirtLinks libvirtd) {
        this.libvirtd = libvirtd;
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
        if (former != null && former.holdsAt(now) && former.circumstances.equals(circumstances(otherProblems))) {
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
            refusals.values().removeIf(old -> now - old.lastNanos > 2 * LONGEST_PAUSE_NANOS);
            if (!e.isNoSecret()) { // libvirtd does not log that, and nothing else would show the fix.
                refusals.put(
                        key,
                        new Refusal(
                                e.getMessage(),
                                circumstances(otherProblems),
                                former == null ? now : former.firstNanos,
                                now));
            }
            return Optional.of(e.getMessage());
        }
    }

    /** The capabilities change when QEMU gets new machine types, for example. */
    private String circumstances(String otherProblems) throws IOException, InterruptedException {
        return HomeRecord.digest(otherProblems + Domains.capabilities(libvirtd));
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
