package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.internal.RuleBranch;
import java.util.Arrays;

/**
 * Decides how a starting host enters a liveset (PROTOCOL.md §5, <i>Start</i>). It looks for its peers and waits until
 * none of them lists its previous incarnation. It then forms the first liveset with them, enters one that already lists
 * it, or joins an existing one.
 */
final class StartCriteria {
    private enum Stage {
        NOT_BEGUN,
        LOOKING,
        FORGOTTEN,
        CHOOSING,
        FORMING,
        JOINING,
        DONE,
        FAILED
    }

    private final LivesetState state;
    private final Sightings seen;
    private final Timings timings;
    private final SilenceRule silence;
    private final boolean besideXhad;
    private final Latecomers latecomers;
    private final FormationRule word;
    private final MissingHosts missing;
    private Stage stage = Stage.NOT_BEGUN;
    private long beganNanos;
    private long lastNanos;
    private boolean hadStatefile;
    private boolean wasExcluded;
    private PoolState sampled = PoolState.NONE;
    /**
     * Hosts whose sections this host has seen in the starting state. If such a host counts this host, it counts the
     * current incarnation.
     */
    private long seenStarting;

    private Code failure;
    private long blockedBy;
    private long confirmedNanos = Sightings.NEVER;

    StartCriteria(LivesetState state, SilenceRule silence) {
        this.state = state;
        this.seen = state.seen;
        this.timings = state.timings;
        this.silence = silence;
        this.besideXhad = state.pool.mode() == PoolConfig.Mode.INTEROP;
        this.latecomers = new Latecomers(state);
        this.word = new FormationRule(state, silence);
        this.missing = new MissingHosts(state, silence);
    }

    /** Called once the statefile and heartbeats are active. T1, T2, Tboot and Tenable are measured from now. */
    void begin(long nowNanos, boolean excluded) {
        beganNanos = nowNanos;
        latecomers.begin(nowNanos);
        wasExcluded = excluded;
        stage = Stage.LOOKING;
        state.commitWeight();
    }

    /** Skips the start, because the host is already in its liveset. */
    void resume() {
        stage = Stage.DONE;
    }

    /** Returns why the start failed, or null. */
    Code failure() {
        return failure;
    }

    /** Returns the missing hosts that blocked this host's last attempt to form a liveset. */
    long blockedBy() {
        return blockedBy;
    }

    /** See {@link RendezvousQuorum#confirmOff}. */
    boolean confirmOff(long nowNanos, int host) {
        if (nowNanos - seen.shownNanos(host) < timings.longestTimeoutNanos()) {
            return false;
        }
        if (!HostSet.contains(state.confirmedOff(), host)) {
            state.confirmed = HostSet.with(state.confirmed, host);
            state.confirmedNanos[host] = nowNanos;
            confirmedNanos = nowNanos;
        }
        return true;
    }

    /**
     * Continues the start. Returns why the host joins, waits or fails, or null if it is only waiting for time to pass
     * or for new information.
     */
    RuleBranch advance(long nowNanos) {
        if (stage == Stage.NOT_BEGUN || stage == Stage.DONE || stage == Stage.FAILED) {
            return null;
        }
        lastNanos = nowNanos;
        state.commitWeight();
        seenStarting |= seen.starting & state.sfdomain;
        long elapsed = nowNanos - beganNanos;
        latecomers.meet(nowNanos);
        if (state.statefileAccess) {
            hadStatefile = true;
        } else if (elapsed > timings.statefileTimeoutNanos() && !HostSet.contains(state.sfdomain, state.self)) {
            return fail(
                    hadStatefile ? RuleBranch.START_FAILED_STATEFILE_LOST : RuleBranch.START_FAILED_NO_STATEFILE,
                    Code.CANNOT_ACCESS_STATEFILE);
        } else if (hadStatefile) {
            return null; // Unlike xhad, retry a failed I/O for up to T2, and decide nothing meanwhile.
        }
        return switch (stage) {
            case LOOKING -> {
                look(elapsed);
                yield null;
            }
            case FORGOTTEN -> waitToBeForgotten(elapsed);
            case CHOOSING -> choose(elapsed);
            case FORMING -> form(elapsed);
            case JOINING -> join(elapsed);
            default -> null;
        };
    }

