package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.fencing.Evidence;
import dev.liveset.fencing.Verdict;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.quorum.membership.RendezvousQuorum;
import dev.liveset.quorum.membership.Sightings;
import dev.liveset.quorum.membership.SurvivalRules;
import dev.liveset.quorum.membership.SurvivalView;
import dev.liveset.recovery.table.PoolNews;
import java.util.ArrayList;
import java.util.List;

/** Builds the explanation of a verdict from what the host has observed. It runs once, when the verdict is reached. */
final class FenceVerdicts {
    private final PoolConfig pool;
    private final int self;
    private final RendezvousQuorum quorum;
    private final PowerFencing power;
    /**
     * For each host: the name of the verdict with which it announced its self-fence, and the incarnation that did so.
     */
    private final String[] farewell = new String[HostSet.MAX_HOSTS];

    private final long[] farewellBoot = new long[HostSet.MAX_HOSTS];
    private long unreported;

    FenceVerdicts(PoolConfig pool, int self, RendezvousQuorum quorum, PowerFencing power) {
        this.pool = pool;
        this.self = self;
        this.quorum = quorum;
        this.power = power;
    }

    /** Records that a host's last packets announced its self-fence with the given verdict. */
    void onFarewell(int host, long incarnation, String code) {
        unreported |= farewellBoot[host] == incarnation ? 0 : HostSet.of(host);
        farewell[host] = code;
        farewellBoot[host] = incarnation;
    }

    /** Reports each announced self-fence to the operator once. */
    void reportFarewells(List<Effect> effects) {
        for (; unreported != 0; unreported &= unreported - 1) {
            int host = HostSet.lowest(unreported);
            String sentence =
                    "Host " + pool.host(host).name() + " says that it fences itself: " + reason(farewell[host]) + ".";
            effects.add(
                    new Effect.Notify(new PoolEvent.Warning(new PoolNews.HostFenced(host, farewell[host], sentence))));
        }
    }

    /** Returns why the watchdog was not fed. It names a lost statefile even if no round had time to detect the loss. */
    VerdictCode starved(long nowNanos) {
        boolean lostDisk = quorum.online() && !quorum.statefileAccess() && !quorum.sr2();
        if (!lostDisk || pool.policy() == PoolConfig.Policy.MAJORITY || HostSet.size(pool.countedHosts()) == 1) {
            return VerdictCode.WATCHDOG_STARVED;
        }
        return checked(VerdictCode.BOTH_LOST, nowNanos);
    }

    /**
     * Checks a reason that blames this host's storage against what the other members say in their heartbeats. A policy
     * sees only the merged views, in which a losing host may hear nobody.
     */
    VerdictCode checked(VerdictCode code, long nowNanos) {
        long heard = HostSet.EMPTY;
        for (long rest = HostSet.without(quorum.currentLiveset(), self); rest != 0; rest &= rest - 1) {
            // A member that has just fenced itself is in no domain, but its last packets still count here.
            boolean isHeard = nowNanos - quorum.heardNanos(HostSet.lowest(rest))
                    < pool.timings().heartbeatTimeoutNanos();
            heard |= isHeard ? Long.lowestOneBit(rest) : 0;
        }
        if (heard == 0 || code != VerdictCode.STATEFILE_LOST && code != VerdictCode.BOTH_LOST) {
            return code;
        }
        for (long rest = heard; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (HostSet.contains(quorum.seen(host).heardSfdomain(), host)) {
                return VerdictCode.STATEFILE_LOST;
            }
        }
        return VerdictCode.RULE2_BROKEN;
    }

    Verdict selfFencing(VerdictCode code, long nowNanos, Evidence first) {
        List<Evidence> evidence = new ArrayList<>();
        if (first != null) {
            evidence.add(first);
        }
        Evidence underlying = code == VerdictCode.WATCHDOG_STARVED ? underlying(nowNanos) : null;
        if (underlying != null) {
            evidence.add(underlying);
        }
        if (code == VerdictCode.FENCE_REQUESTED && HostSet.contains(quorum.withoutStatefile(), self)) {
            evidence.add(
                    new Evidence(
                            "this host",
                            "was running without the statefile, so it could not be master, let another host become master or join, or start, stop or move a VM"));
        }
        addDomains(evidence);
        for (int host = 0; host < pool.hostCount(); host++) {
            if (host != self && HostSet.contains(quorum.currentLiveset(), host)) {
                evidence.add(lastSeen(host, nowNanos));
            }
        }
        return new Verdict(code, self, evidence);
    }

