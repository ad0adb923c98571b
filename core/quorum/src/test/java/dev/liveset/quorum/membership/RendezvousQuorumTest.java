package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Phase;
import dev.liveset.internal.RuleBranch;
import dev.liveset.statefile.sections.HostSection;
import org.junit.jupiter.api.Test;

/** What a quorum tells of itself and of the others. */
class RendezvousQuorumTest {
    private static final long MILLI = QuorumFixture.MILLI;

    private final QuorumFixture fixture = QuorumFixture.online(3, 1);

    @Test
    void shouldAskForTheLockHoldItAndGiveItUp() {
        assertTrue(fixture.quorum.lockRequest());
        assertTrue(HostSet.contains(fixture.quorum.lockGrants(), 1));
        assertEquals(-1, fixture.quorum.master());
        fixture.peers[0].lockGrant = 0b010;
        fixture.peers[2].lockGrant = 0b010;
        fixture.pass(300);
        assertEquals(1, fixture.quorum.master());
        fixture.quorum.wantMaster(false);
        fixture.pass(50);
        assertFalse(fixture.quorum.lockRequest());
        assertEquals(-1, fixture.quorum.master());
    }

    @Test
    void shouldTellWhatItHasSeenOfTheOthers() {
        assertFalse(fixture.quorum.starting());
        assertTrue(fixture.quorum.statefileAccess());
        assertEquals(0, fixture.quorum.excluded());
        fixture.peers[2].excluded = true;
        fixture.itself(2);
        fixture.peers[2].sees(0b110, 0b011);
        fixture.peers[2].writtenHbdomain = 0b101;
        fixture.pass(300);
        assertEquals(0b100, fixture.quorum.excluded());
        assertEquals(new SeenHost(0b110, 0b011, 0b101, 0b011), fixture.quorum.seen(2));
        assertTrue(fixture.now * MILLI - fixture.quorum.movedNanos(2) <= 250 * MILLI);
        assertEquals(fixture.now * MILLI, fixture.quorum.heardNanos(2));
        assertFalse(fixture.quorum.restarted(2));
        assertEquals(100, fixture.quorum.incarnation(2));
    }

    @Test
    void shouldSayThatItStartsUntilItIsIn() {
        QuorumFixture other = new QuorumFixture(3, 1);
        assertTrue(other.quorum.starting());
        assertFalse(other.quorum.statefileAccess());
        assertEquals(-1, other.quorum.master());
        assertFalse(other.quorum.lockRequest());
        assertEquals(-1L, other.quorum.lockGrants());
    }

    @Test
    void shouldTellOnlyHostsOutsideTheLivesetAsSilent() {
        fixture.crash(2);
        fixture.until("noticed", fixture.quorum::inRound);
        fixture.until("removed", () -> !fixture.isIn(2));
        assertEquals(0b100, fixture.quorum.silentHosts());
        fixture.crash(0);
        fixture.pass(4_000);
        assertEquals(0b100, fixture.quorum.silentHosts() & ~0b001);
    }

    @Test
    void shouldNotBelieveASectionThatWasRolledBack() {
        HostSection section = new HostSection();
        section.incarnation = 100;
        section.longSequence = 1_000;
        section.sequence = 1_000;
        section.currentLiveset = 0b111;
        assertTrue(fixture.quorum.onSection(fixture.now * MILLI, fixture.now * MILLI, 2, section));
        section.longSequence = 999;
        assertFalse(fixture.quorum.onSection(fixture.now * MILLI, fixture.now * MILLI, 2, section));
    }

    @Test
    void shouldNotRemoveAHostWhoseUnusableSectionGoesOnChanging() {
        fixture.peers[2].beats = false;
        fixture.peers[2].writes = false;
        for (int fingerprint = 1; fingerprint < 200; fingerprint++) {
            fixture.quorum.onUnusableSection(fixture.now * MILLI, fixture.now * MILLI, 2, fingerprint);
            fixture.step();
        }
        assertTrue(fixture.isIn(2), "somebody writes there");
        fixture.until("removed", () -> !fixture.isIn(2));
    }

    @Test
    void shouldCountOnlyItsOwnReadBackAsAccess() {
        fixture.writes = false;
        fixture.pass(1_700);
        assertTrue(fixture.quorum.statefileAccess());
        fixture.pass(600);
        assertFalse(fixture.quorum.statefileAccess(), "it reads, but its own section did not move for T2");
        fixture.writes = true;
        fixture.pass(300);
        assertTrue(fixture.quorum.statefileAccess());
    }

    @Test
    void shouldLoseAccessInTheVeryStepInWhichItsSectionHasNotMovedForT2() {
        fixture.writes = false;
        fixture.until("lost", () -> !fixture.quorum.statefileAccess());
        assertEquals(2_000 * MILLI, fixture.now * MILLI - fixture.quorum.movedNanos(1));
    }

