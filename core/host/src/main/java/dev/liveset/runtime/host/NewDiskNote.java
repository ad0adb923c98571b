package dev.liveset.runtime.host;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.formats.PoolEditions;
import dev.liveset.runtime.state.NewDiskFile;
import dev.liveset.runtime.support.StateFiles;
import dev.liveset.statefile.sections.ConfigRecord;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * Finds the current statefile when a host starts, even if the pool has replaced a lost one (see
 * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>). Each host records such a replacement in its state directory.
 * This record is needed because a lost disk cannot direct hosts to its replacement. If the lost disk came back, its
 * outdated contents would mislead them.
 */
public final class NewDiskNote {
    private NewDiskNote() {}

    /**
     * Returns the configuration that this host should start with. Like {@link PoolEditions#follow}, but also finds a
     * disk that has replaced a lost one.
     *
     * @param known the configuration that this host already has
     * @param stateDirectory the directory passed to {@link HostBuilder#stateDirectory}
     * @param newestOn reads the newest configuration from the disk with the given name, or returns null if that disk
     *     cannot be read
     * @throws LivesetException if the state directory's record of the replacement is damaged or unreadable
     */
    public static PoolConfig follow(PoolConfig known, Path stateDirectory, Function<String, PoolConfig> newestOn) {
        return followFiles(known, file -> file.read(stateDirectory, known), newestOn);
    }

    /** The same lookup for a {@link VirtualHost}. */
    public static PoolConfig follow(PoolConfig known, StateFiles files, Function<String, PoolConfig> newestOn) {
        return followFiles(known, file -> file.read(files, known), newestOn);
    }

    private static PoolConfig followFiles(
            PoolConfig known, Function<NewDiskFile, ConfigRecord> read, Function<String, PoolConfig> newestOn) {
        ConfigRecord decision = read.apply(NewDiskFile.DECISION);
        ConfigRecord vote = read.apply(NewDiskFile.VOTE);
        if (vote == null || number(known) > vote.running()) {
            return followDecision(known, decision, newestOn);
        }
        PoolConfig there = newestOn.apply(vote.next().edition().statefile().disk());
        if (there != null && number(there) >= number(vote.next())) {
            return PoolEditions.follow(vote.next(), newestOn);
        }
        // The agent asks the proposer for the outcome, unless the pool has changed on the old disk since.
        PoolConfig found = followDecision(known, decision, newestOn);
        return number(found) > vote.running() ? found : vote.held();
    }

    private static PoolConfig followDecision(
            PoolConfig known, ConfigRecord note, Function<String, PoolConfig> newestOn) {
        if (note == null) {
            return PoolEditions.follow(known, newestOn);
        }
        // Try the new disk first, because the lost one may hang. The pool may have changed since without updating it.
        PoolConfig moved = note.held();
        boolean isOutdated = number(known) > number(moved);
        PoolConfig there =
                isOutdated ? null : newestOn.apply(moved.edition().statefile().disk());
        PoolConfig found = PoolEditions.follow(there == null ? known : moved, newestOn);
        return number(found) >= number(moved) ? found : moved;
    }

    private static long number(PoolConfig pool) {
        return pool.edition().number();
    }
}