    private void look(long elapsed) {
        boolean heard = HostSet.isSubset(state.counted, state.hbdomain) || elapsed >= timings.heartbeatTimeoutNanos();
        boolean read = HostSet.isSubset(state.counted, state.sfdomain) || elapsed >= timings.statefileTimeoutNanos();
        if (heard && read && state.statefileAccess) {
            stage = Stage.FORGOTTEN;
        }
    }

    private RuleBranch waitToBeForgotten(long elapsed) {
        if (elapsed > limit(state.poolState)) {
            return fail(RuleBranch.START_FAILED_COUNTED_BY_OTHERS, Code.BOOTJOIN_TIMEOUT);
        }
        RuleBranch counted = countedBy(state.all);
        if (counted != null) {
            return counted;
        }
        state.joining = true;
        state.bursts++;
        sampled = state.poolState;
        if (sampled == PoolState.NONE || sampled == PoolState.INVALID) {
            return fail(RuleBranch.START_FAILED_POOL_STATE, Code.INVALID_POOL_STATE);
        }
        stage = Stage.CHOOSING;
        return null;
    }

    /** Returns the channel on which one of the given hosts lists this host in its liveset, or null if none does. */
    private RuleBranch countedBy(long others) {
        for (long rest = HostSet.without(others, state.self); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            boolean onWire =
                    HostSet.contains(state.hbdomain, host) && HostSet.contains(seen.heardCurrent[host], state.self);
            boolean onDisk = HostSet.contains(state.sfdomain, host)
                    && !HostSet.contains(seen.starting, host)
                    && HostSet.contains(seen.readCurrent[host], state.self);
            if (onWire || onDisk) {
                return onWire ? RuleBranch.START_COUNTED_ON_WIRE : RuleBranch.START_COUNTED_ON_DISK;
            }
        }
        return null;
    }

    /** See {@link RendezvousQuorum#running}. */
    long running() {
        long writing = stage == Stage.NOT_BEGUN ? seenWriting() : state.sfdomain;
        return writing & ~seen.starting & ~HostSet.of(state.self);
    }

    /** The statefile domain is empty until the start begins, although the host reads the statefile before that. */
    private long seenWriting() {
        long writing = HostSet.EMPTY;
        for (int host = 0; host < seen.hostCount; host++) {
            long movedNanos = seen.movedNanos[host];
            if (movedNanos != Sightings.NEVER
                    && seen.observedNanos[host] - movedNanos < timings.statefileTimeoutNanos()) {
                writing = HostSet.with(writing, host);
            }
        }
        return writing;
    }

    private RuleBranch choose(long elapsed) {
        long running = running();
        boolean timeout = elapsed > limit(sampled);
        if (running == 0 && !livesetUnderRule2()) {
            if (HostSet.isSubset(state.counted, state.hbdomain)
                    && HostSet.isSubset(state.counted, state.sfdomain & ~seen.unwritten)) {
                state.proposed = state.counted;
                state.bursts++;
                stage = Stage.FORMING;
                return null;
            }
            return timeout || isEveryHostAccountedFor() ? formWithout() : null;
        }
        if (sampled == PoolState.INIT && state.poolState == PoolState.INIT) {
            // The host that forms a liveset writes ACTIVE a moment later.
            return timeout ? fail(RuleBranch.START_FAILED_INIT_WITH_LIVESET, Code.INVALID_POOL_STATE) : null;
        }
        RuleBranch counted = countedBy(state.all & ~seenStarting);
        if (counted != null) {
            // That host was stalled while this host looked for peers. It still counts this host's previous incarnation,
            // and will remove it. xhad does not make this check.
            return timeout
                    ? fail(RuleBranch.START_FAILED_COUNTED_BY_OTHERS, Code.CANNOT_JOIN_EXISTING_LIVESET)
                    : counted;
        }
        if (takenByLowest(running)) {
            return RuleBranch.START_TAKEN_BY_LOWEST;
        }
        // Another starting host may be cut off for good. Only xhad lets it keep this host out.
        if (HostSet.isSubset(besideXhad ? state.sfdomain : running, state.hbdomain & ~state.unwelcome)
                && running != 0) {
            stage = Stage.JOINING;
            propose(running);
        } else if (timeout) {
            return fail(RuleBranch.START_FAILED_NOT_HEARD_BY_LIVESET, Code.CANNOT_JOIN_EXISTING_LIVESET);
        }
        return running == 0 ? RuleBranch.START_LIVESET_UNDER_RULE_2 : null;
    }

