package dev.liveset.runtime.disk;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.PoolState;
import dev.liveset.agent.Event;
import dev.liveset.agent.PoolStatus;
import dev.liveset.codec.PoolCodec;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileStore;
import dev.liveset.statefile.HostSection;
import dev.liveset.statefile.PoolWord;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.StatefileSnapshot;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * Decides, by reading alone, whether a disk that was opened again is the statefile that this host has lost. The rules are
 * in STORAGE.md, "Errors while the pool runs". Thread-safe.
 */
public final class DiskRecognizer {
    private final PoolConfig pool;
    private final int self;
    private final PoolKeys keys;
    private volatile Supplier<PoolStatus> status = () -> null;

    /** This host's last successful write of its section. */
    private long incarnation;

    private long sequence;
    /** The number of heartbeats from each host. */
    private final long[] heartbeats = new long[HostSet.MAX_HOSTS];
    /** The hosts whose last heartbeat said that they have the statefile. */
    private long withAccess;

    DiskRecognizer(PoolConfig pool, int self, PoolKeys keys) {
        this.pool = pool;
        this.self = self;
        this.keys = keys;
    }

    /** @param source returns null while the host has no status */
    public void takeMembersFrom(Supplier<PoolStatus> source) {
        status = source;
    }

    public synchronized void onWritten(HostSection section) {
        incarnation = section.incarnation;
        sequence = section.longSequence;
    }

    /** Called with every event of the agent. */
    public void note(Event event) {
        if (event instanceof Event.PacketReceived packet) {
            onHeartbeat(packet.message().hostIndex, packet.message().sfAccess);
        }
    }

    synchronized void onHeartbeat(int host, boolean hasAccess) {
        heartbeats[host]++;
        withAccess = hasAccess ? HostSet.with(withAccess, host) : HostSet.without(withAccess, host);
    }

    synchronized Trial examine(StatefileVdi disk) {
        return new Trial(disk, heartbeats.clone());
    }

    /** The reads of one disk. Only what the other hosts say and write from its beginning on counts. */
    final class Trial implements AutoCloseable {
        private final StatefileStore store;
        private final long[] heartbeatsBefore;
        private final StatefileSnapshot first = new StatefileSnapshot(pool.hostCount());
        private final StatefileSnapshot latest = new StatefileSnapshot(pool.hostCount());
        private boolean hasRead;

        private Trial(StatefileVdi disk, long[] heartbeatsBefore) {
            this.heartbeatsBefore = heartbeatsBefore;
            store = new StatefileStore(new PoolCodec(pool, self, keys), 0, disk);
            store.ignoreStrangers();
        }

        /** Reads the disk once more. Returns why it must not be used yet, or null if it is the statefile. */
        String objection() throws IOException {
            if (!hasRead) {
                store.read(first, 0);
                hasRead = true;
            }
            store.read(latest, 0);
            PoolWord signpost = store.signpost();
            if (latest.globalStatus != SectionStatus.VALID
                    || latest.global.poolState == PoolState.INIT
                    || latest.status[self] != SectionStatus.VALID
                    || signpost != null && signpost.running() >= pool.edition().number()) {
                return "it is not the statefile of this pool";
            }
            PoolStatus now = status.get();
            long others = now == null ? HostSet.EMPTY : HostSet.without(now.liveset() & ~now.excluded(), self);
            return judge(others, writers());
        }

        private long writers() {
            long writers = HostSet.EMPTY;
            for (int host = 0; host < pool.hostCount(); host++) {
                boolean hasWritten = first.status[host].usable()
                        && latest.status[host].usable()
                        && first.section[host].sequence != latest.section[host].sequence;
                writers = hasWritten ? HostSet.with(writers, host) : writers;
            }
            return writers;
        }

        private String judge(long others, long writers) {
            synchronized (DiskRecognizer.this) {
                if (others != HostSet.EMPTY && HostSet.isSubset(others, writers)) {
                    return null;
                }
                HostSection own = latest.section[self];
                if (own.incarnation < incarnation || own.incarnation == incarnation && own.longSequence < sequence) {
                    return "it is an older copy of the statefile";
                }
                long heard = HostSet.EMPTY;
                for (int host = 0; host < pool.hostCount(); host++) {
                    heard = heartbeats[host] == heartbeatsBefore[host] ? heard : HostSet.with(heard, host);
                }
                long elsewhere = others & ~writers & heard & withAccess;
                if (elsewhere != HostSet.EMPTY) {
                    return "it may be a copy, because it does not show what " + name(elsewhere) + " writes";
                }
                long silent = others & ~writers & ~heard;
                boolean isMajority = pool.policy() == PoolConfig.Policy.MAJORITY
                        && 2 * (1 + HostSet.size(others & ~silent)) > HostSet.size(pool.countedHosts());
                return silent == HostSet.EMPTY || isMajority
                        ? null
                        : "it may be a copy, and " + name(silent) + " is silent and may still use the original";
            }
        }

        private String name(long hosts) {
            return pool.host(HostSet.lowest(hosts)).name();
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