    /** Describes the host sets that the verdict was based on. */
    Evidence judgement(SurvivalView view) {
        if (view.lackedNanos > 0) {
            return new Evidence(
                    "the statefile",
                    "answered this host late or not at all for " + view.lackedNanos / 1_000_000
                            + " ms, while another member used it normally");
        }
        int best = SurvivalRules.bestPartition(view);
        String winner = best < 0 ? "nobody" : "the side of " + pool.host(best).name();
        if (pool.policy() == PoolConfig.Policy.MAJORITY) {
            return new Evidence(
                    "a majority of the pool",
                    "was not found with heartbeat domain " + bits(view.hbd()) + " and statefile domain "
                            + bits(view.sfd()) + " of liveset " + bits(view.liveset)
                            + ", and hosts outside every liveset "
                            + bits(view.gone));
        }
        return new Evidence(
                "survival rules 1 and 2",
                "failed for heartbeat domain " + bits(view.hbd()) + " and statefile domain " + bits(view.sfd())
                        + " of liveset " + bits(view.liveset) + "; by the statefile " + winner + " goes on");
    }

    Verdict removed(int host, long nowNanos) {
        if (quorum.saidGoodbye(host)) {
            return new Verdict(
                    VerdictCode.LEFT,
                    host,
                    List.of(new Evidence(pool.host(host).name(), "said so"), lastSeen(host, nowNanos)));
        }
        VerdictCode code = proofOfRemoval(host);
        List<Evidence> evidence = new ArrayList<>(List.of(lastSeen(host, nowNanos)));
        if (farewellBoot[host] != 0 && farewellBoot[host] == quorum.removedIncarnation(host)) {
            evidence.add(
                    0, new Evidence(pool.host(host).name(), "said that it fences itself: " + reason(farewell[host])));
        }

        Evidence off = power.evidence(host);
        if (off != null) {
            evidence.add(code == VerdictCode.HOST_POWERED_OFF ? 0 : 1, off);
        }
        return new Verdict(code, host, evidence);
    }

    private VerdictCode proofOfRemoval(int host) {
        if (quorum.restarted(host)) {
            return VerdictCode.HOST_RESTARTED;
        } else if (quorum.poweredOff(host)) {
            return VerdictCode.HOST_POWERED_OFF;
        }
        return quorum.hasAnnouncedResetPassed(host, quorum.removedIncarnation(host))
                ? VerdictCode.HOST_RESET
                : VerdictCode.HOST_REMOVED;
    }

    /** Returns the description of the named verdict, or the name itself if it comes from a later version. */
    private static String reason(String name) {
        for (VerdictCode code : VerdictCode.values()) {
            if (code.name().equals(name)) {
                return code.words();
            }
        }
        return name;
    }

    private void addDomains(List<Evidence> evidence) {
        evidence.add(new Evidence(
                "this host",
                "in phase " + quorum.phase() + " had heartbeat domain " + bits(quorum.hbdomain())
                        + ", statefile domain " + bits(quorum.sfdomain()) + ", weight " + quorum.weight()));
    }

    private Evidence lastSeen(int host, long nowNanos) {
        return new Evidence(
                pool.host(host).name(),
                "was last heard " + age(nowNanos, quorum.heardNanos(host)) + ", its section last moved "
                        + age(nowNanos, quorum.movedNanos(host)),
                List.of(
                        new Evidence.Age(
                                Evidence.Channel.NETWORK,
                                Publisher.ageMillis(nowNanos, quorum.heardNanos(host)),
                                pool.timings().heartbeatTimeoutNanos() / 1_000_000),
                        new Evidence.Age(
                                Evidence.Channel.STATEFILE,
                                Publisher.ageMillis(nowNanos, quorum.movedNanos(host)),
                                pool.timings().statefileTimeoutNanos() / 1_000_000)));
    }

    /** Returns what prevented the watchdog from being fed, or null if this host does not know. */
    private Evidence underlying(long nowNanos) {
        if (quorum.sr2()) {
            long outside = pool.countedHosts() & ~quorum.currentLiveset();
            String unheard = "some host of the liveset no longer confirmed that it hears this one";
            return new Evidence(
                    "the cause",
                    "was survival rule 2: the whole pool had lost the statefile, and "
                            + (outside == 0
                                    ? unheard
                                    : "either " + unheard + ", or one of the hosts " + bits(outside)
                                            + " outside the liveset might form the pool alone. That host was joining, or was not marked as excluded on the statefile, or a delayed write that this host sent in the last ten minutes could erase that mark"));
        }
        if (quorum.online() && !quorum.statefileAccess()) {
            return new Evidence(
                    "the cause",
                    "was the statefile: this host's section was last read back "
                            + age(nowNanos, quorum.movedNanos(self)));
        }
        return quorum.inRound() ? new Evidence("the cause", "was a round of fault handling without a verdict") : null;
    }

    private static String age(long nowNanos, long thenNanos) {
        return thenNanos <= Sightings.NEVER ? "never" : (nowNanos - thenNanos) / 1_000_000 + " ms ago";
    }

    private String bits(long set) {
        return HostSet.format(set, pool.hostCount());
    }
}
