package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.internal.ConfigDigest;
import dev.liveset.internal.Edition;
import dev.liveset.internal.Phase;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.ConfigRecord;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One host's part in the vote on the pool's next configuration; see
 * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>. One host proposes an edition, and every member promises to
 * accept it. The proposer then <i>holds</i> the edition, which decides the vote, and each host that sees a member hold
 * it holds it too. All votes are written in the hosts' sections, and this class decides what this host writes next.
 */
public final class EditionVote {
    /** Returned instead of a refusal when this host cannot decide yet. It is asked again in the next cycle. */
    public static final String NOT_YET = "";

    private static final int NOBODY = -1;
    private static final long NO_PROPOSAL = 0;

    private final PoolConfig running;
    private final int self;
    private final Function<PoolConfig, String> refusal;
    private final Predicate<PoolConfig> isReady;
    private PoolConfig held;
    /** The configuration that this host proposes or has promised to accept, or null. */
    private PoolConfig next;

    private long proposal = NO_PROPOSAL;
    private PoolConfig wish;
    private boolean outbid;
    private boolean granted;
    /** The highest edition number that this host has proposed. */
    private long used;

    /** The configuration before the change that led to {@link #running}, or null while it is unknown. */
    private PoolConfig before;
    /** Whether this host's previous agent was in a liveset under {@link #running}. */
    private boolean hasBeenMember;
    /** Why this host refuses the proposal that it has read, or null if it does not. */
    private ConfigRecord.Refusal refuses;
    /** The message with which a member refused this host's proposal, or null. */
    private String objection;
    /** The number of an edition that this host has failed to switch to, or 0. */
    private long failed;

    /** The proposal that this host promised last, and its edition. The proposer may count that promise at any time. */
    private long promisedProposal = NO_PROPOSAL;

    private PoolConfig promisedEdition;

    private final SectionOrder order;
    /** The other members of the liveset at the last write, and those of them that were seen holding {@link #held}. */
    private long members;

    private long holders;

    private long missing;
    private StatefileSnapshot read;
    private ConfigRecord[] words;
    private ConfigRecord said;
    private boolean maySwitch;
    /** The last time at which this host held the same configuration that its agent runs. */
    private long levelNanos;

    /**
     * Creates the vote for one host.
     *
     * @param running the configuration that this host's agent runs
     * @param self the index of this host
     * @param refusal returns why this host cannot switch to a configuration, null if it can, or {@link #NOT_YET} if it
     *     does not know yet
     * @param isReady prepares the disk for a configuration and returns whether it is ready; called just before this
     *     host proposes the configuration, and again before it decides the vote
     */
    public EditionVote(
            PoolConfig running, int self, Function<PoolConfig, String> refusal, Predicate<PoolConfig> isReady) {
        this.isReady = isReady;
        this.running = running;
        this.self = self;
        this.refusal = refusal;
        held = running;
        order = new SectionOrder(running.hostCount());
    }

    /**
     * Sets the configuration that this host wants to propose, or withdraws the request if it is null. Its edition
     * number is ignored.
     */
    public void wish(PoolConfig wanted) {
        wish = wanted;
        outbid = false;
        objection = null;
        if (wanted == null && isProposer()) {
            promise(null, NO_PROPOSAL); // Withdraw now, so that its votes do not count for the next proposal.
        }
    }

    /** Returns a message that says which member refused this host's proposal and why, or null if none did. */
    public String objection() {
        return objection;
    }

    /**
     * Reverts to the running configuration because this host cannot switch to the decided one. It adopts the decided
     * one again only when a member runs it, so a change that no host can apply is dropped.
     */
    public void dropHeld() {
        failed = number(held);
        held = running;
        holders = HostSet.EMPTY;
        granted = false;
    }

    /** Returns whether this host has already failed to switch to the {@link #held} configuration. */
    public boolean hasFailedBefore() {
        return failed != 0 && failed == number(held);
    }

    /** Adopts a configuration that all members have agreed on without using the statefile. */
    public void hold(PoolConfig decided) {
        held = decided;
        promise(null, NO_PROPOSAL);
    }

    /** Returns an edition number that is higher than any in the last read and any that this host has proposed. */
    public long unusedNumber() {
        long highest = Math.max(used, number(held));
        for (int host = 0; words != null && host < running.hostCount(); host++) {
            ConfigRecord word = words[host];
            if (word != null) {
                highest = Math.max(highest, number(word.held()));
                highest = word.next() == null ? highest : Math.max(highest, number(word.next()));
            }
        }
        return Math.max(highest, failed) + 1;
    }