    /**
     * Enters a newly formed liveset if its lowest host already counts this host. In interop pools, that host must also
     * still propose this host.
     */
    private boolean takenByLowest(long running) {
        int lowest = HostSet.lowest(running);
        if (running == 0
                || !HostSet.contains(seen.readCurrent[lowest], state.self)
                || besideXhad && !HostSet.contains(seen.heardProposed[lowest], state.self)
                || !leavesOutOnlySilent(seen.readCurrent[lowest])) {
            return false;
        }
        enterLiveset(seen.readCurrent[lowest]);
        return true;
    }

    /**
     * Whether every host that was seen alive since this start, and that the liveset omits, is proven dead. This matters
     * only in interop pools, because xhad forms a liveset without checking that the missing hosts are dead.
     */
    private boolean leavesOutOnlySilent(long liveset) {
        for (long rest = besideXhad ? state.all & ~liveset : 0; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (seen.signNanos[host] > beganNanos && !silence.isSilent(host)) {
                return false;
            }
        }
        return true;
    }

    /** Whether a liveset is running under rule 2, and is therefore not visible on the statefile. */
    private boolean livesetUnderRule2() {
        return (seen.heardSr2 & state.hbdomain) != 0 && HostSet.isSubset(state.counted, state.hbdomain | seen.excluded);
    }

    private RuleBranch form(long elapsed) {
        if (besideXhad && !HostSet.isSubset(state.proposed, state.hbdomain)) {
            // A host that hears no peer has no consent, and an xhad may have moved on.
            stage = Stage.CHOOSING;
            return null;
        }
        boolean all = true;
        for (long rest = HostSet.without(state.hbdomain, state.self); rest != 0; rest &= rest - 1) {
            all &= HostSet.contains(seen.heardProposed[HostSet.lowest(rest)], state.self);
        }
        long patience = 3 * Math.max(timings.heartbeatIntervalNanos(), timings.statefileIntervalNanos());
        // Unlike xhad, check whether the others have already formed the liveset. They do not wait for a host that has
        // since lost one of them.
        if (proposedByAll(running()) && takenByLowest(running())) {
            return RuleBranch.START_FORMED_AFTER_OTHERS;
        }
        if (all) {
            enterLiveset(state.proposed);
            return RuleBranch.START_FORMED_TOGETHER;
        }
        Code code = sampled == PoolState.INIT ? Code.BOOTJOIN_TIMEOUT : Code.CANNOT_JOIN_EXISTING_LIVESET;
        return elapsed > limit(sampled) + patience ? fail(RuleBranch.START_FAILED_FORMING, code) : null;
    }

    /** After an operator's confirmation, the pool need not wait for hosts that are known not to come. */
    private boolean isEveryHostAccountedFor() {
        long left = sampled == PoolState.INIT ? 0 : seen.excluded & ~state.hbdomain & ~state.sfdomain;
        return state.confirmedOff() != 0 && HostSet.isSubset(state.counted, present() | state.confirmedOff() | left);
    }

    private long present() {
        return state.hbdomain & state.counted & (seen.heardJoining | HostSet.of(state.self));
    }

