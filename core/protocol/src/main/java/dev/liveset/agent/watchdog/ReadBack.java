package dev.liveset.agent.watchdog;

import dev.liveset.HostSet;
import dev.liveset.quorum.Sightings;
import dev.liveset.statefile.HostSection;
import dev.liveset.statefile.StatefileSnapshot;
import java.util.Arrays;

/**
 * Checks whether a read shows this host's last write. A disk can lose a write that it reported as durable, or return
 * stale data. Such a write must not keep this host alive, and such a read must not prove that another host is silent
 * (PROTOCOL.md §3, silence rule).
 */
public final class ReadBack {
    /** After this time, an abandoned write or a previous incarnation's write has either landed or never will. */
    static final long LANDS_NANOS = 600_000_000_000L;

    private final int self;
    private final long incarnation;
    private long fillingSequence;
    private boolean fillingExcluded;
    private boolean durableExcluded;
    private long fillingExcludedHosts;
    private long shownExcludedHosts;
    /** By host: the last time at which this host may have abandoned a write that did not list that host as excluded. */
    private final long[] deniedNanos = new long[HostSet.MAX_HOSTS];

    private long durableSequence;
    private long durableBeganNanos;

    public ReadBack(int self, long incarnation) {
        this.self = self;
        this.incarnation = incarnation;
    }

    /** Called before this incarnation first writes. Writes of a previous incarnation may still be in flight. */
    void begin(long nowNanos) {
        Arrays.fill(deniedNanos, nowNanos);
    }

    /**
     * Takes over the hosts that this incarnation's previous agent knew its section to list as excluded. Any late writes
     * of that agent list them too.
     */
    void goOn(long listed) {
        shownExcludedHosts = listed;
        for (long rest = listed; rest != 0; rest &= rest - 1) {
            deniedNanos[HostSet.lowest(rest)] = Sightings.NEVER;
        }
    }

    /** Returns the hosts that this host's section listed as excluded when it was last read back. */
    long shownExcluded() {
        return shownExcludedHosts;
    }

    /** Called when a write of this host's section starts. */
    public void writing(HostSection section) {
        fillingSequence = section.longSequence;
        fillingExcluded = section.excluded;
        fillingExcludedHosts = section.excludedHosts;
    }

    /** Called when the write, which started at the given time, has completed. */
    public void written(long beganNanos) {
        durableSequence = fillingSequence;
        durableExcluded = fillingExcluded;
        durableBeganNanos = beganNanos;
    }

    /** Called when the write has failed or timed out. It may still land and overwrite a newer one. */
    void givenUp(long nowNanos) {
        for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
            if (!HostSet.contains(fillingExcludedHosts, host)) {
                deniedNanos[host] = nowNanos;
            }
        }
    }

    /** Called when a read shows this host's latest write, which means that a starting host can read it too. */
    void shown(StatefileSnapshot snapshot) {
        shownExcludedHosts = snapshot.section[self].excludedHosts;
    }

    /**
     * Returns the hosts that this host's section definitely lists as excluded. No older write of this or a previous
     * incarnation can still land and hide them.
     */
    long toldExcluded(long nowNanos) {
        long told = 0;
        for (long rest = shownExcludedHosts; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (nowNanos - deniedNanos[host] >= LANDS_NANOS) {
                told = HostSet.with(told, host);
            }
        }
        return told;
    }

    /** Whether the read shows this host's latest completed write. True before the first write. */
    boolean isShownBy(StatefileSnapshot snapshot) {
        if (durableSequence == 0) {
            return true;
        }
        HostSection own = snapshot.section[self];
        return snapshot.status[self].usable() && own.incarnation == incarnation && own.longSequence >= durableSequence;
    }

    /** Whether an offline tool has set the excluded flag in the section that this host last wrote. */
    public boolean isExcludedByAnother(StatefileSnapshot snapshot) {
        HostSection own = snapshot.section[self];
        return durableSequence != 0
                && snapshot.status[self].usable()
                && own.incarnation == incarnation
                && own.longSequence == durableSequence
                && own.excluded
                && !durableExcluded;
    }

    boolean hasWritten() {
        return durableSequence != 0;
    }

    /** Returns the start time of this host's latest completed write. */
    long beganNanos() {
        return durableBeganNanos;
    }
}
