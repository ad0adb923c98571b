package dev.liveset.sim.world;

import dev.liveset.HostSet;
import dev.liveset.codec.PoolKeys;
import dev.liveset.member.MemberState;
import java.util.Arrays;
import java.util.List;

/**
 * The pool's key file, and the operator who changes the key as {@link PoolKeys} describes. The operator installs three
 * new files in turn, and restarts the agents one by one after each.
 */
public final class SimKeys {
    private static final long LOOK_NANOS = 1_500_000_000L;
    private static final byte[] OLD = key(1);
    private static final byte[] NEW = key(2);
    private static final List<PoolKeys> STAGES =
            List.of(PoolKeys.of(OLD), PoolKeys.of(OLD, NEW), PoolKeys.of(NEW, OLD), PoolKeys.of(NEW));

    private final SimPool pool;
    /** For each host, the stage with which its last agent started, and the last stage with which it was seen online. */
    private final int[] started;

    private final int[] joined;

    /** The key files that a test has written itself, or null. */
    private final PoolKeys[] stored;

    private boolean used;
    private boolean changing;
    private int stage;

    SimKeys(SimPool pool, int hosts) {
        this.pool = pool;
        started = new int[hosts];
        joined = new int[hosts];
        stored = new PoolKeys[hosts];
    }

    private static byte[] key(int filler) {
        byte[] key = new byte[PoolKeys.MIN_KEY_BYTES];
        Arrays.fill(key, (byte) filler);
        return key;
    }

    /** Formats the pool with a key. Call this before any host starts. */
    public void use() {
        used = true;
        pool.statefileSwap().format(current());
    }

    /** Formats the pool with a test's key, and stores that on every machine. Call this before any host starts. */
    public void use(PoolKeys key) {
        Arrays.fill(stored, key);
        pool.statefileSwap().format(key);
    }

    public void store(SimHost host, PoolKeys keys) {
        stored[host.index()] = keys;
    }

    public PoolKeys storedOn(SimHost host) {
        return stored[host.index()] == null ? staged() : stored[host.index()];
    }

    /** Returns the keys that an operator's tool finds: those of a running machine. */
    public PoolKeys current() {
        return storedOn(pool.hosts().stream().filter(SimHost::isUp).findFirst().orElse(pool.host(0)));
    }

    private PoolKeys staged() {
        return used ? STAGES.get(stage) : PoolKeys.none();
    }

    /** Reads the key file for an agent that is starting on this host. */
    PoolKeys readBy(SimHost host) {
        started[host.index()] = stage;
        return storedOn(host);
    }

    /** Whether the key file has changed since the host last read it. */
    boolean isNewTo(SimHost host) {
        return started[host.index()] < stage;
    }

    /** Installs the next of the three key files, and leaves it to the caller to restart the agents. */
    public void installNextFile() {
        stage++;
    }

    /** Starts changing the key, unless the pool has none or the change has already started. */
    public void change() {
        if (used && !changing) {
            changing = true;
            proceed();
        }
    }

    private void proceed() {
        boolean isStageDone = true;
        SimHost next = null;
        long removed = pool.editions().removed() & ~pool.configs().hosts();
        for (SimHost host : pool.hosts()) {
            int index = host.index();
            joined[index] = host.isOnline() ? started[index] : joined[index];
            isStageDone &= joined[index] == stage || HostSet.contains(removed, index);
            next = host.isOnline() && started[index] < stage ? host : next;
        }
        if (isStageDone && stage == STAGES.size() - 1) {
            pool.tally().count("keys changed");
            return;
        }
        if (isStageDone) {
            stage++;
            int number = stage;
            pool.log().add(-1, () -> "step " + number + " of the key change begins");
        } else if (next != null && pool.hosts().stream().allMatch(SimKeys::isSteady)) {
            var unused = next.member().handOver(); // After a refusal, the next look asks again.
        }
        pool.queue().after(LOOK_NANOS, this::proceed);
    }

    private static boolean isSteady(SimHost host) {
        return !host.isUp()
                || host.agentRuns() && host.member() != null && host.member().state() != MemberState.HANDING_OVER;
    }
}
