package dev.liveset.io.libvirt;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Protects the UEFI variables and the TPM state of a VM. By default, libvirt keeps both on the host and silently
 * creates new ones if it finds none. The guest then loses its boot entries and every key sealed in its TPM.
 *
 * <p>The file system type does not prove that all hosts see the same files. So the host that runs the VM writes a
 * random stamp next to the state and into the {@link RunRecord}. A host that finds a different stamp refuses to start
 * the VM.
 */
final class FirmwareState {
    private static final Set<String> LOCAL_FILE_SYSTEMS =
            Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "tmpfs", "overlay");

    /** The location of some state. {@code what} names it in messages. */
    private record Place(String what, Path path, Path stampFile) {}

    private final Path definitions;
    private final Path defaultVariables;
    private final Path defaultTpms;

    /** {@code libvirtState} is the directory in which libvirtd keeps {@code qemu/nvram} and {@code swtpm}. */
    FirmwareState(Path definitions, Path libvirtState, boolean isSession) {
        this.definitions = definitions;
        defaultVariables = libvirtState.resolve("qemu/nvram");
        defaultTpms = libvirtState.resolve(isSession ? "qemu/swtpm" : "swtpm");
    }

    static FirmwareState of(Path definitions, LibvirtPaths paths) {
        return new FirmwareState(definitions, paths.state(), paths.isSession());
    }

    /** Throws, naming the fix, if a stop would delete this domain's state or a failover would leave it behind. */
    void check(Xml domain) throws IOException {
        for (Xml tpm : domain.child("devices").all("tpm")) {
            Xml backend = tpm.child("backend");
            if (backend.attribute("type").equals("passthrough")) {
                throw new IOException("the VM uses the TPM of its host, whose keys a failover would leave behind; use"
                        + " <backend type='emulator' persistent_state='yes'/> with its state on shared storage");
            }
            if (isEmulator(backend) && !backend.attribute("persistent_state").equals("yes")) {
                throw new IOException("libvirt may delete the state of the VM's TPM, with every key in it, when the VM"
                        + " leaves a host; add persistent_state='yes' to the TPM's <backend>, and keep "
                        + tpmPlace(domain, backend).map(Place::path).orElse(defaultTpms)
                        + " on storage that all hosts share");
            }
        }
        Xml os = domain.child("os");
        boolean isUnshared = variablesPlace(domain)
                .map(place -> place.path.startsWith(defaultVariables) && !isOnSharedFileSystem(place.path))
                .orElseGet(() -> hasVariables(os)
                        && !os.child("nvram").has("source")
                        && !isOnSharedFileSystem(defaultVariables));
        if (isUnshared) {
            throw new IOException("the VM's UEFI variables lie in " + defaultVariables
                    + " on one host, where a failover would leave them behind; move its file to storage that all hosts"
                    + " share, and name it in <os> as <nvram>PATH</nvram>");
        }
        for (Place place : places(domain)) {
            if (isLeftBehind(place.path)) {
                throw new IOException("a failover would leave the VM's " + place.what + " behind, because " + place.path
                        + " lies on a local file system; keep it on storage that all hosts share");
            }
        }
    }

    /** Throws if this host does not see the copy of the state that the VM used last. */
    void checkStamps(Xml definition, RunRecord record, Path recordFile) throws IOException {
        for (Place place : places(definition)) {
            String stamp = record.stamps().get(place.path.toString());
            if (stamp != null && !hasStamp(place, stamp)) {
                throw new IOException("this host does not see the " + place.what + " that the VM has used last in "
                        + place.path + "; bring it to storage that all hosts share, with the file "
                        + place.stampFile.getFileName() + ", or delete " + recordFile
                        + " to start with what this host has");
            }
        }
    }

    /**
     * Stamps the state that this running domain uses, and returns the stamps to record. A stamp file keeps the recorded
     * stamp as well as the new one, because this host may die before it records the new one.
     *
     * @param isNewHere whether the domain has just arrived on this host, where the state may be a copy that carries the
     *     recorded stamp
     */
    Map<String, String> stamp(Xml domain, Map<String, String> recorded, boolean isNewHere) {
        Map<String, String> stamps = new TreeMap<>();
        for (Place place : places(domain)) {
            String path = place.path.toString();
            String former = recorded.getOrDefault(path, "");
            if (hasStamp(place, former)) {
                stamps.put(path, former);
            }
            if ((isNewHere || !stamps.containsKey(path)) && Files.exists(place.path)) {
                String stamp = UUID.randomUUID().toString();
                try {
                    DurableFile.replace(place.stampFile, stamp + "\n" + stamps.getOrDefault(path, "") + "\n");
                    stamps.put(path, stamp);
                } catch (IOException e) {
                    // Only libvirtd may write there. Without a stamp, only the file system type is checked.
                }
            }
        }
        return stamps;
    }

    private static boolean hasStamp(Place place, String stamp) {
        try {
            return !stamp.isEmpty()
                    && Files.readAllLines(place.stampFile, StandardCharsets.ISO_8859_1)
                            .contains(stamp);
        } catch (IOException e) {
            return false;
        }
    }

    private List<Place> places(Xml domain) {
        List<Place> places = new ArrayList<>();
        variablesPlace(domain).ifPresent(places::add);
        for (Xml tpm : domain.child("devices").all("tpm")) {
            if (isEmulator(tpm.child("backend"))) {
                tpmPlace(domain, tpm.child("backend")).ifPresent(places::add);
            }
        }
        return places;
    }

    private static boolean isEmulator(Xml backend) {
        return backend.attribute("type").equals("emulator");
    }

    private Optional<Place> tpmPlace(Xml domain, Xml backend) {
        Xml source = backend.child("source");
        if (source.attribute("type").equals("file")) {
            return file("TPM state", source.attribute("path"));
        }
        return StaleDisks.path(source.attribute("path"))
                .or(() -> Optional.of(
                        defaultTpms.resolve(domain.child("uuid").content().toLowerCase(Locale.ROOT))))
                .map(directory -> new Place("TPM state", directory, directory.resolve("liveset.stamp")));
    }

    private static boolean hasVariables(Xml os) {
        Xml loader = os.child("loader");
        boolean isUefi = os.attribute("firmware").equals("efi")
                || (loader.attribute("type").equals("pflash")
                        && loader.attribute("readonly").equals("yes"));
        return os.has("nvram") || (isUefi && !loader.attribute("stateless").equals("yes"));
    }

    private static Optional<Place> variablesPlace(Xml domain) {
        Xml nvram = domain.child("os").child("nvram");
        return file("UEFI variables", nvram.content() + nvram.child("source").attribute("file"));
    }

    /** Ignores devices: they are in /dev on every host, whether shared or not. */
    private static Optional<Place> file(String what, String name) {
        return StaleDisks.path(name)
                .map(Path::normalize)
                .filter(path -> !StaleDisks.isOfDevices(path))
                .map(path -> new Place(what, path, path.resolveSibling(path.getFileName() + ".stamp")));
    }

    /** Whether only this host has the file. If the definitions are local too, all hosts are on one machine. */
    boolean isLeftBehind(Path file) {
        return isOnSharedFileSystem(definitions) && LOCAL_FILE_SYSTEMS.contains(fileSystem(file));
    }

    private static boolean isOnSharedFileSystem(Path path) {
        String kind = fileSystem(path);
        return !kind.isEmpty() && !LOCAL_FILE_SYSTEMS.contains(kind);
    }

    /** Returns the type of the file system on which this path exists or would be created; empty if unknown. */
    private static String fileSystem(Path path) {
        Path existing = path.toAbsolutePath();
        while (existing.getParent() != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        try {
            return Files.getFileStore(existing).type();
        } catch (IOException e) {
            return "";
        }
    }
}
