package dev.liveset.io.nfs;

import static dev.liveset.io.nfs.Story.IMAGE;
import static dev.liveset.io.nfs.Story.requireEqual;

import dev.liveset.io.libvirt.files.DurableFile;
import dev.liveset.io.nfs.GuestHost.Qemu;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/** The stories in which a host loses its power while QEMU has an image locked. */
final class Failovers {
    /** When the dead host's next boot mounts the share, and starts a guest. */
    enum Boot {
        BEFORE_THE_REPORT,
        AFTER_THE_FIRST_CALL,
        AFTER_THE_LOOK,
        /** It mounts after the look, so fast that the second call is still sent, and starts its guest afterwards. */
        DURING_THE_SECOND_CALL,
        AFTER_THE_REPORT
    }

    private Failovers() {}

    /** The home has also read a file as other programs do, and the peer is already waiting to replace that. */
    static Callable<String> withDefinitions(Story story, String cache) throws Exception {
        Files.writeString(Path.of("/export", story.name, "domains/db.xml"), "old");
        story.joinWithDefinitions();
        var unused = new Qemu(story.atHome.resolve(IMAGE), cache);
        return () -> {
            requireEqual("old", Files.readString(story.atHome.resolve("domains/db.xml")));
            story.home.cut();
            long cutNanos = System.nanoTime();
            FutureTask<Void> poll = NfsLocksGuest.begin(() -> {
                DurableFile.replace(story.atPeer.resolve("domains/db.xml"), "new");
                return null;
            });
            try {
                poll.get(2, TimeUnit.SECONDS);
                throw new AssertionError("no delegation has held the peer up");
            } catch (TimeoutException e) {
                // It waits for the dead host.
            }
            String result = takeOver(story, story.atPeer.resolve(IMAGE), cache, cutNanos);
            poll.get(5, TimeUnit.SECONDS);
            return result;
        };
    }

    /** The image is on a second client, for which nothing has named a directory. */
    static Callable<String> onAnotherVersion(Story story) throws Exception {
        story.joinWithDefinitions();
        Path atHome = story.home.mount(story.name, "4.2");
        Path atPeer = story.peer.mount(story.name, "4.2");
        var unused = new Qemu(atHome.resolve(IMAGE), "writeback");
        Story.awaitWitness(atHome);
        requireEqual(false, Story.hasWitness(atPeer));
        return () -> {
            story.home.cut();
            return takeOver(story, atPeer.resolve(IMAGE), "writeback", System.nanoTime());
        };
    }

    /** A stack with its own hypervisor, and the statefile elsewhere. Its share can be unmounted once no VM uses it. */
    static Callable<String> withoutDefinitions(Story story) throws Exception {
        var unusedAtHome = story.home.join();
        var unusedAtPeer = story.peer.join();
        var unused = new Qemu(story.atHome.resolve(IMAGE), "none");
        Story.awaitWitness(story.atHome);
        return () -> {
            story.home.cut();
            String result = takeOver(story, story.atPeer.resolve(IMAGE), "none", System.nanoTime());
            Story.await(
                    "a free share",
                    () -> new ProcessBuilder("umount", story.atPeer.toString())
                                    .start()
                                    .waitFor()
                            == 0);
            return result;
        };
    }

    /** Proves the reset, and requires that the peer gets the image long before the lease can have ended. */
    private static String takeOver(Story story, Path image, String cache, long cutNanos) throws Exception {
        story.peer.resets.add(story.home.incarnation);
        try (FileChannel file = FileChannel.open(image, StandardOpenOption.WRITE)) {
            Story.await("the image's lock", () -> file.tryLock() != null);
        }
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - cutNanos);
        if (millis > TimeUnit.SECONDS.toMillis(NfsLocksGuest.LEASE_SECONDS) / 2) {
            throw new AssertionError("the image was locked for " + millis + " ms; " + story.peer.warnings);
        }
        new Qemu(image, cache).end();
        story.requireNoWarnings();
        return "free after " + millis + " ms";
    }

    /** The pool does not learn of the boot, as when Liveset is disabled there. */
    static Callable<String> withBoot(Story story, Boot boot) throws Exception {
        story.home.join().use(NfsFailover.Place.DEFINITIONS, story.atHome.resolve("domains"));
        Story.awaitWitness(story.atHome);
        var unused = new Qemu(story.atHome.resolve(IMAGE), "none");
        NextBoot next = new NextBoot(story, boot);
        return () -> {
            Story.requireLocked(story.atPeer.resolve(IMAGE));
            story.home.cut();
            next.reportAround();
            Story.requireLocked(story.atPeer.resolve("other.qcow2"));
            requireEqual("written", next.guest.write());
            new Qemu(story.atPeer.resolve(IMAGE), "none").end();
            story.requireNoWarnings();
            return "the new boot keeps its locks";
        };
    }

    /** Boots in the midst of a report, which reads the clock after its first call and after its look at the witness. */
    private static final class NextBoot {
        private final Story story;
        private final Boot boot;
        private final GuestHost host;
        private final AtomicInteger readings = new AtomicInteger();
        private Path share;
        private Qemu guest;

        NextBoot(Story story, Boot boot) throws Exception {
            this.story = story;
            this.boot = boot;
            host = new GuestHost(story.name + "-home");
        }

        void reportAround() throws Exception {
            DeadHostLocks locks = new DeadHostLocks(
                    story.peer.root,
                    story.atPeer.resolve("domains/.clients"),
                    () -> List.of(story.home.incarnation),
                    story.peer.warnings::add,
                    this::clock);
            if (boot == Boot.BEFORE_THE_REPORT) {
                startGuest();
            }
            Story.await("the end of the report", locks::release);
            requireEqual(boot == Boot.AFTER_THE_REPORT, share == null);
            if (guest == null) {
                startGuest();
            }
        }

        private long clock() {
            int reading = readings.incrementAndGet();
            try {
                if (reading == 1 && boot == Boot.AFTER_THE_FIRST_CALL) {
                    startGuest();
                } else if (reading == 2 && boot == Boot.AFTER_THE_LOOK) {
                    startGuest();
                } else if (reading == 2 && boot == Boot.DURING_THE_SECOND_CALL) {
                    share = host.mount(story.name, "4.1");
                }
            } catch (Exception e) {
                throw new AssertionError(e);
            }
            return boot == Boot.DURING_THE_SECOND_CALL ? 0 : System.nanoTime();
        }

        private void startGuest() throws Exception {
            share = share != null ? share : host.mount(story.name, "4.1");
            guest = new Qemu(share.resolve("other.qcow2"), "none");
        }
    }
}
