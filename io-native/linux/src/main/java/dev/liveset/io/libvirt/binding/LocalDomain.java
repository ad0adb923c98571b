package dev.liveset.io.libvirt.binding;

import dev.liveset.VmId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads and changes what this host's libvirtd stores about one domain. */
public final class LocalDomain {
    private static final String UNREADABLE = "libvirt cannot describe the VM";

    /**
     * The domain at one moment.
     *
     * @param text the definition for the next start, including secrets
     * @param runningMib the memory of the running domain, or 0 if it is stopped
     * @param points the snapshots and checkpoints, without their XML
     */
    public record View(
            String text,
            boolean isDefined,
            long runningMib,
            boolean isSaved,
            boolean autostarts,
            List<RestorePoint> points) {
        public boolean isActive() {
            return runningMib > 0;
        }

        public Xml xml() throws IOException {
            return Xml.parse("libvirt's definition of the VM", text);
        }

        public String name() throws IOException {
            return xml().child("name").content();
        }
    }

    private final LibvirtLinks libvirtd;
    private final VmId vm;

    public LocalDomain(LibvirtLinks libvirtd, VmId vm) {
        this.libvirtd = libvirtd;
        this.vm = vm;
    }

    /** Returns empty if libvirtd has no such domain. */
    public Optional<View> view() throws LibvirtException, InterruptedException {
        return libvirtd.ask(connection -> Domains.on(connection, vm, domain -> {
            DomainState state = Domains.find(connection, vm);
            int[] autostart = new int[1];
            Libvirt.checked(Libvirt.virDomainGetAutostart(domain, autostart), UNREADABLE);
            return new View(
                    definition(domain),
                    Libvirt.checked(Libvirt.virDomainIsPersistent(domain), UNREADABLE) == 1,
                    state == null ? 0 : Math.max(1, state.memoryMib()),
                    Libvirt.checked(Libvirt.virDomainHasManagedSaveImage(domain, 0), UNREADABLE) == 1,
                    autostart[0] != 0,
                    RestorePoint.of(domain, false));
        }));
    }

    /** Whether the domain has stopped because its memory was saved, to any file. */
    public boolean wasSaved() throws LibvirtException, InterruptedException {
        return libvirtd.ask(connection -> Domains.on(connection, vm, domain -> {
                    DomainState state = Domains.state(connection, domain);
                    return state != null && state.wasSaved();
                }))
                .orElse(false);
    }

    private static String definition(long domain) throws LibvirtException {
        return Libvirt.text(Libvirt.virDomainGetXMLDesc(domain, Libvirt.XML_SECURE | Libvirt.XML_INACTIVE), UNREADABLE)
                .strip();
    }

    public List<RestorePoint> points() throws IOException, InterruptedException {
        return libvirtd.ask(connection -> Domains.on(connection, vm, domain -> RestorePoint.of(domain, true)))
                .orElseThrow(() -> LibvirtException.notAsked("the domain has just disappeared"));
    }

    /**
     * Sets the definition for the next start, and returns it as libvirt has completed it. Throws if the domain was edited
     * after {@code seen}, or if libvirtd is working on it.
     */
    public String define(Xml definition, Optional<View> seen) throws IOException, InterruptedException {
        // A domain cannot be renamed while it runs or has saved memory.
        String xml = (seen.isPresent() ? definition.put(seen.get().xml().child("name")) : definition).text();
        return libvirtd.command(connection -> {
            // libvirtd crashes if the definition is replaced while it takes a snapshot.
            if (seen.filter(view -> view.isActive() && view.isDefined()).isPresent()
                    && Domains.isQemu(connection)
                    && Domains.hasJob(connection, vm)) {
                throw LibvirtException.notAsked("a snapshot, backup or migration of the domain is in progress");
            }
            if (!Domains.on(connection, vm, LocalDomain::definition).equals(seen.map(View::text))) {
                throw LibvirtException.notAsked("the domain was edited meanwhile");
            }
            return define(connection, xml, "libvirt did not accept the definition");
        });
    }

    public static String define(long connection, String xml, String refusal) throws LibvirtException {
        long domain = Libvirt.virDomainDefineXML(connection, xml);
        if (domain == 0) {
            throw LibvirtException.last(refusal);
        }
        try {
            return definition(domain);
        } finally {
            Libvirt.virDomainFree(domain);
        }
    }

    public void add(RestorePoint point) throws LibvirtException, InterruptedException {
        change(point::defineIn);
    }

    public void forgetPoints() throws LibvirtException, InterruptedException {
        change(RestorePoint::forgetAll);
    }

    /** Removes the domain from this host. Its images, UEFI variables and TPM state stay. */
    public void undefine(View view) throws IOException, InterruptedException {
        Xml xml = view.xml();
        boolean losesTpm = xml.child("devices").all("tpm").stream()
                .anyMatch(tpm ->
                        !tpm.child("backend").attribute("persistent_state").equals("yes"));
        forgetPoints();
        change(domain -> {
            int keep = Libvirt.UNDEFINE_KEEP_NVRAM | (losesTpm ? Libvirt.UNDEFINE_KEEP_TPM : 0);
            boolean isQemu = Domains.isQemu(Libvirt.virDomainGetConnect(domain));
            Libvirt.checked(
                    Libvirt.virDomainUndefineFlags(domain, Libvirt.UNDEFINE_MANAGED_SAVE | (isQemu ? keep : 0)),
                    "libvirt did not remove its old definition");
        });
    }

    public void autostart(boolean on) throws LibvirtException, InterruptedException {
        change(domain -> Libvirt.checked(
                Libvirt.virDomainSetAutostart(domain, on ? 1 : 0), "libvirt did not change its autostart"));
    }

    public void discardSavedMemory() throws LibvirtException, InterruptedException {
        change(domain -> Libvirt.checked(
                Libvirt.virDomainManagedSaveRemove(domain, 0), "libvirt did not discard its outdated saved memory"));
    }

    public void unmark() throws LibvirtException, InterruptedException {
        change(domain -> Libvirt.checked(Domains.unmarkRun(domain), "libvirt did not remove the pool's mark"));
    }

    private void change(Domains.Visitor change) throws LibvirtException, InterruptedException {
        libvirtd.command(connection -> Domains.on(connection, vm, domain -> {
            change.visit(domain);
            return true;
        }));
    }
}
