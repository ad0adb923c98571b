package dev.liveset.io.libvirt;

import com.sun.jna.Native;
import com.sun.jna.Pointer;
import dev.liveset.Internal;
import dev.liveset.VmId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Hands libvirt domains over to the pool, and checks whether this host could start them. For administration tools.
 *
 * @hidden
 */
@Internal
public final class LibvirtSetup implements AutoCloseable {
    private static final long KIB = 1024;

    private final Path definitions;
    private final DomainFile files;
    private final FirmwareState firmware;
    private final LibvirtLink libvirtd;

    /**
     * A domain that this host's libvirtd knows, or that only has a definition in the shared directory.
     *
     * @param images the files and devices that hold the guest's data, without removable media
     * @param xml its definition, including secrets
     * @hidden
     */
    @Internal
    public record Domain(VmId id, long memoryMib, boolean runsHere, List<Path> images, String xml) {}

    /**
     * Throws {@link dev.liveset.LivesetException} if the libvirt library is not installed.
     *
     * @param patience how long to wait for a connection to libvirtd
     */
    public LibvirtSetup(Path definitions, String uri, Duration patience) {
        Libvirt.require();
        this.definitions = definitions;
        files = new DomainFile(definitions);
        firmware = FirmwareState.of(definitions, uri);
        libvirtd = new LibvirtLink(uri, patience, null);
    }

    /** Throws with libvirt's reason unless its daemon accepts a connection. */
    public void connect() throws IOException, InterruptedException {
        boolean unused = libvirtd.run(connection -> true);
    }

    /** Whether this host's libvirtd is running or starting the domain. */
    public boolean runs(VmId vm) throws IOException, InterruptedException {
        return libvirtd.run(connection -> Domains.find(connection, vm)) != null;
    }

    /** Returns the VMs that have a definition in the shared directory, by name. */
    public Map<String, VmId> shared() throws IOException {
        return files.names();
    }

    /** Returns the VM as the shared directory defines it. */
    public Domain shared(VmId vm) throws IOException {
        return domain(vm, files.parse(vm), false, 0);
    }

    /**
     * Returns the domain with this name from this host's libvirtd.
     *
     * @throws IOException if the pool could not start the domain without losing some of its state
     */
    public Optional<Domain> local(String name) throws IOException, InterruptedException {
        record Found(VmId id, boolean runs, boolean isSaved, String next, String now) {}
        Found found = libvirtd.run(connection -> {
            long domain = SetupCalls.virDomainLookupByName(connection, name);
            if (domain == 0) {
                LibvirtException failure = LibvirtException.last("libvirt cannot look for the VM");
                if (failure.isNoDomain()) {
                    return null;
                }
                throw failure;
            }
            try {
                return new Found(
                        Domains.id(domain),
                        SetupCalls.virDomainIsActive(domain) == 1,
                        SetupCalls.virDomainHasManagedSaveImage(domain, 0) == 1,
                        xml(domain, SetupCalls.XML_INACTIVE),
                        xml(domain, 0));
            } finally {
                Libvirt.virDomainFree(domain);
            }
        });
        if (found == null) {
            return Optional.empty();
        }
        if (found.id().equals(Domains.CONTROL_DOMAIN)) {
            throw new IOException("it is Xen's control domain, not a guest");
        }
        if (found.isSaved()) {
            throw new IOException(
                    "it is suspended to disk, and a start by the pool would discard that state; resume it first");
        }
        Xml next = Xml.parse("its definition", found.next());
        firmware.check(next);
        return Optional.of(domain(found.id(), next, found.runs(), memoryMib(Xml.parse("its state", found.now()))));
    }

    private static String xml(long domain, int flags) throws LibvirtException {
        long text = Libvirt.virDomainGetXMLDesc(domain, Libvirt.XML_SECURE | flags);
        if (text == 0) {
            throw LibvirtException.last("libvirt cannot describe the VM");
        }
        String xml = new Pointer(text).getString(0, "UTF-8");
        Native.free(text);
        return xml;
    }

    private static Domain domain(VmId id, Xml xml, boolean runsHere, long leastMib) {
        List<Path> images = new ArrayList<>();
        for (Disk disk : Disk.of(xml)) {
            images.addAll(disk.isRemovable() ? List.of() : paths(disk));
        }
        return new Domain(id, Math.max(leastMib, memoryMib(xml)), runsHere, images, xml.text());
    }

    private static List<Path> paths(Disk disk) {
        List<Path> paths = new ArrayList<>();
        StaleDisks.path(disk.image()).ifPresent(paths::add);
        disk.backingImages().forEach(image -> StaleDisks.path(image).ifPresent(paths::add));
        return paths;
    }

    /** libvirt always reports KiB. Returns 0 for a hand-written definition with any other unit. */
    private static long memoryMib(Xml domain) {
        Xml memory = domain.child("memory");
        boolean isKib = List.of("", "KiB").contains(memory.attribute("unit"))
                && memory.content().matches("[0-9]{1,15}");
        return isKib ? (Long.parseLong(memory.content()) + KIB - 1) / KIB : 0;
    }

