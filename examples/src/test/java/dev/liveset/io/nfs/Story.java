package dev.liveset.io.nfs;

import dev.liveset.runtime.files.MountTable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Two hosts of {@link NfsLocksGuest}, which have mounted a directory of their own with an image in it. */
final class Story {
    static final String IMAGE = "db.qcow2";

    private static final Duration PATIENCE = Duration.ofSeconds(200);
    private static final long POLL_NANOS = 500_000_000L;

    private static final Pattern DELEGATION = Pattern.compile("type: deleg, access: (\\w+),.*?filename: \"(.*?)\"");

    final String name;
    final GuestHost home;
    final GuestHost peer;
    final Path atHome;
    final Path atPeer;

    Story(String name) throws IOException, InterruptedException {
        this.name = name;
        Path exported =
                Files.createDirectories(Path.of("/export", name, "domains")).getParent();
        Files.copy(Path.of("/empty.qcow2"), exported.resolve(IMAGE));
        Files.copy(Path.of("/empty.qcow2"), exported.resolve("other.qcow2"));
        home = new GuestHost(name + "-home");
        peer = new GuestHost(name + "-peer");
        atHome = home.mount(name, "4.1");
        atPeer = peer.mount(name, "4.1");
    }

    /** Starts both hosts as libvirt's adapter does, and waits for their witnesses. */
    void joinWithDefinitions() throws Exception {
        home.join().use(NfsFailover.Place.DEFINITIONS, atHome.resolve("domains"));
        peer.join().use(NfsFailover.Place.DEFINITIONS, atPeer.resolve("domains"));
        awaitWitness(atHome);
        awaitWitness(atPeer);
    }

    static void awaitWitness(Path mount) throws Exception {
        await("a witness on " + mount, () -> hasWitness(mount));
    }

    /** Asks the client's list of locks, because a look at the file would recall any delegation. */
    static boolean hasWitness(Path mount) {
        String[] numbers = MountTable.containing(mount, MountTable.read(Path.of("/proc/self/mountinfo")))
                .orElseThrow()
                .device()
                .split(":", -1);
        String device = String.format(" %02x:%02x:", Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
        return MountTable.lines(Path.of("/proc/locks")).stream()
                .anyMatch(lock -> lock.contains("FLOCK") && lock.contains(device));
    }

    /** Returns what the server says about the home's NFS 4.1 client, or else that it does not know it. */
    String serversView(String file) throws IOException {
        try (Stream<Path> clients = Files.list(Path.of("/proc/fs/nfsd/clients"))) {
            String quoted = "\"Linux NFSv4.1 " + name + "-home\"";
            return clients.filter(
                            client -> MountTable.lines(client.resolve("info")).contains("name: " + quoted))
                    .map(client -> String.join(" ", MountTable.lines(client.resolve(file))))
                    .findFirst()
                    .orElse("unknown");
        }
    }

    /** Returns the access and the file of each delegation of the home. */
    List<String> delegations() throws IOException {
        return DELEGATION
                .matcher(serversView("states"))
                .results()
                .map(found -> found.group(1) + " " + found.group(2))
                .toList();
    }

    /** Throws unless another client has the image locked. */
    static void requireLocked(Path image) throws IOException {
        try (FileChannel file = FileChannel.open(image, StandardOpenOption.WRITE)) {
            if (file.tryLock() != null) {
                throw new AssertionError(image + " is not locked");
            }
        }
    }

    void requireNoWarnings() {
        requireEqual(List.of(), home.warnings);
        requireEqual(List.of(), peer.warnings);
    }

    static void requireEqual(Object expected, Object found) {
        if (!expected.equals(found)) {
            throw new AssertionError("expected " + expected + " but found " + found);
        }
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        for (long begun = System.nanoTime(); !condition.call(); LockSupport.parkNanos(POLL_NANOS)) {
            if (System.nanoTime() - begun > PATIENCE.toNanos()) {
                throw new AssertionError("timed out waiting for " + what);
            }
        }
    }
}
