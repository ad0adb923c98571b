package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.quorum.membership.SurvivalJudge.Decision;
import java.util.Arrays;

/** The values that this host publishes about itself and the pool. All classes of the quorum share one instance. */
public final class LivesetState {
    final PoolConfig pool;
    final Timings timings;
    final int self;
    /** All slots, including vacant ones. */
    public final long all;
    /** The value of {@link PoolConfig#countedHosts}. */
    final long counted;

    final QuorumRules rules;
    /** Whether the pool uses the majority policy. */
    final boolean majority;

    public final Sightings seen;
    final Goodbyes goodbyes;
    final ConfirmedHosts confirmedHosts;
    final FinalFeedProof finalFeeds;
    final StorageGrace grace;

    Phase phase = Phase.STARTING;
    public long current;
    long proposed;
    public long hbdomain;
    public long sfdomain;
    /** Whether this host has yet to enter a liveset. It stays set if the start is aborted. */
    public boolean starting = true;
    /** Whether this starting host has begun to ask for a place in a liveset. */
    boolean joining;

    public boolean statefileAccess;
    /** Survival rule 2: all members have lost the statefile, and they hear each other. */
    boolean sr2;
    /** When rule 2 was last in effect on this host. */
    long ruledNanos = Sightings.NEVER;

    /** Survival rule 3: the whole network is down, and the members see each other on the statefile. */
    boolean networkLost;
    /** Whether this round's third rendezvous also uses the statefile, because the whole network is down. */
    boolean meetsOnStatefile;

    /** Keeps hosts from entering the domains, from the start of a round until its removals are done. */
    boolean joinBlock;
    /** Whether the watchdog is disarmed, so that nothing will reset this host. */
    boolean disarmed;
    /** Hosts that this host would have removed if it were armed. It keeps them until they return. */
    long kept;
    /** Hosts that a change of the pool keeps out, or whose packets are mostly lost. */
    long unwelcome;
    /** Whether this host accepts a joining host only after another member has. */
    boolean defersJoins;
    /** Hosts that the pool's last change has added. A member that has not switched to it does not know them. */
    long newcomers;
    /** Members that a verdict has found to be running without the statefile, under the majority policy. */
    long withoutStatefile;
    /**
     * Members that were added while outside the statefile domain, and whose sections have not yet been seen to change.
     */
    long unseen;
    /** When each host in {@code unseen} was added. */
    final long[] unseenSinceNanos = new long[HostSet.MAX_HOSTS];
    /** When each host outside the liveset left it, or was found to be outside. */
    final long[] goneNanos = new long[HostSet.MAX_HOSTS];
    /** Joining hosts that this host has accepted since they were last outside its liveset. */
    long acked;
    /** Hosts that a member has invited but did not yet count. They may have joined already. */
    long invited;
    /**
     * Hosts that may have joined a liveset without this host's knowledge: invited hosts, hosts that this host accepted,
     * and hosts that started at the same time. A host leaves this set when this host counts it or its silence is
     * proven.
     */
    long mayHaveEntered;
    /** Hosts that get a fence request with every heartbeat. */
    long fenceRequests;
    /** Hosts whose last removal was early because they were reported as powered off. */
    long poweredOff;
    /** The committed weight, at least 1. */
    int weight = 1;
    /** The weight to commit next. */
    public int nextWeight = 1;
    /** The committed {@link NetworkSigns} bits. Like the weight, they are frozen during a round. */
    private int signs;
    /** The signs to commit next. */
    public int nextSigns;
    /** Counts phase changes, join requests and acceptances. Each one triggers a burst of heartbeats. */
    int bursts;
    /** Until this time, this host drops no peers, because it has just stalled. */
    long noJudgementUntilNanos = Sightings.NEVER;

    /** The pool state that was last read, or NONE before the first read. */
    PoolState poolState = PoolState.NONE;
    /** The incarnation in which each host was last removed. */
    final long[] removedIncarnation = new long[HostSet.MAX_HOSTS];

    /** Hosts that were removed and have not been heard restarting since. */
    long removed;

    /** Hosts that an operator has confirmed off during this start. The next field says when. */
    long confirmed;

    final long[] confirmedNanos = new long[HostSet.MAX_HOSTS];

    private long recalledLeftBehind;

    public LivesetState(PoolConfig pool, int self, QuorumRules rules) {
        this.pool = pool;
        this.timings = pool.timings();
        this.self = self;
        this.all = pool.allHosts();
        this.rules = rules;
        this.counted = pool.countedHosts();
        this.majority = pool.policy() == PoolConfig.Policy.MAJORITY;
        this.seen = new Sightings(pool.hostCount(), self, pool.mode() == PoolConfig.Mode.INTEROP);
        this.hbdomain = HostSet.of(self);
        this.goodbyes = new Goodbyes(this);
        this.confirmedHosts = new ConfirmedHosts(this);
        this.finalFeeds = new FinalFeedProof(this);
        this.grace = new StorageGrace(this);
    }