    @Test
    void shouldHoldNobodyForSilentRightAfterItsBegin() {
        QuorumFixture other = new QuorumFixture(3, 1);
        other.crash(2);
        other.pass(10_000);
        other.quorum.begin(other.now * MILLI, false);
        other.pass(1_000);
        assertEquals(0, other.quorum.silentHosts(), "its own silence says nothing about the time before");
        other.pass(5_000);
        assertTrue(HostSet.contains(other.quorum.silentHosts(), 2));
    }

    @Test
    void shouldNotTellAHostForSilentThatItKeepsBecauseItIsDisarmed() {
        fixture.quorum.onDisarmed();
        fixture.crash(2);
        fixture.pass(12_000);
        assertTrue(fixture.isIn(2));
        assertEquals(0, fixture.quorum.silentHosts());
    }

    @Test
    void shouldTellTheBootUnderWhichAHostWasRemoved() {
        assertEquals(0, fixture.quorum.removedIncarnation(2));
        fixture.peers[2].incarnation = 170;
        fixture.pass(500);
        fixture.lose(2);
        assertEquals(170, fixture.quorum.removedIncarnation(2));
        assertEquals(0, fixture.quorum.removedIncarnation(0));
    }

    @Test
    void shouldTellSinceWhenASectionCannotBeRead() {
        assertEquals(Sightings.NEVER, fixture.quorum.unreadableNanos(2));
        fixture.peers[2].badBlock = true;
        fixture.until("unreadable", () -> fixture.quorum.unreadableNanos(2) != Sightings.NEVER);
        long since = fixture.now;
        fixture.pass(1_000);
        assertEquals(since * MILLI, fixture.quorum.unreadableNanos(2));
        fixture.peers[2].badBlock = false;
        fixture.pass(300);
        assertEquals(Sightings.NEVER, fixture.quorum.unreadableNanos(2));
    }

    @Test
    void shouldFollowALivesetHostIntoARoundUntilItsSnapshotAndNotAfterIt() {
        for (Phase phase : Phase.values()) {
            QuorumFixture other = QuorumFixture.online(3, 1);
            other.peers[2].follows = false;
            other.peers[2].phase = phase;
            other.beat(2);
            other.quorum.advance(other.now * MILLI);
            boolean beforeSnapshot = phase == Phase.FHREADY
                    || phase == Phase.FH1
                    || phase == Phase.FH1DONE
                    || phase == Phase.FH2
                    || phase == Phase.FH2DONE;
            assertEquals(beforeSnapshot, other.quorum.inRound(), phase + "");
        }
    }

    @Test
    void shouldTakeRule2FromALivesetHostOnceAndOnlyBesideXhad() {
        for (PoolConfig.Mode mode : PoolConfig.Mode.values()) {
            QuorumFixture other = new QuorumFixture(QuorumPools.pool(3, mode), 0);
            other.formTogether();
            other.peers[2].sr2 = true;
            other.peers[2].follows = false;
            other.peers[2].sfdomain = 0;
            other.pass(1_000);
            boolean spreads = mode == PoolConfig.Mode.INTEROP;
            assertEquals(spreads, other.quorum.sr2());
            assertEquals(spreads ? 1 : 0, other.branches.count(RuleBranch.RULE_2_SPREADS));
        }
    }

    private static QuorumFixture byMajority() {
        QuorumFixture fixture = new QuorumFixture(QuorumPools.pool(3).withPolicy(PoolConfig.Policy.MAJORITY), 1);
        fixture.formTogether();
        return fixture;
    }

    @Test
    void shouldTellWhoLivesWithoutTheStatefileByAMajority() {
        QuorumFixture majority = byMajority();
        assertEquals(0, majority.quorum.withoutStatefile());
        majority.peers[2].writes = false;
        majority.until("round", majority.quorum::inRound);
        majority.until("over", () -> !majority.quorum.inRound());
        assertTrue(majority.isIn(2));
        assertEquals(0b100, majority.quorum.withoutStatefile());
        majority.peers[2].writes = true;
        majority.pass(1_000);
        assertEquals(0, majority.quorum.withoutStatefile());
    }

    @Test
    void shouldRemoveByAMajorityOnlyWhomTheOthersHaveNotHeardEither() {
        QuorumFixture majority = byMajority();
        majority.crash(0);
        tellsForAMinute(majority, majority.now + 60_000);
        assertTrue(majority.isIn(0), "host 2 hears it");
        tellsForAMinute(majority, majority.now);
        assertFalse(majority.isIn(0));
    }

    /** Host 2 tells with every beat how long ago it heard host 0, which was for the last time then. */
    private static void tellsForAMinute(QuorumFixture fixture, long heardMillis) {
        HeartbeatMessage beat = new HeartbeatMessage();
        beat.hostIndex = 2;
        beat.phase = Phase.STARTED.ordinal();
        for (long end = fixture.now + 60_000; fixture.now < end; fixture.step()) {
            beat.sinceHeartbeatMillis[0] = (int) Math.max(0, fixture.now - heardMillis);
            fixture.quorum.onEcho(fixture.now * MILLI, fixture.now * MILLI, Sightings.NEVER, beat);
        }
    }
}
