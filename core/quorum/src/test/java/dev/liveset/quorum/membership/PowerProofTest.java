package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.internal.Phase;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** A host that was seen without power is waited for no longer, and nothing else that is said of it shortens the wait. T1 is 2 s, W 4 s. */
class PowerProofTest {
    private static final long MILLI = QuorumFixture.MILLI;
    private static final int LOST = 2;

    private final QuorumFixture fixture = fixture(3);

    private static QuorumFixture fixture(int hosts) {
        QuorumFixture fixture = new QuorumFixture(hosts, 0);
        for (QuorumFixture.Peer peer : fixture.peers) {
            peer.watchdogMillis = 4_000;
        }
        fixture.formTogether();
        return fixture;
    }

    private void answer(long askedMillis) {
        fixture.quorum.onPowerOff(LOST, fixture.quorum.incarnation(LOST), askedMillis * MILLI, fixture.now * MILLI);
    }

    private void untilAskable() {
        fixture.until("askable", () -> fixture.quorum.mayBeOff() == 1 << LOST);
    }

    private long crashWithout() {
        QuorumFixture other = fixture(3);
        other.crash(LOST);
        return other.until("removed", () -> !other.isIn(LOST));
    }

    @Test
    void shouldRemoveAtTheNextReadWhoWasSeenWithoutPower() {
        fixture.crash(LOST);
        long crashed = fixture.now;
        untilAskable();
        assertTrue(fixture.quorum.inRound());
        long asked = fixture.now;
        fixture.pass(300);
        assertTrue(fixture.isIn(LOST));
        answer(asked);
        fixture.until("removed", () -> !fixture.isIn(LOST));
        assertTrue(fixture.now - crashed < crashWithout() - 750, () -> fixture.now - crashed + " ms");
        assertTrue(fixture.quorum.poweredOff(LOST));
        fixture.until("over", () -> !fixture.quorum.inRound());
        assertEquals(1 << LOST, fixture.quorum.silentHosts(), "its VMs may be started elsewhere");
        assertEquals(0, fixture.quorum.mayBeOff());
    }

    @Test
    void shouldAskOnlyDuringTheWaitForARemoval() {
        assertEquals(0, fixture.quorum.mayBeOff());
        fixture.crash(LOST);
        fixture.until("in the wait", () -> {
            boolean waits = fixture.quorum.phase() == Phase.FH4;
            assertTrue(waits || fixture.quorum.mayBeOff() == 0);
            return waits;
        });
        untilAskable();
        fixture.until("removed", () -> !fixture.isIn(LOST));
        assertEquals(0, fixture.quorum.mayBeOff());
        assertFalse(fixture.quorum.poweredOff(LOST));
    }

    @Test
    void shouldNotAskAboutWhoLeftCleanlyOrWasNotArmed() {
        fixture.peers[LOST].excluded = true;
        fixture.pass(500);
        fixture.crash(LOST);
        fixture.until("removed", () -> {
            assertEquals(0, fixture.quorum.mayBeOff());
            return !fixture.isIn(LOST);
        });
        QuorumFixture unarmed = QuorumFixture.online(3, 0);
        unarmed.crash(LOST);
        unarmed.until("removed", () -> {
            assertEquals(0, unarmed.quorum.mayBeOff());
            return !unarmed.isIn(LOST);
        });
    }

    @Test
    void shouldNotAskWhileItHasNotTheStatefile() {
        fixture.crash(LOST);
        untilAskable();
        fixture.quorum.onStatefileFailed();
        assertEquals(0, fixture.quorum.mayBeOff());
    }

    @Test
    void shouldNotAskBesideTheOriginal() {
        QuorumFixture beside = new QuorumFixture(QuorumPools.pool(3, PoolConfig.Mode.INTEROP), 0);
        for (QuorumFixture.Peer peer : beside.peers) {
            peer.watchdogMillis = 4_000;
        }
        beside.formTogether();
        beside.crash(LOST);
        beside.until("removed", () -> {
            assertEquals(0, beside.quorum.mayBeOff());
            return !beside.isIn(LOST);
        });
    }

    @Test
    void shouldNotBelieveItOfAHostThatHasShownLifeSinceTheQuestion() {
        fixture.crash(LOST);
        untilAskable();
        long asked = fixture.now;
        fixture.pass(100);
        fixture.beat(LOST);
        fixture.pass(100);
        answer(asked);
        fixture.pass(1_000);
        assertTrue(fixture.isIn(LOST));
        assertEquals(0, fixture.quorum.mayBeOff(), "it was seen less than T1 ago");
    }

    @Test
    void shouldNotTakeWhatWasSeenOfAnEarlierBootForTheOneThatIsCounted() {
        fixture.crash(LOST);
        untilAskable();
        fixture.quorum.onPowerOff(LOST, fixture.quorum.incarnation(LOST) - 1, fixture.now * MILLI, fixture.now * MILLI);
        fixture.pass(1_000);
        assertTrue(fixture.isIn(LOST));
        assertFalse(fixture.quorum.poweredOff(LOST));
    }