    /** Returns whether this host's last proposal was accepted by every member and is therefore decided. */
    public boolean isGranted() {
        return granted;
    }

    /** Returns whether the statefile shows that this host holds the {@link #held} configuration. */
    public boolean isShown() {
        ConfigRecord shown = words == null ? null : words[self];
        return shown != null && number(shown.held()) == number(held);
    }

    /**
     * Returns whether the statefile has shown that every member holds the {@link #held} configuration. From then on, the
     * pool forgets the decision only if a host fails to switch to it, and all hosts that have switched die.
     */
    public boolean isHeldByAll() {
        return isShown() && HostSet.isSubset(members, holders);
    }

    /** Returns whether another host's proposal took precedence over this host's. */
    public boolean isOutbid() {
        return outbid;
    }

    /** Returns the members that have not yet promised to accept this host's proposal. */
    public long missing() {
        return missing;
    }

    /** Returns the slots that are vacant in the configuration that this host has promised to accept, or holds. */
    public long hostsToRemove() {
        return running.allHosts() & ~(next == null ? held : next).countedHosts();
    }

    /**
     * Returns the hosts that must not join now. Besides {@link #hostsToRemove()}, these are all hosts outside the liveset
     * once the pool has decided to read another disk. Only the hosts that voted have shown that they share that disk. The
     * others join after the switch, and so through that disk.
     */
    public long unwelcomeHosts() {
        long outside = running.allHosts() & ~HostSet.with(members, self);
        return hostsToRemove() | (readsTheMirror(held) ? outside : HostSet.EMPTY);
    }

    /**
     * Returns whether this host must not be the first to accept a joining host. While the pool votes on reading another
     * disk, only the proposer knows whether it has decided and will refuse that host. The sections show the vote, so an
     * agent that has resumed knows of it too.
     */
    public boolean defersJoins() {
        if (running.edition().mirror() == null || isProposer()) {
            return false;
        }
        boolean isVoting = words == null || promisedProposal != NO_PROPOSAL && readsTheMirror(promisedEdition);
        for (long rest = members; rest != 0 && !isVoting; rest &= rest - 1) {
            isVoting = mayChangeDisk(HostSet.lowest(rest));
        }
        return isVoting;
    }

    /**
     * A promise can outlast its proposal for as long as the pool is not settled. It therefore counts only if this host has
     * held that edition, because the member may yet follow the decision.
     */
    private boolean mayChangeDisk(int member) {
        ConfigRecord word = words[member];
        if (word == null || !readsTheMirror(word.next())) {
            return word != null && readsTheMirror(word.held());
        }
        return (word.proposal() & 63) == member || number(word.next()) == failed;
    }

    private boolean readsTheMirror(PoolConfig pool) {
        return pool != null
                && pool.edition().statefile().equals(running.edition().mirror());
    }

    /**
     * Returns the hosts that the last change has added. If no section has the configuration before it, this host may be
     * one of them, unless it has been a member since.
     */
    public long newcomers() {
        if (number(running) == 0) {
            return HostSet.EMPTY;
        }
        if (before == null) {
            return hasBeenMember ? HostSet.EMPTY : HostSet.of(self);
        }
        return running.countedHosts() & ~before.countedHosts();
    }

    /** Returns the configuration that other hosts may switch to at any moment, or null if there is none. */
    public PoolConfig pending() {
        if (number(held) > number(running)) {
            return held;
        }
        return next == null && promisedProposal != NO_PROPOSAL ? promisedEdition : next;
    }

    /** Returns the newest configuration that this host knows to be decided. */
    public PoolConfig held() {
        return held;
    }

    /**
     * Returns whether the agent should end now, so that a new agent can resume with the {@link #held} configuration.
     * That is the case once every member holds the decision and the host can do without an agent for a moment.
     */
    public boolean isDue() {
        return maySwitch && isAhead() && isHeldByAll();
    }

    /**
     * Like {@link #isDue()}, but also true once the switch has been waiting for the join timeout (Tboot). Under the
     * majority policy, a round may need starting hosts in order to end, and those hosts cannot join an agent that runs
     * the old configuration. Call this after every read.
     */
    public boolean isDue(long nowNanos) {
        levelNanos = isAhead() ? levelNanos : nowNanos;
        return isDue() || nowNanos - levelNanos > running.timings().bootJoinTimeoutNanos();
    }

    /** Returns whether the statefile shows that this host holds a newer configuration than its agent runs. */
    public boolean isAhead() {
        return number(held) > number(running) && isShown();
    }

