package dev.liveset.quorum;

import dev.liveset.HostSet;
import dev.liveset.Internal;
import dev.liveset.LivesetException;
import dev.liveset.Phase;
import dev.liveset.PoolState;
import dev.liveset.heartbeat.HeartbeatMessage;
import dev.liveset.quorum.roles.QuorumInput;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.statefile.HostSection;

/**
 * Decides which hosts are in the liveset and which one is master. It covers failure detection, starting, joining, fault
 * handling, the survival rules and the master lock; see <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>.
 * {@link RendezvousQuorum} is the implementation that hosts use.
 *
 * <p>It is deterministic: each call passes the time, which must never decrease. The caller passes in the accepted
 * packets and sections, calls {@link #advance}, publishes what the accessors return, and acts on {@link #fence} and
 * {@link #failure}. Sets of hosts are {@link HostSet} bit masks.
 *
 * <p>The methods are documented in the two supertypes. They are declared here too, because a program on the module path
 * cannot refer to a member of an unexported type.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("exports") // Every method of the unexported supertypes is declared again here.
public interface LivesetQuorum extends QuorumInput, QuorumView {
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

    @Override
    void begin(long nowNanos, boolean excluded);

    @Override
    default void goOn(long nowNanos, HeartbeatMessage said, long lockGrants) {
        throw new UnsupportedOperationException("this quorum cannot resume the incarnation of a previous agent");
    }

    @Override
    default void recall(long gone, long leftBehind, long excluded, long stoodNanos) {}

    @Override
    default boolean confirmOff(long nowNanos, int host) {
        return false;
    }

    @Override
    default void refuseJoins(long hosts) {}

    @Override
    default long confirmedOff() {
        return HostSet.EMPTY;
    }

    @Override
    default long blockedBy() {
        return HostSet.EMPTY;
    }

    @Override
    default long running() {
        return HostSet.EMPTY;
    }

    @Override
    default long gone() {
        return HostSet.EMPTY;
    }

    @Override
    void onOwnStall(long noJudgementUntilNanos);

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

    @Override
    default void onSecondMachine(long nowNanos, HeartbeatMessage beat) {}

    @Override
    default void onAges(long arrivedNanos, HeartbeatMessage beat) {
        onAges(arrivedNanos, beat.hostIndex, beat.sinceHeartbeatMillis);
    }

    @Override
    void onAges(long arrivedNanos, int host, int[] sinceHeartbeatMillis);

    @Override
    default void onEcho(long nowNanos, long arrivedNanos, long echoedNanos, HeartbeatMessage beat) {
        onAges(arrivedNanos, beat);
    }

    @Override
    default void sayGoodbye() {}

    @Override
    default void keepOut(int host) {}

    @Override
    default boolean onSection(long beganNanos, long nowNanos, int host, HostSection section) {
        return onSection(beganNanos, nowNanos, host, Sightings.Section.of(section));
    }

    /** Handles a usable section that is given with only the fields of {@link Sightings.Section}. */
    boolean onSection(long beganNanos, long nowNanos, int host, Sightings.Section section);

    @Override
    void onUnusableSection(long beganNanos, long nowNanos, int host, int fingerprint);

    @Override
    void onUnreadableSection(long beganNanos, int host);

    @Override
    void onReadCompleted(PoolState poolState);

    @Override
    void onDisarmed();

    @Override
    void onPowerOff(int host, long incarnation, long askedNanos, long answeredNanos);

    @Override
    default void onLastFeed(long nowNanos, int host, long incarnation, long livesAtMostNanos) {}

    @Override
    void onStatefileFailed();

    @Override
    void wantMaster(boolean wanted);

    @Override
    void weigh(int weight);

    @Override
    default void onNetworkSigns(int signs) {}

    @Override
    void advance(long nowNanos);

    @Override
    LivesetException.Code failure();

    Fence fence();

    /** Returns the snapshot on which the last survival decision was based. */
    SurvivalView survivalView();

    @Override
    Phase phase();

    @Override
    long currentLiveset();

    @Override
    long proposedLiveset();

    @Override
    long hbdomain();

    @Override
    long sfdomain();

    @Override
    boolean starting();

    @Override
    boolean joining();

    @Override
    boolean statefileAccess();

    @Override
    boolean sr2();

    @Override
    default boolean networkLost() {
        return false;
    }

    @Override
    default int networkSigns() {
        return 0;
    }

    @Override
    long withoutStatefile();

    @Override
    boolean lockRequest();

    @Override
    long lockGrants();

    @Override
    int master();

    @Override
    int weight();

    @Override
    long excluded();

    @Override
    long keptOut();

    @Override
    default long listed() {
        return excluded();
    }

    @Override
    default boolean saidGoodbye(int host) {
        return false;
    }

    @Override
    default long leftBehind() {
        return 0;
    }

    @Override
    long fenceRequests(long nowNanos);

    @Override
    boolean online();

    @Override
    boolean inRound();

    @Override
    long feedCapNanos();

    @Override
    long silentHosts();

    @Override
    boolean accelerate();

    @Override
    boolean asksForHaste();

    @Override
    int bursts();

    @Override
    long heardNanos(int host);

    @Override
    long movedNanos(int host);

    /** Returns a new object with the domains that the host last published. */
    SeenHost seen(int host);

    @Override
    long mayBeOff();

    @Override
    long toOverwrite(long nowNanos);

    @Override
    long leftUnreadable();

    @Override
    long unreadableNanos(int host);

    @Override
    boolean poweredOff(int host);

    @Override
    boolean restarted(int host);

    @Override
    long removedIncarnation(int host);

    @Override
    default boolean isNewest(int host, HostSection section) {
        return section.incarnation == incarnation(host);
    }

    @Override
    long incarnation(int host);

    @Override
    default int machineId(int host) {
        return 0;
    }
}
