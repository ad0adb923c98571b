package dev.liveset.io.libvirt;

import com.sun.jna.Native;
import com.sun.jna.Pointer;
import dev.liveset.IoReason;
import dev.liveset.VmId;
import dev.liveset.io.libvirt.StartProblem.Effect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One check of whether this host has everything that a start of a domain needs. It locks and changes nothing. */
final class StartCheck {
    private static final String AS_ON_OTHERS = " as on the other hosts.";
    /** libvirt's numbers for what a secret is used for. */
    private static final Map<String, Integer> SECRET_USES = Map.of("passphrase", 1, "ceph", 2, "iscsi", 3);

    private static final int CPU_INCOMPATIBLE = 0;

    private final LibvirtHost host;
    private final Xml domain;
    private final Set<StartProblem> problems = new LinkedHashSet<>();
    private final Set<Path> images = new LinkedHashSet<>();
    private final Set<String> filters = new HashSet<>();

    private StartCheck(LibvirtHost host, Xml domain) {
        this.host = host;
        this.domain = domain;
    }

    /** Throws if libvirtd does not answer. */
    static StartCheck of(LibvirtHost host, Xml domain) throws IOException, InterruptedException {
        StartCheck check = new StartCheck(host, domain);
        for (Xml device : domain.child("devices").children()) {
            check.device(device);
            check.secrets(device);
        }
        for (String part : List.of("kernel", "initrd", "dtb", "loader")) {
            check.file("the " + part + " file", domain.child("os").child(part).content());
        }
        check.machine();
        check.name();
        return check;
    }

    /** Checks a VM of the shared directory, including the state that its last run has left. */
    static StartCheck ofShared(LibvirtHost host, VmId vm) throws IOException, InterruptedException {
        Xml definition = host.files.parse(vm);
        StartCheck check = of(host, definition);
        try {
            host.firmware.check(definition);
            Optional<RunRecord> record = host.files.record(vm);
            if (record.isPresent()) {
                host.firmware.checkStamps(definition, record.get(), host.files.recordPath(vm));
            }
            new DomainHome(vm, host, warning -> {}).resumesCopy(definition);
        } catch (LibvirtException e) {
            throw e;
        } catch (IOException e) {
            check.lacks(e.getMessage(), "");
        }
        return check;
    }

    List<StartProblem> problems() {
        return List.copyOf(problems);
    }

    /** The files and devices that hold the guest's data, without removable media. */
    List<Path> images() {
        return List.copyOf(images);
    }

    boolean usesCeph() {
        return Disk.of(domain).stream()
                .anyMatch(
                        disk -> disk.xml().child("source").attribute("protocol").equals("rbd"));
    }

    private void lacks(String what, String fix) {
        // libvirt's mock driver, on which the pool can be tried out, starts any domain.
        problems.add(
                new StartProblem(domain.attribute("type").equals("test") ? Effect.RISK : Effect.NOT_HERE, what, fix));
    }

    /** A lookup also finds nothing if the connection broke, which must not count as an answer. */
    private <T> T ask(LibvirtLink.Work<T> lookup) throws IOException, InterruptedException {
        return host.libvirtd.ask(connection -> {
            T answer = lookup.with(connection);
            Domains.ping(connection);
            return answer;
        });
    }

    private void device(Xml device) throws IOException, InterruptedException {
        Xml source = device.child("source");
        switch (device.name()) {
            case "disk" -> disk(new Disk(device));
            case "interface" -> networkCard(device);
            case "hostdev" -> hostDevice(device);
            case "filesystem" -> file("the shared directory", source.attribute("dir"));
            case "input" -> file("the input device", source.attribute("evdev") + source.attribute("dev"));
            case "rng" -> file("the random source", device.child("backend").content());
            default -> file("the host device", device.attribute("type").equals("dev") ? source.attribute("path") : "");
        }
    }

    private void file(String what, String name) {
        if (StaleDisks.path(name).filter(Files::notExists).isPresent()) {
            lacks(what + " " + name + " does not exist", "Provide it under the same path" + AS_ON_OTHERS);
        }
    }

    private void hostDevice(Xml device) {
        HostDevices.missing(device, Path.of("/sys"))
                .ifPresent(name -> lacks(
                        name + " does not exist", "Remove it from the VM, or limit the VM to the hosts that have it."));
    }