    /** Whether every host runs Liveset. */
    boolean isStrict() {
        return pool.mode() == PoolConfig.Mode.STRICT;
    }

    /** Corrects a policy's decision: only a lease from its peers keeps a majority alive without the statefile. */
    Decision withLeases(Decision decision, boolean rule2) {
        boolean hasLeases = !pool.edition().diskOnly() && HostSet.size(counted) > 1;
        return decision == Decision.MAJORITY && !hasLeases && rule2 ? Decision.RULE2 : decision;
    }

    /**
     * Takes over the liveset from the previous agent's last heartbeat. Hosts that the previous agent had accepted may
     * have joined since. Hosts that it was about to remove count until the next round.
     */
    void resume(long nowNanos, HeartbeatMessage said) {
        phase = Phase.STARTED;
        starting = false;
        current = said.currentLiveset;
        proposed = current;
        acked = current;
        hbdomain = HostSet.with(said.hbdomain, self);
        sfdomain = said.sfdomain;
        invited = said.proposedLiveset & ~current;
        mayHaveEntered = counted & ~current; // No host can join in a vacant slot without this host's consent.
        Arrays.fill(goneNanos, nowNanos);
        sr2 = said.sr2;
        ruledNanos = sr2 ? nowNanos : ruledNanos;
        grace.resume(nowNanos);
        bursts++;
    }

    /**
     * Takes over what the previous agent knew about the hosts outside the liveset. This applies until their sections
     * are read.
     */
    void recall(long gone, long leftBehind, long excluded) {
        mayHaveEntered &= ~gone;
        recalledLeftBehind = leftBehind;
        seen.excluded |= excluded & counted;
    }

    /** Returns the hosts that an operator has confirmed off during this start and that have not been seen since. */
    long confirmedOff() {
        long off = 0;
        for (long rest = confirmed; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            off = seen.shownNanos(host) < confirmedNanos[host] ? HostSet.with(off, host) : off;
        }
        return off;
    }

    /**
     * Whether the host's section records a clean leave. A host that a tool excluded while armed may still be running.
     */
    boolean hasLeft(int host) {
        return HostSet.contains(seen.excluded, host) && seen.watchdogNanos[host] == 0;
    }

    /** Returns when a host that has left sent its last echo. An older release waits up to T2 for its last write. */
    long leftNanos(int host) {
        return seen.signNanos[host] + (goodbyes.hasLeft(host) ? 0 : timings.statefileTimeoutNanos());
    }

    /**
     * Returns how long a section may stand still before a round suspects the storage. During a change of timings the
     * faster set counts, because the watchdogs of its members would fire during a longer wait.
     */
    long stallNanos() {
        return pool.paceNanos(Timings::statefileTimeoutNanos) / 4;
    }

    /** Returns the hosts that this host's section lists as excluded. */
    long listed() {
        return seen.excluded | confirmedHosts.listed();
    }

    /** Whether no agent has run in the slot: it is vacant, or its host was newly added. */
    boolean isEmpty(int host) {
        return !HostSet.contains(counted, host) || pool.edition().number() > 0 && seen.hasNeverWritten(host);
    }

    boolean online() {
        return !starting && HostSet.contains(current, self);
    }

    boolean handlingFault() {
        return Sightings.inFaultHandling(phase.ordinal());
    }

    void enter(Phase next) {
        phase = next;
        bursts++;
    }

    /** Removes a host without a verdict about it. */
    void letGo(int host, long nowNanos) {
        kept = HostSet.without(kept, host);
        proposed = HostSet.without(proposed, host);
        acked = HostSet.without(acked, host);
        withoutStatefile = HostSet.without(withoutStatefile, host);
        remove(host, nowNanos);
    }

    /** Removes a host that is dead, or whose previous incarnation is proven to have ended. */
    void remove(int host, long nowNanos) {
        poweredOff = HostSet.without(poweredOff, host); // That report was about an earlier incarnation.
        goneNanos[host] = HostSet.contains(departed(), host) ? Math.min(leftNanos(host), nowNanos) : nowNanos;
        current = HostSet.without(current, host);
        removed = HostSet.with(removed, host);
        removedIncarnation[host] = Math.max(removedIncarnation[host], seen.livesetIncarnation(host));
    }