    /**
     * Returns why hosts without a running watchdog cannot switch to the given configuration, or null if they can. Such
     * hosts form their liveset again at each switch, and must be able to do so without an administrator.
     */
    public String refusalOfRestart(PoolConfig wanted, long liveset) {
        for (long rest = running.countedHosts() & wanted.countedHosts() & ~liveset; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            HostSection last = read.section[host];
            if (read.status[host] == SectionStatus.VALID
                    && !last.excluded
                    && HostSet.isSubset(liveset, last.excludedHosts)) {
                String name = running.host(host).name();
                return "While HA is off, a configuration change makes all hosts rejoin the pool, and they cannot do that"
                        + " without host " + name + ". Start " + name + ", or turn HA on first.";
            }
        }
        return null;
    }

    /**
     * Takes the result of a completed read. Both arguments belong to the caller and must stay valid until the next
     * read.
     */
    public void read(StatefileSnapshot snapshot, ConfigRecord[] wordsOfHosts) {
        if (read == null) {
            resume(wordsOfHosts);
            ConfigRecord own = wordsOfHosts[self];
            boolean hasRunEdition = own != null && own.running() == number(running);
            hasBeenMember = hasRunEdition && snapshot.status[self].usable() && !snapshot.section[self].starting;
        }
        read = snapshot;
        words = wordsOfHosts;
        order.read(snapshot, wordsOfHosts, members);
        countHolders();
    }

    private void countHolders() {
        for (long rest = held == running ? HostSet.EMPTY : members; rest != 0; rest &= rest - 1) {
            ConfigRecord word = words[HostSet.lowest(rest)];
            holders |= word != null && number(word.held()) == number(held) ? Long.lowestOneBit(rest) : 0;
        }
    }

    /** Recovers what previous agents knew from the first read. */
    private void resume(ConfigRecord[] found) {
        if (found[self] != null && isAfter(found[self].held())) {
            failed = number(found[self].held());
        }
        for (int host = 0; host < running.hostCount() && before == null; host++) {
            if (found[host] != null && number(found[host].held()) == number(running)) {
                before = found[host].before();
            }
        }
    }

    /** Returns the configuration record for the section that is about to be written, or null if there is none. */
    public ConfigRecord say(HostSection section) {
        members = HostSet.without(section.currentLiveset, self);
        boolean settled = read != null && isSettled(section);
        maySwitch = settled || read != null && isNobodyArmed(section);
        if (read != null && !section.starting) {
            follow();
        }
        if (settled) {
            choose(section.incarnation);
            decide();
        }
        countHolders();
        return word();
    }

    /** Returns whether this host is in a liveset that no host is about to join or leave. */
    private boolean isSettled(HostSection section) {
        boolean online = !section.starting
                && section.phase == Phase.STARTED.ordinal()
                && HostSet.contains(section.currentLiveset, self)
                && HostSet.isSubset(section.currentLiveset, section.hbdomain & section.sfdomain)
                && section.currentLiveset == section.proposedLiveset
                && (section.networkSigns & NetworkSigns.RULE_3) == 0
                && HostSet.isSubset(members, order.current());
        for (long rest = members; rest != 0 && online; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            online = read.status[host] == SectionStatus.VALID
                    && read.section[host].currentLiveset == section.currentLiveset
                    && !losesMajorityInSwitch(section, read.section[host]);
        }
        return online;
    }

    /** Such a liveset does not settle again once a member has switched, because that one waits for the others. */
    private boolean isNobodyArmed(HostSection own) {
        boolean isUnarmed = own.watchdogTimeoutMillis == 0;
        for (long rest = members; rest != 0 && isUnarmed; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            isUnarmed = read.status[host] == SectionStatus.VALID && read.section[host].watchdogTimeoutMillis == 0;
        }
        return isUnarmed;
    }

    /**
     * An unarmed member cannot resume its agent, so at the switch it leaves the liveset and starts again. An armed host
     * could then lose its majority and be reset. A change therefore waits while HA is being switched on or off.
     */
    private boolean losesMajorityInSwitch(HostSection own, HostSection member) {
        return running.policy() == PoolConfig.Policy.MAJORITY
                && (own.watchdogTimeoutMillis == 0) != (member.watchdogTimeoutMillis == 0);
    }

    /**
     * Adopts a configuration that a member holds. Former members are ignored, because their last write may arrive after
     * the others have decided differently.
     */
    private void follow() {
        int proposer = (int) (promisedProposal & 63);
        if (promisedProposal != NO_PROPOSAL && HostSet.contains(members, proposer)) {
            // Another member's section may be a late write of an agent whose successor has promised too. The proposer
            // settles that: it either decides its own proposal or follows.
            if (read.status[proposer] != SectionStatus.VALID
                    || isPromised(words[proposer])
                    || !HostSet.contains(order.current(), proposer)) {
                return;
            }
            follow(words[proposer]);
        }
        promisedProposal = NO_PROPOSAL;
        for (long rest = members & order.current(); rest != 0; rest &= rest - 1) {
            follow(words[HostSet.lowest(rest)]);
        }
    }

