package dev.liveset.io.libvirt.home;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.LocalDomain;
import dev.liveset.io.libvirt.binding.LocalDomain.View;
import dev.liveset.io.libvirt.binding.RestorePoint;
import dev.liveset.io.libvirt.files.HomeRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Removes a domain from a host that is not its home, and keeps a copy of whatever the pool does not know. */
final class FormerHome {
    private final VmId vm;
    private final LibvirtHost host;
    private final LocalDomain domain;
    private final VmWarnings warnings;

    /** The definition that this host gave libvirt last, which is therefore nobody's edit. */
    private volatile String ownDefinition = "";

    FormerHome(VmId vm, LibvirtHost host, LocalDomain domain, VmWarnings warnings) {
        this.vm = vm;
        this.host = host;
        this.domain = domain;
        this.warnings = warnings;
    }

    String onDefined(String definition) {
        ownDefinition = definition;
        return definition;
    }

    /** Returns an empty string unless the domain here was defined by this process. */
    String ownDefinition() {
        return ownDefinition;
    }

    boolean isKnown(HomeRecord record, View view) {
        return record.knows(view.text()) || view.text().equals(ownDefinition);
    }

    /** Touches the shared storage only if the domain has something that the record lacks. */
    void remove(HomeRecord record, View view) throws IOException, InterruptedException {
        keepUnknownDefinition(record, view);
        if (!view.points().stream().map(RestorePoint::key).allMatch(record::knows)) {
            warnings.always("had snapshots or checkpoints here that the pool lacks. Their descriptions are now in "
                    + keepPoints(domain.points()));
        }
        domain.undefine(view);
        ownDefinition = "";
    }

    void keepUnknownDefinition(HomeRecord record, View view) throws IOException {
        if (!isKnown(record, view)
                && !view.text().equals(host.files.parse(vm).text().strip())) {
            warnings.accept("had a definition on this host that differs from the pool's. The local one was saved in "
                    + keep("replaced", view.text()) + ". Edit a VM only on the host that ran it last");
        }
    }

    Path keepPoints(List<RestorePoint> points) throws IOException {
        return keep(
                "replaced-points",
                points.stream().map(point -> point.xml() + "\n").collect(Collectors.joining()));
    }

    private Path keep(String ending, String text) throws IOException {
        try {
            return host.files.keepCopy(vm, ending, text);
        } catch (IOException e) {
            return host.copies.write(vm, ending, text); // A full share must not leave a second definition behind.
        }
    }
}
