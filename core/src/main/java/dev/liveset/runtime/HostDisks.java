package dev.liveset.runtime;

import dev.liveset.Edition;
import dev.liveset.HostSet;
import dev.liveset.IoReason;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.codec.MirroredVdi;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileMove;
import dev.liveset.statefile.PoolWord;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The disks that a host's edition names, and this host's part in a move of the statefile (EDITIONS.md). */
final class HostDisks {
    private final PoolConfig pool;
    private final PoolKeys keys;
    private final LongSupplier clock;

    /** Null for a host that was given one disk only. */
    private final Function<String, StatefileVdi> port;

    private final Consumer<Runnable> embedder;
    private final StatefileVdi statefile;

    /** The disk being probed, and the result. A disk that hangs blocks one thread, but no heartbeat. */
    private StatefilePlace tried;

    private CompletableFuture<String> trouble;

    /** Opens the disks; throws {@link LivesetException} when that cannot be. */
    HostDisks(LivesetHost.Builder given, Consumer<Runnable> embedder) {
        pool = given.pool;
        keys = given.keys;
        clock = given.clock;
        port = given.disks;
        this.embedder = embedder;
        Edition edition = pool.edition();
        boolean isGiven = port == null && edition.statefile().equals(StatefilePlace.GIVEN);
        StatefileVdi read = isGiven ? given.statefile : open(edition.statefile());
        try {
            statefile = edition.mirror() == null ? read : new MirroredVdi(pool, keys, read, open(edition.mirror()));
        } catch (LivesetException e) {
            close(read);
            throw e;
        }
    }

    private StatefileVdi open(StatefilePlace place) {
        if (port == null) {
            throw refused("This host cannot open the disk '" + place.disk() + "'; build it with statefiles(...).");
        }
        return port.apply(place.disk());
    }

    StatefileVdi statefile() {
        return statefile;
    }

    /** Throws when the pool has left the disk that was read. All hosts look dead there, while their VMs run. */
    void requireInUse(PoolWord signpost) throws IOException {
        if (signpost != null && signpost.running() > pool.edition().number()) {
            throw new IOException("the statefile has moved to '"
                    + signpost.held().edition().statefile().disk() + "'");
        }
    }

    /**
     * Works towards the next edition, on the thread that has the statefile, and returns whether this host is ready for it.
     * Throws {@link LivesetException} when it will not be.
     *
     * @param copies the hosts whose part of the disk this one copies
     */
    boolean prepare(Edition next, long liveset, long copies) throws IOException {
        if (Objects.equals(next.mirror(), pool.edition().mirror())) {
            return true;
        }
        if (next.mirror() == null) {
            return ((MirroredVdi) statefile).signpostMirror();
        }
        if (next.statefile().equals(pool.edition().statefile())) {
            StatefileMove.requireRoom(
                    StatefileMove.maxVms(statefile, pool, keys), next.mirror().maxVms());
            return reaches(next.mirror());
        }
        MirroredVdi both = (MirroredVdi) statefile;
        long missing = both.missingOnMirror() & liveset;
        if (missing != 0) {
            throw new IOException(next.statefile().disk() + " does not show what "
                    + pool.host(HostSet.lowest(missing)).name()
                    + " writes; give all hosts the same disk, with no cache in between");
        }
        long untilNanos = clock.getAsLong() + pool.timings().statefileIntervalNanos() / 2;
        return both.copy(copies, () -> clock.getAsLong() - untilNanos < 0);
    }

    private boolean reaches(StatefilePlace place) {
        if (trouble == null || trouble.isDone() && !place.equals(tried)) {
            CompletableFuture<String> found = new CompletableFuture<>();
            tried = place;
            trouble = found;
            embedder.accept(() -> found.complete(troubleWith(place)));
        }
        if (!trouble.isDone() || !place.equals(tried)) {
            return false;
        }
        String why = trouble.join();
        trouble = null;
        if (why != null) {
            throw refused("The disk " + place.disk() + " cannot be used: " + why);
        }
        return true;
    }

    private String troubleWith(StatefilePlace place) {
        try (StatefileVdi disk = open(place)) {
            int room = StatefileMove.maxVms(disk, pool, keys);
            return room == place.maxVms()
                    ? null
                    : "it was formatted for " + room + " VMs, not for " + place.maxVms() + ".";
        } catch (IOException e) {
            return IoReason.of(e) + ".";
        } catch (RuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    void close() {
        close(statefile);
    }

    private static void close(StatefileVdi disk) {
        try {
            disk.close();
        } catch (IOException e) {
            // Every write was durable when it returned, so nothing is lost.
        }
    }

    private static LivesetException refused(String sentence) {
        return new LivesetException(LivesetException.Code.INVALID_CONFIG, sentence);
    }
}
