package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.internal.Phase;

/**
 * Detects a clean network split, in which the views of a round will never converge (PROTOCOL.md §5, step 2). A split is
 * clean if all members can read the statefile and each host hears exactly the hosts of its own part. All parts can then
 * decide immediately. No host enters a domain during a round, so waiting could only reveal more losses, and those start
 * a new round. Any other disagreement gets the full wait, such as a one-way link or a host that notices a loss late.
 */
final class SplitViews {
    private SplitViews() {}

    /**
     * Whether the views will not converge any further. Always false in interop pools, because xhad waits for the full
     * time and its peers must keep in step with it.
     */
    static boolean areSettled(LivesetState state) {
        long liveset = state.current;
        long own = state.hbdomain & liveset;
        long readers = state.sfdomain & liveset;
        if (state.pool.mode() == PoolConfig.Mode.INTEROP || readers != liveset) {
            return false;
        }
        for (long rest = readers; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            long part = heardBy(state, host);
            if (!isOfSameLiveset(state, host)
                    || !HostSet.contains(part, host)
                    || !readsAll(state, host, readers)
                    || !hearEachOther(state, part)) {
                return false;
            }
        }
        return saySoThemselves(state, HostSet.without(own, state.self), own, readers);
    }

    /** A host that has not finished the previous round uses a different liveset, and may choose a different winner. */
    private static boolean isOfSameLiveset(LivesetState state, int host) {
        return host == state.self || state.seen.readCurrent[host] == state.current;
    }

    private static long heardBy(LivesetState state, int host) {
        return (host == state.self ? state.hbdomain : state.seen.readHbdomain[host]) & state.current;
    }

    /**
     * Whether the host sees all members on the statefile. A host in another part that has already moved on sees them
     * too, but publishes only the hosts that it continues with.
     */
    private static boolean readsAll(LivesetState state, int host, long readers) {
        boolean resumed =
                state.seen.readPhase[host] >= Phase.FH2DONE.ordinal() && !HostSet.contains(state.hbdomain, host);
        return host == state.self || resumed || (state.seen.readSfdomain[host] & state.current) == readers;
    }

    private static boolean hearEachOther(LivesetState state, long part) {
        for (long rest = part; rest != 0; rest &= rest - 1) {
            if (heardBy(state, HostSet.lowest(rest)) != part) {
                return false;
            }
        }
        return true;
    }

    /** The hosts in this host's part must also agree in their heartbeats, which are newer than their sections. */
    private static boolean saySoThemselves(LivesetState state, long others, long part, long readers) {
        for (long rest = others; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if ((state.seen.heardHbdomain[host] & state.current) != part
                    || (state.seen.heardSfdomain[host] & state.current) != readers) {
                return false;
            }
        }
        return true;
    }
}