    /** Handles a start with missing hosts. The largest partition forms the liveset once their silence is proven. */
    private RuleBranch formWithout() {
        long present = present();
        long absent = state.counted & ~present & ~state.confirmedOff();
        if (sampled == PoolState.INIT && (absent != 0 || state.confirmedOff() == 0)) {
            return fail(RuleBranch.START_FAILED_INIT_WITH_HOST_MISSING, Code.BOOTJOIN_TIMEOUT);
        }
        blockedBy = mayRun(present, absent);
        // A failed start discards the confirmations. After each one, the operator gets time to give the next, and a
        // host that gave up for lack of it gets time to come back. That time is added to the join timeout, even if the
        // confirmation came early.
        boolean isConfirming = confirmedNanos != Sightings.NEVER
                && lastNanos - Math.max(confirmedNanos, beganNanos + limit(sampled)) <= timings.bootJoinTimeoutNanos();
        if (blockedBy != 0) {
            if (isConfirming) {
                return null;
            }
            blockedBy |= state.confirmedOff(); // The next start needs these confirmations again.
            return fail(RuleBranch.START_FAILED_EXCLUDED, Code.BOOT_BLOCKED_BY_EXCLUDED);
        }
        if (!word.inLargestPartition()) {
            return isConfirming
                    ? null
                    : fail(RuleBranch.START_FAILED_SMALLER_PARTITION, Code.CANNOT_JOIN_EXISTING_LIVESET);
        }
        if (isAnyWritingAsEarlierIncarnation()) {
            return fail(RuleBranch.START_FAILED_FORMING, Code.BOOTJOIN_TIMEOUT);
        }
        if (!missing.haveExpired()
                || !silence.mayFormWithout(absent)
                || !word.mayForm(present)
                || !areHeardSinceConfirmation(present)) {
            return null;
        }
        enterLiveset(present);
        return RuleBranch.START_FORMED_WITHOUT_MISSING;
    }

    /**
     * An operator often confirms because another host's start has just failed. A liveset with that host would lose it
     * at once, and perhaps its majority too.
     */
    private boolean areHeardSinceConfirmation(long present) {
        long others = confirmedNanos == Sightings.NEVER ? HostSet.EMPTY : HostSet.without(present, state.self);
        for (long rest = others; rest != 0; rest &= rest - 1) {
            if (seen.heardNanos[HostSet.lowest(rest)] - confirmedNanos < timings.heartbeatIntervalNanos()) {
                return false;
            }
        }
        return true;
    }

