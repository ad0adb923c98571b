package dev.liveset.io.nfs;

import dev.liveset.recovery.PoolLink;
import dev.liveset.runtime.files.MountTable;
import dev.liveset.runtime.threads.DaemonThreads;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Spares a failover the wait for a dead host's NFS lease. This host keeps a {@link BootWitness} for each of its NFS clients
 * that the pool uses, and reports another host's {@linkplain DeadHostLocks clients} as soon as its reset is proven. No
 * method blocks.
 */
public final class NfsFailover {
    /** The directories that have a witness whether or not they have locks. */
    public enum Place {
        /** Release 0.8.0 knows only this one. */
        DEFINITIONS(".clients"),
        STATEFILE(OWN_DIRECTORY);

        private final String name;

        Place(String name) {
            this.name = name;
        }

        Path below(Path directory) {
            return directory.toAbsolutePath().resolve(name);
        }
    }

    private static final String OWN_DIRECTORY = ".liveset-clients";

    /** The report should come before the first start, which follows the proof within a few I/Os. */
    private static final long REPORT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long SURVEY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** NFS clients belong to the machine, so the host's settings and its hypervisor share one. */
    private static final NfsFailover OF_THIS_MACHINE = new NfsFailover(Path.of("/"));

    private final Path root;
    private final Map<Place, Path> places = new EnumMap<>(Place.class);
    private final Map<Path, WitnessDirectory> directories = new HashMap<>();

    /** Null until the host has started an agent. */
    private volatile PoolLink pool;

    private long surveyNanos = System.nanoTime();

    /** @param root the directory that holds {@code proc}, {@code sys} and {@code etc} */
    NfsFailover(Path root) {
        this.root = root;
    }

    public static NfsFailover ofThisMachine() {
        return OF_THIS_MACHINE;
    }

    /** Follows this agent from now on. The first call starts a thread, which lasts as long as the process. */
    public synchronized void attach(PoolLink link) {
        boolean isFirst = pool == null;
        pool = link;
        if (isFirst) {
            DaemonThreads.start("nfs-failover", () -> {
                while (true) {
                    LockSupport.parkNanos(step());
                }
            });
        }
    }

    /** Keeps a witness below this directory, if it is on NFS, instead of the one that was named before. */
    public synchronized void use(Place place, Path directory) {
        places.put(place, place.below(directory));
    }

    /** Ends {@link #use}, and unlocks the witness at once. */
    public synchronized void release(Place place, Path directory) {
        Path witnesses = place.below(directory);
        if (places.remove(place, witnesses) && directories.containsKey(witnesses)) {
            directories.get(witnesses).dropWitness();
        }
    }

    /** Returns the pause until the next step. */
    private synchronized long step() {
        if (System.nanoTime() - surveyNanos >= 0) {
            surveyNanos = System.nanoTime() + SURVEY_PAUSE_NANOS;
            survey();
        }
        if (directories.isEmpty()) {
            return SURVEY_PAUSE_NANOS;
        }
        List<String> dead = pool.resetIncarnations();
        directories.values().forEach(directory -> directory.report(dead));
        return REPORT_PAUSE_NANOS;
    }

    /** Finds the directories in which any host may have a witness, and keeps this host's where it needs one. */
    private void survey() {
        List<MountTable.Entry> mounts = NfsClient.mounts(root);
        Set<Path> named = mounts.isEmpty() ? Set.of() : Set.copyOf(places.values());
        Set<Path> all = new HashSet<>(named);
        mounts.forEach(mount -> all.add(mount.point().resolve(OWN_DIRECTORY)));
        all.forEach(path -> directories.computeIfAbsent(path, this::newDirectory));

        Map<Path, String> endings = new HashMap<>();
        Set<NfsClient> covered = new HashSet<>();
        for (Path path : named) {
            endings.put(path, "");
            // Until the witness is there, the path is taken to have no links.
            directories.get(path).client().or(() -> NfsClient.at(root, path)).ifPresent(covered::add);
        }
        // Two clients may have mounted the same directory.
        LockedMounts.find(root, mounts, covered)
                .forEach((client, point) -> endings.putIfAbsent(
                        point.resolve(OWN_DIRECTORY),
                        "-" + Integer.toHexString(client.text().hashCode())));

        Optional<String> incarnation = pool.incarnation();
        directories.forEach((path, directory) -> {
            if (endings.containsKey(path)) {
                directory.keepWitness(incarnation, endings.get(path));
            } else {
                directory.dropWitness();
            }
        });
        directories.keySet().retainAll(all);
    }

    private WitnessDirectory newDirectory(Path path) {
        DeadHostLocks deadHosts =
                new DeadHostLocks(root, path, () -> pool.resetIncarnations(), this::warnOnce, System::nanoTime);
        return new WitnessDirectory(root, path, deadHosts, this::warn);
    }

    private void warn(String sentence) {
        pool.warn(null, sentence);
    }

    /** Every survivor has failed alike, so only the first of them says so. */
    private void warnOnce(String sentence) {
        PoolLink link = pool;
        if (IntStream.range(0, link.self()).noneMatch(link::isLive)) {
            link.warn(null, sentence);
        }
    }
}
