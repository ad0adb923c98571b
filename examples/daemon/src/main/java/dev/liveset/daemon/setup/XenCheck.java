package dev.liveset.daemon.setup;

import dev.liveset.io.Finding;
import dev.liveset.io.probe.XenHost;
import dev.liveset.member.Problem;
import java.io.IOException;
import java.util.List;

/** Checks what is special about a Xen host. */
final class XenCheck {
    private XenCheck() {}

    static void run(XenHost xen, String uri, XenHost.Managed libvirt, List<Finding> findings)
            throws IOException, InterruptedException {
        xen.xendomains().ifPresent(trouble -> findings.add(Finding.problem(trouble.message(), trouble.advice())));
        if (!xen.hasFixedDom0()) {
            findings.add(Finding.warning(
                    "dom0 has no fixed size, so each start of a guest takes memory from it and can stall Liveset.",
                    "Boot Xen with an option such as dom0_mem=4G,max:4G."));
        }
        if (!uri.startsWith("xen")) {
            findings.add(Finding.problem(
                    "This is a Xen host, but Liveset uses " + uri + ".",
                    "Set libvirt = " + XenHost.LIBVIRT + " in the configuration file."));
            return;
        }
        for (Problem stray : xen.strayGuests(libvirt)) {
            findings.add(Finding.problem(stray.message(), stray.advice()));
        }
        if (findings.isEmpty()) {
            findings.add(Finding.ok("libvirt knows all Xen guests, xendomains is off, and dom0 has a fixed size."));
        }
    }
}