    private void disk(Disk disk) throws IOException, InterruptedException {
        if (disk.xml().child("source").attribute("startupPolicy").equals("optional")) {
            return;
        }
        hostDevice(disk.xml());
        Set<Path> chain = new LinkedHashSet<>();
        for (Xml layer = disk.xml(); layer.has("source"); layer = layer.child("backingStore")) {
            Optional<Path> image = locate(layer.child("source"));
            // Where the definition's chain ends, libvirt reads the rest from the images.
            boolean continues = !layer.has("backingStore")
                    && (layer.child("driver").attribute("type")
                                    + layer.child("format").attribute("type"))
                            .equals("qcow2");
            while (image.isPresent() && chain.add(image.get().normalize()) && continues) {
                image = Overlays.backingOf(image.get());
            }
        }
        chain.forEach(image -> image(disk, image));
        String cache = disk.xml().child("driver").attribute("cache");
        // Xen's driver has no such rule.
        if (disk.keepsWrites()
                && !chain.isEmpty()
                && !domain.attribute("type").equals("xen")
                && !List.of("none", "directsync").contains(cache)) {
            problems.add(new StartProblem(
                    Effect.RISK,
                    "the host caches the disk " + disk.target() + ", so libvirt may refuse to migrate the VM",
                    "Set cache='none' on its <driver> with virsh edit, and restart the VM."));
        }
    }

    private void image(Disk disk, Path image) {
        file(disk.isRemovable() ? "the ISO file" : "the disk", image.toString());
        if (!disk.isRemovable() && Files.exists(image)) {
            images.add(image);
            if (Files.isRegularFile(image) && host.firmware.isLeftBehind(image)) {
                problems.add(new StartProblem(
                        Effect.ONLY_HERE,
                        "no other host can reach its disk " + image,
                        "Move the disk to shared storage."));
            }
        }
    }

    /** Returns the path behind a {@code <source>}, if it has one. */
    private Optional<Path> locate(Xml source) throws IOException, InterruptedException {
        if (source.has("host")) {
            servers(source);
        }
        if (source.attribute("pool").isEmpty()) {
            return StaleDisks.path(source.attribute("file")
                    + source.attribute("dev")
                    + source.attribute("dir")
                    + source.attribute("path"));
        }
        Optional<String> path = ask(connection -> volume(connection, source));
        if (path.isEmpty()) {
            lacks(
                    "libvirt has no volume " + source.attribute("pool") + "/" + source.attribute("volume"),
                    "Define, start and refresh that storage pool" + AS_ON_OTHERS);
        }
        return path.flatMap(StaleDisks::path);
    }

    private static Optional<String> volume(long connection, Xml source) throws LibvirtException {
        long pool = SetupCalls.virStoragePoolLookupByName(connection, source.attribute("pool"));
        if (pool == 0) {
            return Optional.empty();
        }
        long volume = SetupCalls.virStorageVolLookupByName(pool, source.attribute("volume"));
        SetupCalls.virStoragePoolFree(pool);
        if (volume == 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(Libvirt.text(SetupCalls.virStorageVolGetPath(volume), "libvirt cannot locate a volume"));
        } finally {
            SetupCalls.virStorageVolFree(volume);
        }
    }

    private void servers(Xml source) {
        String trouble = "";
        for (Xml server : source.all("host")) {
            if (!server.attribute("socket").isEmpty()) {
                file("the disk's socket", server.attribute("socket")); // A local server may accept only one client.
                return;
            }
            try {
                DiskAccess.connect(source.attribute("protocol"), server);
                return;
            } catch (IOException e) {
                trouble = "the disk server " + server.attribute("name") + " cannot be reached: " + IoReason.of(e);
            }
        }
        lacks(trouble, "Check this host's storage network.");
    }

    private void secrets(Xml element) throws IOException, InterruptedException {
        boolean isSecret = element.name().equals("secret");
        String uuid = element.attribute(isSecret ? "uuid" : "secret"); // A TPM names its secret in an attribute.
        String usage = isSecret ? element.attribute("usage") : "";
        int use = SECRET_USES.getOrDefault(element.attribute("type"), 0);
        if (!(uuid + usage).isEmpty()
                && !ask(connection -> hasValue(
                        uuid.isEmpty()
                                ? SetupCalls.virSecretLookupByUsage(connection, use, usage)
                                : SetupCalls.virSecretLookupByUUIDString(connection, uuid)))) {
            lacks(
                    "libvirt lacks the secret " + uuid + usage + " or its value",
                    "Add it with virsh secret-define and secret-set-value," + AS_ON_OTHERS);
        }
        for (Xml child : element.children()) {
            secrets(child);
        }
    }

    /** libvirt does not say whether a private secret has a value. */
    private static boolean hasValue(long secret) {
        if (secret == 0) {
            return false;
        }
        long[] size = new long[1];
        long value = SetupCalls.virSecretGetValue(secret, size, 0);
        boolean exists = value != 0 || Libvirt.virGetLastErrorCode() != Libvirt.NO_SECRET;
        if (value != 0) {
            new Pointer(value).clear(size[0]);
            Native.free(value);
        }
        SetupCalls.virSecretFree(secret);
        return exists;
    }

    private void networkCard(Xml card) throws IOException, InterruptedException {
        Xml source = card.child("source");
        String device = source.attribute("bridge") + source.attribute("dev");
        if (card.attribute("type").equals("network")) {
            ask(connection -> network(connection, source.attribute("network"))).ifPresent(problems::add);
        } else if (List.of("bridge", "direct").contains(card.attribute("type"))
                && !Files.exists(Path.of("/sys/class/net", device))) {
            lacks("the network device " + device + " does not exist", "Create it" + AS_ON_OTHERS);
        }
        hostDevice(card);
        filtersOf(card);
    }

