package dev.liveset.io.nfs;

import dev.liveset.runtime.files.MountTable;
import dev.liveset.runtime.files.SharedFile;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds beforehand why a survivor could not release a dead host's NFS locks. Each reason is a clause. A call blocks while the
 * share hangs.
 */
public final class ReportObstacles {
    /** A survivor tries again too, so one slow answer is no obstacle. */
    private static final int TRIALS = 3;

    private record Witness(Path file, String host, String address, String client) {}

    private final Path root;
    private final Map<String, String> environment;

    /** @param root the directory that holds {@code proc}, {@code sys} and {@code etc} */
    public ReportObstacles(Path root) {
        this(root, Map.of());
    }

    /** @param environment the variables in which programs differ from this process */
    ReportObstacles(Path root, Map<String, String> environment) {
        this.root = root;
        this.environment = environment;
    }

    /** Examines an NFS 4 mount that holds images. */
    public Optional<String> ofMount(MountTable.Entry mount) {
        try {
            var unused = NfsClient.of(root, mount);
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
        if (Files.exists(root.resolve("etc/krb5.keytab"))) {
            return Optional.of("it has /etc/krb5.keytab, with which Linux protects the lease if the server allows");
        }
        boolean isClosed = Files.isDirectory(mount.point()) && !Files.isWritable(mount.point());
        if (isClosed && !mount.options().contains("ro") && !hasWitness(mount)) {
            return Optional.of("it may not write its NFS client name to " + mount.point());
        }
        return Optional.empty();
    }

    /** One on any mount of the same client will do. */
    private boolean hasWitness(MountTable.Entry mount) {
        Set<String> devices = LockedMounts.devicesWithFileLocks(root);
        return NfsClient.mounts(root).stream()
                .filter(other -> other.option("addr").equals(mount.option("addr")))
                .filter(other -> other.option("vers").equals(mount.option("vers")))
                .anyMatch(other -> devices.contains(other.device()));
    }

    /**
     * Compares the clients that the pool's hosts have published beside the definitions.
     *
     * @param hosts the name of each host by its id
     */
    public static Optional<String> amongHosts(Path definitions, Map<String, String> hosts) throws IOException {
        Map<String, String> byName = new HashMap<>();
        Set<String> servers = new TreeSet<>();
        for (Witness witness : witnesses(NfsFailover.Place.DEFINITIONS.below(definitions), hosts)) {
            String namesake = byName.put(witness.client, witness.host);
            if (namesake != null && !namesake.equals(witness.host)) {
                return Optional.of(
                        namesake + " and " + witness.host + " have the same NFS client name, " + witness.client);
            }
            servers.add(witness.address);
        }
        return servers.size() > 1
                ? Optional.of(
                        "the hosts mount " + definitions + " from different addresses: " + String.join(", ", servers))
                : Optional.empty();
    }

    /**
     * Returns the reason for each of these mounts of images that has one, unless {@link #ofMount} finds another. It
     * {@linkplain NfsConnection#rehearse tries a report} on their servers.
     *
     * @param places the directories of the definitions and the statefile, without links
     * @param hosts the name of each host by its id
     */
    public Map<MountTable.Entry, String> ofShares(
            Collection<MountTable.Entry> mounts, Collection<Path> places, Map<String, String> hosts)
            throws IOException {
        List<MountTable.Entry> shares = mounts.stream()
                .filter(mount -> mount.isNfs4() && ofMount(mount).isEmpty())
                .toList();
        Map<MountTable.Entry, String> reasons = new LinkedHashMap<>();
        if (!shares.isEmpty() && !BootWitness.hasProgram(environment)) {
            shares.forEach(mount -> reasons.put(mount, "this host lacks the program flock of util-linux"));
            return reasons;
        }
        Map<NfsClient, Optional<String>> refusals = new HashMap<>();
        for (MountTable.Entry mount : shares) {
            NfsClient own = NfsClient.of(root, mount);
            otherAddress(mount, own, places, hosts)
                    .or(() -> refusals.computeIfAbsent(own, ReportObstacles::refusal))
                    .ifPresent(why -> reasons.put(mount, why));
        }
        return reasons;
    }

    private static Optional<String> refusal(NfsClient own) {
        for (int trial = 1; ; trial++) {
            try {
                NfsConnection.rehearse(own, DeadHostLocks.DEADLINE_MILLIS);
                return Optional.empty();
            } catch (IOException e) {
                if (trial == TRIALS) {
                    return Optional.of("a trial of the calls that release its locks has failed at " + own.address()
                            + ": " + IoReason.of(e));
                }
            }
        }
    }

    /** A host's witness for this share is at its top, or beside the statefile if that has the same client. */
    private Optional<String> otherAddress(
            MountTable.Entry mount, NfsClient own, Collection<Path> places, Map<String, String> hosts)
            throws IOException {
        List<Witness> ofShare = new ArrayList<>(readable(NfsFailover.Place.STATEFILE.below(mount.point()), hosts));
        List<Witness> current = new ArrayList<>();
        for (Path place : places) {
            List<Witness> ofStatefile = readable(NfsFailover.Place.STATEFILE.below(place), hosts);
            current.addAll(ofStatefile);
            current.addAll(readable(NfsFailover.Place.DEFINITIONS.below(place), hosts));
            if (NfsClient.at(root, place).equals(Optional.of(own))) {
                ofShare.addAll(ofStatefile);
            }
        }
        return ofShare.stream()
                .filter(witness -> !witness.address.equals(own.address()) && !isOfEarlierBoot(witness, current))
                .min(Comparator.comparing(Witness::host))
                .map(witness -> witness.host + " mounts the server of " + mount.point() + " at " + witness.address
                        + ", and this host at " + own.address());
    }

    /** A witness stays behind if its host needs none there after a boot. Its lock must not be tested. */
    private static boolean isOfEarlierBoot(Witness witness, List<Witness> current) {
        List<String> incarnations = current.stream()
                .filter(other -> other.host.equals(witness.host))
                .map(other -> other.file.getFileName().toString())
                .toList();
        return !incarnations.isEmpty()
                && incarnations.stream().noneMatch(incarnation -> BootWitness.isOf(incarnation, witness.file));
    }

    private static List<Witness> readable(Path directory, Map<String, String> hosts) throws IOException {
        return Files.isDirectory(directory) && Files.isReadable(directory) ? witnesses(directory, hosts) : List.of();
    }

    private static List<Witness> witnesses(Path directory, Map<String, String> hosts) throws IOException {
        List<Witness> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String host = hosts.get(file.getFileName().toString().split("\\.", 2)[0]);
                String[] fields = host == null ? new String[0] : text(file).split(" ", 3);
                if (fields.length == 3) {
                    found.add(new Witness(file, host, fields[0] + " port " + fields[1], fields[2]));
                }
            }
        } catch (NoSuchFileException e) {
            // The directory is not on NFS, or a host is just booting.
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return found;
    }

    private static String text(Path witness) throws IOException {
        try (SharedFile file = SharedFile.open(witness)) {
            return BootWitness.text(file);
        }
    }
}
