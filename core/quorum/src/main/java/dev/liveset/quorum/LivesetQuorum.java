package dev.liveset.quorum;

import dev.liveset.HostSet;
import dev.liveset.Internal;
import dev.liveset.LivesetException;
import dev.liveset.Phase;
import dev.liveset.PoolConfig;
import dev.liveset.PoolState;
import dev.liveset.fencing.SurvivalFacts;
import dev.liveset.heartbeat.HeartbeatMessage;
import dev.liveset.quorum.roles.QuorumInput;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.statefile.HostSection;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides which hosts are in the liveset and which one is master. It covers failure detection, starting, joining, fault
 * handling, the survival rules and the master lock; see <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>.
 *
 * <p>An application can ask what a fault would lead to with {@link #survivalFacts survivalFacts}, and influence a
 * running quorum with a {@link QuorumAdvisor}. The instance methods are internal, because the safety proofs rest on the
 * built-in implementation, {@code RendezvousQuorum}.
 */
@NullMarked
@SuppressWarnings("exports") // Every method of the unexported supertypes is declared again here.
public interface LivesetQuorum extends QuorumInput, QuorumView {
    /**
     * Returns the facts on which a host's {@link dev.liveset.fencing.FencingPolicy} decides after a fault. This is a pure
     * function, and it merges the views and applies the survival rules with the code that a running host uses.
     *
     * <p>It describes one round of fault handling: all hosts were members, none has an advisor or a witness, and all of
     * the fault was noticed at once. A running pool may notice the parts of a combined fault in separate rounds, a
     * watchdog may reset a host before its policy is asked, and a host that has fenced itself already is in no domain.
     * The majority policy later resets a member without the statefile that blocks the pool, such as the master. The
     * simulator covers all of this.
     *
     * @param connectivity what still works after the fault
     * @param host the index of the host that decides
     * @param policy the pool's policy, which determines how differing views are merged
     * @return empty if the host survives without asking its policy, because the whole pool has lost the network and
     *     carries on through the statefile (survival rule 3)
     * @throws IllegalArgumentException if the pool has no such host
     */
    static Optional<SurvivalFacts> survivalFacts(Connectivity connectivity, int host, PoolConfig.Policy policy) {
        return SurvivalForecast.facts(connectivity, host, Objects.requireNonNull(policy, "policy"));
    }

    // The agent passes in the accepted packets and sections, calls advance, publishes what the accessors return, and
    // acts on fence and failure. The time that it passes must never decrease. The two supertypes document the methods.
    // They are declared here too, because a program on the module path cannot refer to a member of an unexported type.

    /**
     * Whether this host must fence itself, and why.
     *
     * @hidden
     */
    @Internal
    enum Fence {
        /** The host may keep running. */
        NONE,
        /** The host lost under the survival rules; see {@link #survivalView()}. */
        JUDGED,
        /** Fault handling did not reach a decision in time. */
        STUCK
    }

    /** @hidden */
    @Internal
    @Override
    void begin(long nowNanos, boolean excluded);

    /** @hidden */
    @Internal
    @Override
    default void goOn(long nowNanos, HeartbeatMessage said, long lockGrants) {
        throw new UnsupportedOperationException(
                "this LivesetQuorum implementation cannot resume from the state of a previous process");
    }

    /** @hidden */
    @Internal
    @Override
    default void recall(long gone, long leftBehind, long excluded, long stoodNanos) {}

    /** @hidden */
    @Internal
    @Override
    default boolean confirmOff(long nowNanos, int host) {
        return false;
    }

    /** @hidden */
    @Internal
    @Override
    default void refuseJoins(long hosts) {}

    /** @hidden */
    @Internal
    @Override
    default void deferJoins(boolean defers) {}

    /** @hidden */
    @Internal
    @Override
    default void onAwaited(long hosts) {}

    /** @hidden */
    @Internal
    @Override
    default void onWriteFailed() {
        onStatefileFailed();
    }

    /** @hidden */
    @Internal
    @Override
    default long confirmedOff() {
        return HostSet.EMPTY;
    }

    /** @hidden */
    @Internal
    @Override
    default long blockedBy() {
        return HostSet.EMPTY;
    }

    /** @hidden */
    @Internal
    @Override
    default long running() {
        return HostSet.EMPTY;
    }

    /** @hidden */
    @Internal
    @Override
    default long gone() {
        return HostSet.EMPTY;
    }

    /** @hidden */
    @Internal
    @Override
    void onOwnStall(long noJudgementUntilNanos);

    /** @hidden */
    @Internal
    @Override
    default void onHeartbeat(long nowNanos, HeartbeatMessage beat) {
        onHeartbeat(
                nowNanos,
                beat.hostIndex,
                beat.currentLiveset,
                beat.proposedLiveset,
                beat.hbdomain,
                beat.sfdomain,
                beat.phase,
                beat.joining,
                beat.sr2,
                beat.sfAccelerate,
                beat.incarnation);
    }

    /** @hidden */
    @Internal
    @Override
    void onHeartbeat(
            long nowNanos,
            int host,
            long current,
            long proposed,
            long hbdomain,
            long sfdomain,
            int phase,
            boolean joining,
            boolean sr2,
            boolean accelerate,
            long incarnation);

    /** @hidden */
    @Internal
    @Override
    default void onSecondMachine(long nowNanos, HeartbeatMessage beat) {}

    /** @hidden */
    @Internal
    @Override
    default void onAges(long arrivedNanos, HeartbeatMessage beat) {
        onAges(arrivedNanos, beat.hostIndex, beat.sinceHeartbeatMillis);
    }

    /** @hidden */
    @Internal
    @Override
    void onAges(long arrivedNanos, int host, int[] sinceHeartbeatMillis);

    /** @hidden */
    @Internal
    @Override
    default void onEcho(long nowNanos, long arrivedNanos, long echoedNanos, HeartbeatMessage beat) {
        onAges(arrivedNanos, beat);
    }

    /** @hidden */
    @Internal
    @Override
    default void sayGoodbye() {}

    /** @hidden */
    @Internal
    @Override
    default void keepOut(int host) {}

    /** @hidden */
    @Internal
    @Override
    default boolean onSection(long beganNanos, long nowNanos, int host, HostSection section) {
        return onSection(beganNanos, nowNanos, host, Sightings.Section.of(section));
    }

    /**
     * Handles a usable section that is given with only the fields of {@link Sightings.Section}.
     *
     * @hidden
     */
    @Internal
    boolean onSection(long beganNanos, long nowNanos, int host, Sightings.Section section);

    /** @hidden */
    @Internal
    @Override
    void onUnusableSection(long beganNanos, long nowNanos, int host, int fingerprint);

    /** @hidden */
    @Internal
    @Override
    void onUnreadableSection(long beganNanos, int host);

    /** @hidden */
    @Internal
    @Override
    void onReadCompleted(PoolState poolState);

    /** @hidden */
    @Internal
    @Override
    void onDisarmed();

    /** @hidden */
    @Internal
    @Override
    void onPowerOff(int host, long incarnation, long askedNanos, long answeredNanos);

    /** @hidden */
    @Internal
    @Override
    default void onLastFeed(long nowNanos, int host, long incarnation, long livesAtMostNanos) {}

    /** @hidden */
    @Internal
    @Override
    void onStatefileFailed();

    /** @hidden */
    @Internal
    @Override
    void wantMaster(boolean wanted);

    /** @hidden */
    @Internal
    @Override
    void weigh(int weight);

    /** @hidden */
    @Internal
    @Override
    default void onNetworkSigns(int signs) {}

    /** @hidden */
    @Internal
    @Override
    void advance(long nowNanos);

    /** @hidden */
    @Internal
    @Override
    LivesetException.@Nullable Code failure();

    /** @hidden */
    @Internal
    Fence fence();

    /**
     * Returns the snapshot on which the last survival decision was based.
     *
     * @hidden
     */
    @Internal
    SurvivalView survivalView();

    /** @hidden */
    @Internal
    @Override
    Phase phase();

    /** @hidden */
    @Internal
    @Override
    long currentLiveset();

    /** @hidden */
    @Internal
    @Override
    long proposedLiveset();

    /** @hidden */
    @Internal
    @Override
    long hbdomain();

    /** @hidden */
    @Internal
    @Override
    long sfdomain();

    /** @hidden */
    @Internal
    @Override
    boolean starting();

    /** @hidden */
    @Internal
    @Override
    boolean joining();

    /** @hidden */
    @Internal
    @Override
    boolean statefileAccess();

    /** @hidden */
    @Internal
    @Override
    boolean sr2();

    /** @hidden */
    @Internal
    @Override
    default boolean networkLost() {
        return false;
    }

    /** @hidden */
    @Internal
    @Override
    default int networkSigns() {
        return 0;
    }

    /** @hidden */
    @Internal
    @Override
    long withoutStatefile();

    /** @hidden */
    @Internal
    @Override
    boolean lockRequest();

    /** @hidden */
    @Internal
    @Override
    long lockGrants();

    /** @hidden */
    @Internal
    @Override
    int master();

    /** @hidden */
    @Internal
    @Override
    int weight();

    /** @hidden */
    @Internal
    @Override
    long excluded();

    /** @hidden */
    @Internal
    @Override
    long keptOut();

    /** @hidden */
    @Internal
    @Override
    default long listed() {
        return excluded();
    }

    /** @hidden */
    @Internal
    @Override
    default boolean saidGoodbye(int host) {
        return false;
    }

    /** @hidden */
    @Internal
    @Override
    default long leftBehind() {
        return 0;
    }

    /** @hidden */
    @Internal
    @Override
    long fenceRequests(long nowNanos);

    /** @hidden */
    @Internal
    @Override
    boolean online();

    /** @hidden */
    @Internal
    @Override
    boolean inRound();

    /** @hidden */
    @Internal
    @Override
    long feedCapNanos();

    /** @hidden */
    @Internal
    @Override
    long silentHosts();

    /** @hidden */
    @Internal
    @Override
    boolean accelerate();

    /** @hidden */
    @Internal
    @Override
    boolean asksForHaste();

    /** @hidden */
    @Internal
    @Override
    int bursts();

    /** @hidden */
    @Internal
    @Override
    long heardNanos(int host);

    /** @hidden */
    @Internal
    @Override
    long movedNanos(int host);

    /**
     * Returns a new object with the domains that the host last published.
     *
     * @hidden
     */
    @Internal
    SeenHost seen(int host);

    /** @hidden */
    @Internal
    @Override
    long mayBeOff();

    /** @hidden */
    @Internal
    @Override
    long toOverwrite(long nowNanos);

    /** @hidden */
    @Internal
    @Override
    long leftUnreadable();

    /** @hidden */
    @Internal
    @Override
    long unreadableNanos(int host);

    /** @hidden */
    @Internal
    @Override
    boolean poweredOff(int host);

    /** Returns whether the incarnation has announced its reset, and the time that it stated has passed. */
    default boolean hasAnnouncedResetPassed(int host, long incarnation) {
        return false;
    }

    /** @hidden */
    @Internal
    @Override
    boolean restarted(int host);

    /** @hidden */
    @Internal
    @Override
    long removedIncarnation(int host);

    /** @hidden */
    @Internal
    @Override
    default boolean isNewest(int host, HostSection section) {
        return section.incarnation == incarnation(host);
    }

    /** @hidden */
    @Internal
    @Override
    long incarnation(int host);

    /** @hidden */
    @Internal
    @Override
    default int machineId(int host) {
        return 0;
    }
}
