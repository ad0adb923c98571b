package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.internal.Phase;

/**
 * One of the five rendezvous of fault handling (PROTOCOL.md §5). A host enters the first phase and waits until every
 * visible member is in the first or second phase. It then enters the second and waits until they are all in the second
 * or third. Unlike xhad, it also accepts a member that is further ahead, because that member must have seen this host
 * while it waited.
 */
enum Rendezvous {
    FIRST(Phase.FHREADY, Phase.FH1, false),
    SECOND(Phase.FH1DONE, Phase.FH2, true),
    THIRD(Phase.FH2DONE, Phase.FH3, false),
    FOURTH(Phase.FH3DONE, Phase.FH4, false),
    FIFTH(Phase.FH4DONE, Phase.STARTED, false);

    final Phase first;
    final Phase second;
    /**
     * Whether the phases in the sections of the statefile domain count too. They also count in the third rendezvous
     * when the whole network is down.
     */
    final boolean onStatefile;

    Rendezvous(Phase first, Phase second, boolean onStatefile) {
        this.first = first;
        this.second = second;
        this.onStatefile = onStatefile;
    }

    /** Returns the hosts that this host is still waiting for in phase {@code first} or {@code second}. */
    long awaited(LivesetState state, boolean inSecond) {
        Sightings seen = state.seen;
        long awaited = 0;
        long others = HostSet.without(state.current, state.self);
        for (long rest = others & state.hbdomain; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (!passed(seen.heardPhase[host], inSecond)) {
                awaited = HostSet.with(awaited, host);
            }
        }
        if (onStatefile || this == THIRD && state.meetsOnStatefile) {
            for (long rest = others & state.sfdomain; rest != 0; rest &= rest - 1) {
                int host = HostSet.lowest(rest);
                if (!passed(seen.readPhase[host], inSecond)) {
                    awaited = HostSet.with(awaited, host);
                }
            }
        }
        return awaited;
    }

    /**
     * Whether a host in the given phase has passed this point. From the third rendezvous on, that includes a host that
     * has finished the round or started the next one. Such a host took part in the first two rendezvous, and moved on
     * while this host's packets were being lost. This only saves time; no VM's safety depends on it (PROTOCOL.md §3,
     * <i>Limits of the rendezvous</i>).
     */
    private boolean passed(int phase, boolean inSecond) {
        if (this == FIFTH) {
            // Every member has reached FH4. One in an earlier phase is a new agent, which has begun the next round.
            boolean isNextRound = phase >= Phase.FHREADY.ordinal() && phase < Phase.FH4.ordinal();
            return phase == Phase.STARTED.ordinal() || isNextRound || !inSecond && phase == Phase.FH4DONE.ordinal();
        }
        boolean out =
                phase == Phase.STARTED.ordinal() || phase == Phase.FHREADY.ordinal() || phase == Phase.FH1.ordinal();
        int wanted = inSecond ? second.ordinal() : first.ordinal();
        boolean further = phase >= wanted && phase <= Phase.FH4DONE.ordinal();
        return further || out && (this == THIRD || this == FOURTH);
    }
}
