package dev.liveset.daemon.status;

import dev.liveset.HostSet;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.agent.PoolEvent;
import dev.liveset.agent.PoolStatus;
import dev.liveset.recovery.PoolNews;
import dev.liveset.runtime.PoolListener;
import dev.liveset.runtime.ToldOfVm;
import dev.liveset.statefile.StatefileVdi;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Records when each part of the pool's status last changed, because the status itself has no timestamps. Thread-safe.
 */
public final class StatusTimestamps implements PoolListener {
    /** The most VMs whose failed starts are remembered. */
    private static final int MOST_VMS = 1000;

    private static final long FIRST_START_MILLIS = TimeUnit.MINUTES.toMillis(3);

    private final PoolListener next;
    private final LongSupplier wallClockMillis;
    private final long[] hostMillis = new long[HostSet.MAX_HOSTS];
    private final Map<VmId, ToldOfVm> notStarted = new LinkedHashMap<>();
    private final LocalTroubles own;
    private final StatefileWatch statefile = new StatefileWatch(System::nanoTime);
    private final List<Supplier<List<Trouble>>> others = new CopyOnWriteArrayList<>();
    private final PoolHistory history = new PoolHistory();
    private final Semaphore changes = new Semaphore(0);
    private PoolStatus former;

    /** The hosts that were seen before their first start, and have not joined since. */
    private long newcomers;

    private long masterMillis;
    private long diskMillis;
    private long networkMillis;
    private PoolEvent.Overcommitted overcommitted;
    private long overcommittedMillis;

    /**
     * @param self this host's index
     * @param next receives all events and news too
     */
    public StatusTimestamps(int self, PoolListener next, LongSupplier wallClockMillis) {
        own = new LocalTroubles(self, wallClockMillis);
        this.next = next;
        this.wallClockMillis = wallClockMillis;
        long now = wallClockMillis.getAsLong();
        Arrays.fill(hostMillis, now);
        masterMillis = now;
        diskMillis = now;
    }

    @Override
    public void onEvent(PoolEvent event) {
        take(event);
        next.onEvent(event);
    }

    @Override
    public void onNews(PoolNews news) {
        if (news instanceof PoolNews.NetworkLost network) {
            noteNetwork(network.lost());
        }
        own.take(news);
        next.onNews(news);
    }

    private synchronized void noteNetwork(boolean lost) {
        networkMillis = lost ? wallClockMillis.getAsLong() : 0;
    }

    /** When the whole pool lost its network; 0 while the network works. */
    synchronized long networkLostMillis() {
        return networkMillis;
    }

    /** The troubles that only this host knows. */
    public List<Trouble> own() {
        return Stream.concat(
                        Stream.of(own.now(), statefile.troubles()),
                        others.stream().map(Supplier::get))
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the same disk, and adds its failures and warnings to this host's own troubles. */
    public StatefileVdi watched(StatefileVdi disk) {
        return statefile.watch(disk);
    }

    /** Adds a source of troubles, such as the watchdog, to this host's own. */
    public void watch(Supplier<List<Trouble>> source) {
        others.add(source);
    }

    /** What has happened to the VMs and hosts. */
    public PoolHistory history() {
        return history;
    }

    /** Waits until the status changes, and returns whether it has changed since the previous call. */
    boolean awaitChange(long limitMillis) throws InterruptedException {
        return changes.tryAcquire(limitMillis, TimeUnit.MILLISECONDS);
    }

    private synchronized void take(PoolEvent event) {
        long now = wallClockMillis.getAsLong();
        if (event instanceof PoolEvent.StatusChanged changed) {
            PoolStatus status = changed.status();
            long moved = former == null ? 0 : former.liveset() ^ status.liveset();
            for (long left = moved; left != 0; left &= left - 1) {
                hostMillis[HostSet.lowest(left)] = now;
            }
            if (former != null) {
                masterMillis = former.master() == status.master() ? masterMillis : now;
                diskMillis = former.statefileAccess() == status.statefileAccess() ? diskMillis : now;
            }
            former = status;
            newcomers &= ~status.liveset();
            changes.drainPermits();
            changes.release();
        } else if (event instanceof PoolEvent.Overcommitted alert) {
            overcommitted = alert.raised() ? alert : null;
            overcommittedMillis = now;
        } else if (event instanceof PoolEvent.RestartFailed failed && notStarted.size() < MOST_VMS) {
            notStarted.put(failed.vm(), new ToldOfVm(now, failed.why()));
        }
    }

    /** When the host last joined or left the liveset. */
    synchronized long hostMillis(int host) {
        return hostMillis[host];
    }

    /** Notes a host that has never run. It stays a newcomer while it starts. */
    synchronized void addNewcomer(int host) {
        newcomers = HostSet.with(newcomers, host);
    }

    /** Whether the host is a newcomer that still has time for its first start. */
    synchronized boolean isExpected(int host, Timings timings) {
        long limitMillis = FIRST_START_MILLIS + 3 * timings.bootJoinTimeoutNanos() / 1_000_000;
        return HostSet.contains(newcomers, host) && wallClockMillis.getAsLong() - hostMillis[host] < limitMillis;
    }

    synchronized long masterMillis() {
        return masterMillis;
    }

    /** When this host last lost or regained the statefile. */
    synchronized long diskMillis() {
        return diskMillis;
    }

    /** The current overcommitment alert; null for none. Only the master raises it. */
    synchronized PoolEvent.Overcommitted overcommitted() {
        return overcommitted;
    }

    synchronized long overcommittedMillis() {
        return overcommittedMillis;
    }

    /** Why a VM could not be restarted; null when no failure was reported. */
    synchronized ToldOfVm notStarted(VmId vm) {
        return notStarted.get(vm);
    }

    /** Forgets the VM's failed start, because the VM no longer counts as missing. */
    public synchronized void runs(VmId vm) {
        notStarted.remove(vm);
    }
}