    /** Writes the definition to the shared directory, and returns true, unless it is already there. */
    public boolean share(Domain domain) throws IOException {
        if (files.exists(domain.id())) {
            return false;
        }
        // The definition may contain the console password.
        Path model = Files.createTempFile(
                definitions,
                ".",
                ".tmp",
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try {
            DurableFile.replace(file(domain.id()), domain.xml(), model, () -> {});
        } finally {
            Files.deleteIfExists(model);
        }
        return true;
    }

    /** Undoes {@link #share}. */
    public void unshare(VmId vm) throws IOException {
        Files.deleteIfExists(file(vm));
    }

    private Path file(VmId vm) {
        return definitions.resolve(vm + ".xml");
    }

    /**
     * Removes this host's own definition of the domain, so that libvirt cannot start a second copy. A running domain
     * keeps running. libvirt refuses if that would lose snapshots or checkpoints.
     */
    public void undefine(Domain domain) throws IOException, InterruptedException {
        Xml xml = Xml.parse("its definition", domain.xml());
        int flags = (xml.child("os").has("nvram") ? SetupCalls.UNDEFINE_KEEP_NVRAM : 0)
                | (xml.child("devices").has("tpm") ? SetupCalls.UNDEFINE_KEEP_TPM : 0);
        boolean unused = libvirtd.run(connection -> Domains.with(
                connection,
                domain.id(),
                "libvirt refused",
                found -> SetupCalls.virDomainIsPersistent(found) == 1
                        ? SetupCalls.virDomainUndefineFlags(found, flags)
                        : 0));
    }

    /**
     * Checks that this host has the disks, media and networks of a VM in the shared directory.
     *
     * @param problems receives each problem and its fix
     */
    public void check(VmId vm, BiConsumer<String, String> problems) throws IOException, InterruptedException {
        Xml xml = files.parse(vm);
        for (Disk disk : Disk.of(xml)) {
            checkDisk(disk, file(vm), problems);
            if (!xml.attribute("type").equals("xen")) { // Xen's driver has no such rule.
                checkCache(disk, file(vm), problems);
            }
        }
        for (Xml card : xml.child("devices").all("interface")) {
            Xml source = card.child("source");
            String device = source.attribute("bridge") + source.attribute("dev");
            if (card.attribute("type").equals("network")) {
                checkNetwork(source.attribute("network"), problems);
            } else if (List.of("bridge", "direct").contains(card.attribute("type"))
                    && !Files.exists(Path.of("/sys/class/net", device))) {
                problems.accept("the network device " + device + " does not exist", "Create it as on the other hosts.");
            }
        }
        try {
            firmware.check(xml);
        } catch (IOException e) {
            problems.accept(e.getMessage(), "Make that change in " + file(vm) + ".");
        }
    }

    private void checkDisk(Disk disk, Path definition, BiConsumer<String, String> problems)
            throws IOException, InterruptedException {
        Xml source = disk.xml().child("source");
        boolean isOptional = source.attribute("startupPolicy").equals("optional");
        for (Path path : paths(disk)) {
            if (!Files.exists(path) && !isOptional) {
                problems.accept(
                        (disk.isRemovable() ? "the ISO file " : "the disk ") + path + " does not exist",
                        disk.isRemovable()
                                ? "Copy it there, or remove it from " + definition + "."
                                : "Attach its storage under the same path as on the other hosts.");
            }
        }
        if (!source.attribute("pool").isEmpty() && !hasVolume(source.attribute("pool"), source.attribute("volume"))) {
            problems.accept(
                    "libvirt has no volume " + disk.image(),
                    "Define, start and refresh that storage pool as on the other hosts.");
        }
    }

    private static void checkCache(Disk disk, Path definition, BiConsumer<String, String> problems) {
        String cache = disk.xml().child("driver").attribute("cache");
        if (disk.keepsWrites()
                && !paths(disk).isEmpty()
                && !List.of("none", "directsync").contains(cache)) {
            problems.accept(
                    "the host caches the disk " + disk.target() + ", so libvirt may refuse to migrate the VM",
                    "Set cache='none' on its <driver> in " + definition + ", and restart the VM.");
        }
    }

    private boolean hasVolume(String poolName, String name) throws IOException, InterruptedException {
        return libvirtd.run(connection -> {
            long pool = SetupCalls.virStoragePoolLookupByName(connection, poolName);
            long volume = pool == 0 ? 0 : SetupCalls.virStorageVolLookupByName(pool, name);
            if (volume != 0) {
                SetupCalls.virStorageVolFree(volume);
            }
            if (pool != 0) {
                SetupCalls.virStoragePoolFree(pool);
            }
            return volume != 0;
        });
    }

    private void checkNetwork(String name, BiConsumer<String, String> problems)
            throws IOException, InterruptedException {
        String problem = libvirtd.run(connection -> {
            long network = SetupCalls.virNetworkLookupByName(connection, name);
            if (network == 0) {
                return "does not exist";
            }
            int[] autostart = new int[1];
            boolean isActive = SetupCalls.virNetworkIsActive(network) == 1;
            SetupCalls.virNetworkGetAutostart(network, autostart);
            SetupCalls.virNetworkFree(network);
            if (!isActive) {
                return "is not running";
            }
            return autostart[0] == 0 ? "does not start at boot" : "";
        });
        if (!problem.isEmpty()) {
            problems.accept(
                    "the libvirt network " + name + " " + problem,
                    "Set it up as on the other hosts, with virsh net-define, net-start and net-autostart.");
        }
    }

    @Override
    public void close() {
        libvirtd.close();
    }
}