    private void follow(ConfigRecord word) {
        if (word != null && isAfter(word.held()) && (number(word.held()) != failed || word.running() == failed)) {
            hold(word.held());
        }
    }

    private boolean isPromised(ConfigRecord word) {
        return word != null
                && word.next() != null
                && word.proposal() == promisedProposal
                && number(word.next()) == number(promisedEdition);
    }

    private boolean isAfter(PoolConfig pool) {
        Edition edition = pool.edition();
        return number(held) == number(running)
                && edition.number() > number(held)
                && edition.after() == number(held)
                && edition.former() == ConfigDigest.whole(held);
    }

    /** Chooses among competing proposals. The proposer with the lowest index wins. */
    private void choose(long incarnation) {
        int first = NOBODY;
        for (long rest = members; rest != 0 && first == NOBODY; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            ConfigRecord word = words[host];
            boolean proposes = word != null && word.next() != null && (word.proposal() & 63) == host;
            first = proposes && isAfter(word.next()) ? host : NOBODY;
        }
        if (wish != null && (first == NOBODY || self < first)) {
            propose(incarnation << 6 | self);
        } else if (first == NOBODY) {
            promise(null, NO_PROPOSAL);
        } else {
            outbid |= wish != null;
            ConfigRecord theirs = words[first];
            if (next != theirs.next()) {
                answer(theirs);
            }
        }
    }

    private void answer(ConfigRecord theirs) {
        String reason = refusal.apply(theirs.next());
        if (reason == null) {
            promise(theirs.next(), theirs.proposal());
            promisedProposal = proposal;
            promisedEdition = next;
        } else if (reason.equals(NOT_YET)) {
            promise(null, NO_PROPOSAL);
        } else {
            promise(null, theirs.proposal());
            refuses = new ConfigRecord.Refusal(number(theirs.next()), reason);
        }
    }

    /**
     * Proposes only while all members run the edition that this host holds, so no two hosts are ever two editions
     * apart.
     */
    private void propose(long own) {
        if (number(held) != number(running)) {
            return;
        }
        for (int host = 0; host < running.hostCount(); host++) {
            ConfigRecord word = words[host];
            boolean lives = word == null
                    ? number(held) == 0
                    : word.running() == number(held) && number(word.held()) == number(held);
            if (HostSet.contains(members, host) && !lives) {
                promise(null, NO_PROPOSAL);
                return;
            }
        }
        if (proposal != own && isReady.test(wish)) {
            used = unusedNumber();
            promise(wish.withEdition(wish.edition().following(held, used)), own);
        }
    }

    private void promise(PoolConfig pool, long to) {
        next = pool;
        proposal = to;
        refuses = null;
    }

    private boolean isProposer() {
        return next != null && (proposal & 63) == self;
    }

    /** Decides the vote if this host is the proposer and every member has promised. */
    private void decide() {
        missing = 0;
        if (!isProposer()) {
            return;
        }
        for (long rest = members; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            ConfigRecord word = words[host];
            boolean promised = word != null
                    && word.proposal() == proposal
                    && word.next() != null
                    && number(word.next()) == number(next);
            missing = promised ? missing : HostSet.with(missing, host);
            if (word != null
                    && word.proposal() == proposal
                    && word.refusal() != null
                    && word.refusal().edition() == number(next)) {
                objection = "Host " + running.host(host).name() + " refuses the change, so the pool stays as it is. "
                        + word.refusal().reason();
            }
        }
        PoolConfig promised = next; // The isReady callback may withdraw the proposal.
        if (missing == 0 && isReady.test(promised)) {
            held = promised;
            wish = null;
            granted = true;
            promise(null, NO_PROPOSAL);
        }
    }

    private ConfigRecord word() {
        // A change may take several editions, and is undone as a whole.
        PoolConfig earlier = held == running || running.edition().isUnderWay() ? before : running;
        if (number(held) == 0 && next == null && refuses == null) {
            said = null;
        } else if (said == null
                || said.held() != held
                || said.next() != next
                || said.proposal() != proposal
                || !Objects.equals(said.refusal(), refuses)
                || said.before() != earlier) {
            said = new ConfigRecord(number(running), held, next, proposal, refuses, earlier);
        }
        return said;
    }

    private static long number(PoolConfig pool) {
        return pool.edition().number();
    }
}