    private static Optional<StartProblem> network(long connection, String name) {
        String what = "the libvirt network " + name;
        String fix = "Set it up as on the other hosts, with virsh net-define, net-start and net-autostart.";
        long network = SetupCalls.virNetworkLookupByName(connection, name);
        if (network == 0) {
            return Optional.of(new StartProblem(Effect.NOT_HERE, what + " does not exist", fix));
        }
        int[] autostart = new int[1];
        boolean isActive = SetupCalls.virNetworkIsActive(network) == 1;
        SetupCalls.virNetworkGetAutostart(network, autostart);
        SetupCalls.virNetworkFree(network);
        if (!isActive) {
            return Optional.of(new StartProblem(Effect.NOT_HERE, what + " is not running", fix));
        }
        return autostart[0] == 0
                ? Optional.of(new StartProblem(Effect.RISK, what + " does not start at boot", fix))
                : Optional.empty();
    }

    /** A filter may include others. */
    private void filtersOf(Xml user) throws IOException, InterruptedException {
        for (Xml reference : user.all("filterref")) {
            String name = reference.attribute("filter");
            if (filters.add(name)) {
                Optional<String> filter = ask(connection -> filter(connection, name));
                if (filter.isPresent()) {
                    filtersOf(Xml.parse("the network filter " + name, filter.get()));
                } else {
                    lacks("libvirt has no network filter " + name, "Add it with virsh nwfilter-define," + AS_ON_OTHERS);
                }
            }
        }
    }

    private static Optional<String> filter(long connection, String name) throws LibvirtException {
        long filter = SetupCalls.virNWFilterLookupByName(connection, name);
        if (filter == 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    Libvirt.text(SetupCalls.virNWFilterGetXMLDesc(filter, 0), "libvirt cannot describe a filter"));
        } finally {
            SetupCalls.virNWFilterFree(filter);
        }
    }

    /** Only QEMU's driver can say which machines and CPUs it provides. */
    private void machine() throws IOException, InterruptedException {
        if (!ask(Domains::driver).equals("QEMU")) {
            return;
        }
        String emulator = orNull(domain.child("devices").child("emulator").content());
        String arch = orNull(domain.child("os").child("type").attribute("arch"));
        String machine = orNull(domain.child("os").child("type").attribute("machine"));
        String type = orNull(domain.attribute("type"));
        Xml offered;
        try {
            offered = Xml.parse(
                    "libvirt's capabilities",
                    ask(connection -> Libvirt.text(
                            SetupCalls.virConnectGetDomainCapabilities(connection, emulator, arch, machine, type, 0),
                            "libvirt cannot provide its machine")));
        } catch (LibvirtException e) {
            if (e.outcome() != LibvirtException.Outcome.REFUSED) {
                throw e;
            }
            lacks(e.getMessage(), "Install the same QEMU" + AS_ON_OTHERS);
            return;
        }
        if (domain.child("os").attribute("firmware").equals("efi")
                && offered.child("os").child("enum").all("value").stream()
                        .noneMatch(value -> value.content().equals("efi"))) {
            lacks("libvirt has no UEFI firmware", "Install it" + AS_ON_OTHERS);
        }
        Xml cpu = domain.child("cpu");
        String model = cpu.child("model").content();
        if (model.isEmpty() || cpu.attribute("mode").startsWith("host")) {
            return;
        }
        boolean isKnown = offered.child("cpu").all("mode").stream()
                .flatMap(mode -> mode.all("model").stream())
                .anyMatch(one -> one.content().equals(model));
        // By default, libvirt lets an emulated CPU lack features.
        boolean isCompared = cpu.attribute("check").isEmpty()
                ? "kvm".equals(type)
                : !cpu.attribute("check").equals("none");
        if (!isKnown
                || isCompared
                        && ask(connection -> SetupCalls.virConnectCompareHypervisorCPU(
                                        connection, emulator, arch, machine, type, cpu.text(), 0))
                                == CPU_INCOMPATIBLE) {
            lacks(
                    "this host cannot provide the CPU model " + model + " with the VM's features",
                    "Choose a model that all hosts support; see virsh hypervisor-cpu-baseline.");
        }
    }

    private static String orNull(String value) {
        return value.isEmpty() ? null : value;
    }

    private void name() throws IOException, InterruptedException {
        String name = domain.child("name").content();
        if (ask(connection -> Domains.named(connection, name))
                .filter(other ->
                        !other.toString().equalsIgnoreCase(domain.child("uuid").content()))
                .isPresent()) {
            lacks("libvirt has a different domain named " + name, "Rename or undefine that domain.");
        }
    }
}