    /**
     * A host that was reinstalled after a restore of the statefile may get a lower incarnation than one that this agent
     * has seen. This agent would wait for it forever, but the next one accepts it.
     */
    private boolean isAnyWritingAsEarlierIncarnation() {
        for (long rest = HostSet.without(state.counted, state.self); rest != 0; rest &= rest - 1) {
            if (seen.hasEarlierWriterSince(HostSet.lowest(rest), beganNanos + limit(sampled))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the hosts that could be running without the statefile indefinitely. Only an operator can rule that out.
     */
    private long mayRun(long present, long absent) {
        long starting = present | seenStarting & seen.starting;
        long mayRun = missing.mayRun(starting);
        if (besideXhad && wasExcluded) {
            // An xhad lists no excluded hosts in its section; it relies on this host's own flag.
            mayRun |= HostSet.without(state.counted, state.self) & ~seen.excluded & ~state.confirmedOff();
        }
        long unknown = 0;
        boolean isMinority = false;
        for (long rest = state.majority ? absent : 0; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            unknown = state.hasLeft(host) ? unknown : HostSet.with(unknown, host);
            isMinority |=
                    silence.otherProof(host) == null && !silence.majority().canBeProven(host);
        }
        // A host that died while it was starting never adds to the majority, so waiting for it would not end.
        return isMinority ? mayRun | unknown & ~(starting & state.sfdomain) : mayRun;
    }

    private RuleBranch join(long elapsed) {
        long running = running();
        if (elapsed > limit(sampled)) {
            // Unlike xhad, check all members: the lowest host may count this host while another is about to remove it.
            return proposedByAll(running) && takenByLowest(running)
                    ? RuleBranch.START_TAKEN_AT_LAST
                    : fail(RuleBranch.START_FAILED_JOIN_NOT_ACKED, Code.CANNOT_JOIN_EXISTING_LIVESET);
        }
        boolean hearsAll = running != 0 && HostSet.isSubset(running, state.hbdomain);
        if (hearsAll) {
            propose(running);
        }
        if (!hearsAll || !proposedByAll(running)) {
            return !besideXhad && isTakenDespiteSilentMember(running) ? RuleBranch.START_TAKEN_BY_LOWEST : null;
        }
        long counted = 0;
        for (long rest = running; rest != 0; rest &= rest - 1) {
            int member = HostSet.lowest(rest);
            if (!HostSet.contains(seen.heardCurrent[member], member)) {
                return null; // Its last packet is from before it formed its liveset, and says nothing about that.
            }
            counted |= seen.heardCurrent[member];
        }
        // A host that falls silent during the join stays in the liveset until its silence is proven, so the join waits.
        long liveset = HostSet.with(running | counted & enteringToo(), state.self);
        if (HostSet.isSubset(counted, liveset) && leavesOutOnlySilent(liveset)) {
            enterLiveset(liveset);
            return RuleBranch.START_JOINED;
        }
        // The members already count this host. If it kept waiting, it would look silent and be removed too.
        boolean isTaken = !besideXhad && (takenByLowest(running) || isTakenDespiteSilentMember(running));
        return isTaken ? RuleBranch.START_TAKEN_BY_LOWEST : null;
    }

    /**
     * A member may fall silent after its acceptance has reached another member. That other member counts this host
     * already, and would lose it in the coming round if it kept waiting for the silent one.
     */
    private boolean isTakenDespiteSilentMember(long running) {
        long heard = 0;
        long counting = 0;
        for (long rest = running; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (lastNanos - seen.heardNanos[host] <= timings.heartbeatTimeoutNanos() / 2) {
                heard = HostSet.with(heard, host);
                counting |= HostSet.contains(seen.heardCurrent[host], state.self) ? HostSet.of(host) : 0;
            }
        }
        return proposedByAll(heard) && takenByLowest(counting);
    }

    private boolean proposedByAll(long running) {
        for (long rest = running; rest != 0; rest &= rest - 1) {
            if (!HostSet.contains(seen.heardProposed[HostSet.lowest(rest)], state.self)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the hosts that are joining at the same time and are alive on both channels. Members may already count
     * them. Without this, two joining hosts would wait for each other.
     */
    private long enteringToo() {
        long entering = 0;
        for (long rest = state.hbdomain & state.sfdomain & seen.starting; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (HostSet.contains(seen.heardProposed[host], host)) {
                entering = HostSet.with(entering, host);
            }
        }
        return entering;
    }

    private void propose(long running) {
        if (state.current != running || !HostSet.contains(state.proposed, state.self)) {
            state.current = running;
            state.proposed = HostSet.with(running, state.self);
            state.bursts++;
        }
    }

    private void enterLiveset(long liveset) {
        Arrays.fill(state.goneNanos, lastNanos);
        state.current = liveset;
        // A member may still admit these hosts before it hears that this host has joined and must agree too.
        // A host that has left and fallen silent must start again first, like one that was never seen.
        long shown = seen.everShown() & state.counted; // No host joins in a vacant slot, whatever its section holds.
        state.mayHaveEntered = shown & ~liveset & ~state.haveLeft(~state.hbdomain & ~state.sfdomain);
        for (long rest = HostSet.without(liveset, state.self); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            state.admit(host, lastNanos);
            state.noteInvited(host);
        }
        state.proposed = liveset;
        state.acked = liveset;
        state.joining = false;
        state.starting = false;
        stage = Stage.DONE;
        state.enter(Phase.STARTED);
    }

    private RuleBranch fail(RuleBranch reason, Code code) {
        failure = code;
        stage = Stage.FAILED;
        state.phase = Phase.ABORTED;
        return reason;
    }

    private long limit(PoolState poolState) {
        return poolState == PoolState.INIT
                ? latecomers.lastNanos() - beganNanos + timings.enableJoinTimeoutNanos()
                : timings.bootJoinTimeoutNanos();
    }
}
