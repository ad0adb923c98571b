package dev.liveset.examples.host;

import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolEditions;
import dev.liveset.codec.PoolKeys;
import dev.liveset.examples.PoolFile;
import dev.liveset.examples.StatefileDisk;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * The pool's present configuration, which may be newer than this host's file. When the configuration changes while this
 * process runs, the host starts a new agent in the same process. Its VMs run on.
 */
final class PoolNow {
    private final PoolFile file;
    private final PoolKeys keys;
    private volatile PoolConfig pool;
    private volatile PoolConfig next;
    private volatile LivesetHost host;
    private boolean goesOn;

    PoolNow(PoolFile file, PoolKeys keys) {
        this.file = file;
        this.keys = keys;
        this.pool = newest();
    }

    /** The host's file, with the present configuration in place of the written one. */
    PoolFile file() {
        return file.with(pool);
    }

    /** The disk that the pool calls by this name. */
    Path disk(String name) {
        return file.disk(name);
    }

    PoolKeys keys() {
        return keys;
    }

    PoolConfig pool() {
        return pool;
    }

    /** The present host; null before the first start. */
    LivesetHost host() {
        return host;
    }

    void runs(LivesetHost now) {
        host = now;
    }

    /** Notes the pool's new configuration. The host's agent is about to end. */
    void take(PoolConfig changed) {
        next = changed;
    }

    /** Switches to the new configuration if one waits, and returns whether one did. The host must then begin again. */
    boolean switchIfChanged() {
        if (next == null) {
            return false;
        }
        pool = next;
        next = null;
        goesOn = true;
        return true;
    }

    /** Before an attempt to start: looks whether the pool has changed while this host was out of it. */
    void look() {
        if (!goesOn) {
            PoolConfig found = newest();
            next = found.edition().number() == pool.edition().number() ? null : found;
        }
        goesOn = false;
    }

    private PoolConfig newest() {
        return PoolEditions.follow(pool == null ? file.pool() : pool, this::newestOn);
    }

    /** Null when the disk cannot be read. The start then fails and reports that. */
    private PoolConfig newestOn(String name) {
        try (StatefileVdi disk = StatefileDisk.open(disk(name))) {
            PoolEditions first = PoolEditions.read(disk, file.pool(), keys);
            if (first.areSame()) {
                return first.newest(0);
            }
            long patience = 2 * first.newest(0).timings().statefileIntervalNanos() + TimeUnit.MILLISECONDS.toNanos(500);
            TimeUnit.NANOSECONDS.sleep(patience);
            PoolEditions second = PoolEditions.read(disk, file.pool(), keys);
            return second.newest(second.movedSince(first));
        } catch (IOException | RuntimeException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