    /**
     * Whether the host may run xhad: this is an interop pool, and its last section was written by xhad or none was
     * read.
     */
    boolean isXhad(int host) {
        return pool.mode() == PoolConfig.Mode.INTEROP && !seen.isOurs(host);
    }

    /**
     * Whether the host's current incarnation differs from the one that this host removed. An xhad publishes no
     * incarnation.
     */
    boolean isOtherThanRemoved(int host) {
        return isXhad(host) ? !HostSet.contains(removed, host) : seen.incarnation(host) > removedIncarnation[host];
    }

    /** Records that the host's current incarnation is now in this host's liveset. */
    void admit(int host, long nowNanos) {
        seen.admitted(host, nowNanos);
        confirmedHosts.onAdmitted(host);
        mayHaveEntered = HostSet.without(mayHaveEntered, host);
        if (!HostSet.contains(sfdomain & ~seen.unwritten, host)) {
            unseen = HostSet.with(unseen, host);
            unseenSinceNanos[host] = nowNanos;
        }
    }

    void add(int host, long nowNanos) {
        admit(host, nowNanos);
        current = HostSet.with(current, host);
        proposed = HostSet.with(proposed, host);
        invited = HostSet.without(invited, host);
        bursts++;
    }

    /**
     * Records the hosts that a member invites in its last packet. The member may die before it counts them, and then no
     * other host would report them.
     */
    void noteInvited(int host) {
        if (HostSet.contains(seen.heardCurrent[host], host)) {
            long taken = seen.heardProposed[host] & ~seen.heardCurrent[host] & ~current;
            invited |= taken;
            mayHaveEntered |= taken;
        }
    }

    /**
     * Returns the hosts that are in no liveset: they are outside this online host's liveset, and no member has accepted
     * them since.
     */
    long gone() {
        return online() ? all & ~current & ~proposed & ~mayHaveEntered : 0;
    }

    /**
     * Returns the members that have left cleanly but are not removed yet. Their last sections say so, and they have not
     * been seen since.
     */
    long departed() {
        return haveLeft(current & ~hbdomain & ~sfdomain);
    }

    /**
     * Returns the other members whose last sections say that they have left, even if they have not yet timed out of the
     * domains. Always empty beside xhad, which counts such members until then.
     */
    long saidGoodbye() {
        return pool.mode() == PoolConfig.Mode.STRICT
                ? haveLeft(HostSet.without(current, self) & ~unseen & ~seen.unwrittenMembers())
                : 0;
    }

    /** Returns those of the given hosts whose sections record a clean leave. */
    long haveLeft(long hosts) {
        long left = 0;
        for (long rest = hosts & seen.excluded; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            left = hasLeft(host) ? HostSet.with(left, host) : left;
        }
        return left;
    }

    /**
     * Returns the dead hosts outside every liveset that, after a restart, will not form a liveset while this host is
     * under rule 2. A host that was last seen without a watchdog may still be running, and a host of an earlier release
     * does not wait, so neither is included.
     */
    long leftBehind() {
        return leftBehind(false);
    }

    /** @param withUnarmed whether to include the hosts that were last seen without a watchdog */
    long leftBehind(boolean withUnarmed) {
        long left = 0;
        for (long rest = pool.mode() == PoolConfig.Mode.STRICT ? gone() : 0; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (!seen.wasRead(host) && HostSet.contains(recalledLeftBehind, host)) {
                left = HostSet.with(left, host);
                continue;
            }
            int knowsOutage =
                    majority || pool.edition().diskOnly() ? NetworkSigns.KNOWS_GOODBYE : NetworkSigns.KNOWS_RULE_3;
            boolean waits = isEmpty(host) || (seen.readNetworkSigns[host] & knowsOutage) != 0;
            boolean isDead = isEmpty(host)
                    || seen.watchdogNanos[host] > 0
                    || HostSet.contains(listed(), host)
                    || goodbyes.hasLeft(host);
            left = waits && (isDead || withUnarmed) ? HostSet.with(left, host) : left;
        }
        return left;
    }

    public void commitWeight() {
        weight = nextWeight;
        signs = nextSigns;
    }

    /** Returns the {@link NetworkSigns} bits that this host publishes about its own network connection. */
    int networkSigns() {
        boolean knows = pool.mode() == PoolConfig.Mode.STRICT;
        return signs & ~NetworkSigns.MOSTLY_DEAF
                | nextSigns & NetworkSigns.MOSTLY_DEAF
                | (knows ? NetworkSigns.KNOWS_RULE_3 | NetworkSigns.KNOWS_ANY_ID | NetworkSigns.KNOWS_GOODBYE : 0)
                | (networkLost ? NetworkSigns.RULE_3 : 0);
    }
}