    @Test
    void shouldNeedAReadThatBeganTheTimeOfAnIoAfterTheAnswer() {
        fixture.crash(LOST);
        untilAskable();
        answer(fixture.now);
        fixture.reads = false;
        fixture.pass(500);
        assertTrue(fixture.isIn(LOST));
        fixture.reads = true;
        fixture.pass(300);
        assertFalse(fixture.isIn(LOST));
        QuorumFixture early = fixture(3);
        early.crash(LOST);
        early.until("askable", () -> early.quorum.mayBeOff() == 1 << LOST);
        early.quorum.onPowerOff(LOST, early.quorum.incarnation(LOST), early.now * MILLI, early.now * MILLI);
        long said = early.now;
        early.until("removed", () -> !early.isIn(LOST));
        assertTrue((early.now - said) * MILLI > early.pool.timings().ioBoundNanos());
        assertTrue(early.now - said <= 600);
    }

    @Test
    void shouldNotAskAgainWhatWasConfirmedNorCountItFromALaterWord() {
        fixture.crash(LOST);
        untilAskable();
        fixture.reads = false;
        answer(fixture.now);
        for (int word = 0; word < 10; word++) {
            fixture.pass(100);
            assertEquals(0, fixture.quorum.mayBeOff(), "its next boot would lose its power");
            answer(fixture.now);
        }
        fixture.reads = true;
        for (int step = 0; step < 6; step++) {
            answer(fixture.now);
            fixture.step();
        }
        assertFalse(fixture.isIn(LOST));
    }

    @Test
    void shouldForgetItWithTheNextBoot() {
        fixture.crash(LOST);
        untilAskable();
        answer(fixture.now - 1);
        fixture.until("removed", () -> !fixture.isIn(LOST) && !fixture.quorum.inRound());
        fixture.comeBack(LOST);
        fixture.until("back", () -> fixture.isIn(LOST));
        fixture.peers[LOST].starting = false;
        fixture.peers[LOST].joining = false;
        fixture.peers[LOST].follows = true;
        fixture.pass(2_000);
        long lost = fixture.now;
        fixture.lose(LOST);
        assertFalse(fixture.quorum.poweredOff(LOST));
        assertTrue(fixture.now - lost >= 4_000, "the full silence");
    }

    /**
     * Whatever answers come, right or wrong, at any time and about any boot: nobody is removed who has shown life on a channel
     * within max(T1, T2), and the wait is never longer than without them.
     */
    @Property(tries = 300)
    void shouldNeverRemoveWhoCanBeSeenNorWaitLonger(
            @ForAll @Size(12) int[] pauses, @ForAll @IntRange(min = 0, max = 2) int boot, @ForAll boolean returns) {
        QuorumFixture fixture = fixture(3);
        QuorumFixture without = fixture(3);
        fixture.crash(LOST);
        without.crash(LOST);
        long sign = fixture.now;
        int next = 0;
        long answers = fixture.now;
        for (;
                fixture.isIn(LOST) && fixture.quorum.fence() == RendezvousQuorum.Fence.NONE;
                fixture.step(), without.step()) {
            assertTrue(without.isIn(LOST), "nobody waits longer because of answers");
            if (fixture.now < answers || next == pauses.length) {
                continue;
            }
            int pause = pauses[next++];
            answers += 50 + Math.floorMod(pause, 20) * 50L;
            long asked = (fixture.now - Math.floorMod(pause, 7) * 100L) * MILLI;
            fixture.quorum.onPowerOff(LOST, fixture.quorum.incarnation(LOST) - boot, asked, fixture.now * MILLI);
            if (returns && Math.floorMod(pause, 5) == 0) {
                fixture.beat(LOST);
                without.beat(LOST);
                sign = fixture.now;
            }
        }
        if (fixture.isIn(LOST)) {
            return; // A round could not come to its end; nobody was removed.
        }
        assertTrue(fixture.now - sign >= 2_000, "removed although it could be seen");
        assertTrue(boot == 0 || fixture.now - sign >= 4_000, "a word about another boot shortens nothing");
    }

    /** To the nanosecond: host 2 was last seen at {@code sign}, and is looked at and asked about when the test says. */
    @Test
    void shouldBeAskableConfirmedAndProvenExactlyWhenTheTimeHasPassed() {
        LivesetState state = new LivesetState(QuorumPools.pool(3), 0, QuorumRules.OURS);
        PowerProof proof = new PowerProof(state);
        long sign = 100_000 * MILLI;
        long silent = sign + state.timings.longestTimeoutNanos();
        state.seen.begin(sign);
        state.seen.heard(
                sign,
                QuorumPools.beat(LOST, 0b111, 0b111, 0, 0, Phase.STARTED.ordinal(), false, false, false, 7),
                0b111);
        state.seen.watchdogNanos[LOST] = 4_000 * MILLI;
        state.seen.observedNanos[LOST] = silent - 1;
        assertEquals(0, proof.boot(LOST), "it may still be seen");
        state.seen.observedNanos[LOST] = silent;
        assertEquals(7, proof.boot(LOST));
        state.seen.watchdogNanos[LOST] = 0;
        assertEquals(0, proof.boot(LOST), "it was never armed");
        proof.confirmed(LOST, 7, silent - 1, silent + 1);
        assertFalse(proof.isConfirmed(LOST), "it was asked too early");
        proof.confirmed(LOST, 7, silent, silent + 1);
        assertTrue(proof.isConfirmed(LOST));
        long io = silent + 1 + state.timings.ioBoundNanos();
        state.seen.observedNanos[LOST] = io;
        assertFalse(proof.isProven(LOST), "a write may land in that moment");
        state.seen.observedNanos[LOST] = io + 1;
        assertTrue(proof.isProven(LOST));
    }
}
