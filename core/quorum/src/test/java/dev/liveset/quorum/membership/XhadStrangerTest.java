package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Phase;
import dev.liveset.statefile.sections.HostSection;
import org.junit.jupiter.api.Test;

/** An xhad tells no boot: what is asked of the boots of our hosts cannot be asked of it (PROTOCOL.md §3 and §5). */
class XhadStrangerTest {
    private static final PoolConfig.Mode INTEROP = PoolConfig.Mode.INTEROP;

    /** Host 1 of four, asking for the lock; it counts hosts 0 and 2. */
    private final LivesetState state = new LivesetState(QuorumPools.pool(4, INTEROP), 1, QuorumRules.OURS);

    private final MasterLock lock = new MasterLock(state, true);
    private int sequence;

    private static HostSection section(int sequence, long incarnation, long current) {
        HostSection section = new HostSection();
        section.sequence = sequence;
        section.incarnation = incarnation;
        section.longSequence = incarnation == 0 ? 0 : sequence;
        section.currentLiveset = current;
        section.proposedLiveset = current;
        return section;
    }

    private void reads(int host, long incarnation, long counts, long grants) {
        HostSection section = section(++sequence, incarnation, counts);
        section.lockGrant = grants;
        state.seen.read(sequence * 1_000L, sequence * 1_000L, host, section, state.current);
    }

    private int masterOf(long countedByHost0) {
        reads(0, 100, countedByHost0, 0b1010);
        reads(2, 100, 0b0111, 0b0010);
        lock.advance();
        return lock.holder();
    }

    private void asks() {
        state.current = 0b0111;
        state.starting = false;
        state.statefileAccess = true;
        reads(0, 100, 0b0111, 0);
        reads(2, 100, 0b0111, 0);
        lock.advance();
        lock.advance();
        assertTrue(lock.request());
    }

    @Test
    void shouldNotBecomeMasterWhileAMemberCountsAnXhadThatItDoesNotCount() {
        asks();
        reads(3, 0, 0b1111, 0b1000);
        assertEquals(-1, masterOf(0b1111), "host 0 may have granted host 3 as well");
        assertEquals(1, masterOf(0b0111));
    }

    @Test
    void shouldBeMasterNoLongerWhenAMemberComesToCountAnXhad() {
        asks();
        assertEquals(1, masterOf(0b0111));
        reads(3, 0, 0b1111, 0b1000);
        assertEquals(-1, masterOf(0b1111), "an xhad takes the grants of all whom it counts and looks no further");
    }

    @Test
    void shouldStayMasterWhileAMemberStillCountsAnXhadThatItHasRemoved() {
        asks();
        assertEquals(1, masterOf(0b0111));
        reads(3, 0, 0b1111, 0b1000);
        state.remove(3, 1);
        assertEquals(1, masterOf(0b1111), "host 0 is about to remove it too");
    }

    /** Host 0, and an xhad on host 1 where boot 100 of ours had run in a liveset before. */
    private static QuorumFixture besideAnXhadWhereOursHadRun() {
        QuorumFixture fixture = new QuorumFixture(QuorumPools.pool(2, INTEROP), 0);
        fixture.quorum.onSection(0, 0, 1, section(1, 100, 0b11));
        fixture.peers[1].incarnation = 0;
        fixture.formTogether();
        fixture.pass(5_000);
        assertTrue(fixture.isIn(1));
        return fixture;
    }

    private static boolean isRemovedThoughItShowsItself(QuorumFixture fixture) {
        QuorumFixture.Peer xhad = fixture.itself(1);
        xhad.current = 0b11;
        xhad.proposed = 0b11;
        xhad.hbdomain = 0b10;
        xhad.beats = false;
        xhad.writes = false;
        fixture.untilPhase(Phase.FH4);
        xhad.writes = true;
        fixture.pass(25_000);
        return !fixture.isIn(1);
    }

    @Test
    void shouldNotTakeALateWordOfOursForARestartOfTheXhadThatRunsThereNow() {
        QuorumFixture fixture = besideAnXhadWhereOursHadRun();
        long now = fixture.now * QuorumFixture.MILLI;
        fixture.quorum.onSection(now, now, 1, section(77, 101, 0)); // a start of ours that was given up, and lands now
        fixture.pass(5_000);
        assertFalse(isRemovedThoughItShowsItself(fixture), "the xhad lives, and its section shows it");
    }

    @Test
    void shouldNotHoldAnXhadForRestartedByALateWordThatItHasOverwrittenSince() {
        LivesetState two = new LivesetState(QuorumPools.pool(2, INTEROP), 0, QuorumRules.OURS);
        Sightings seen = two.seen;
        seen.begin(0);
        seen.heard(1, beatOfOurs(100, 0b11), 0);
        seen.heard(2, beatOfOurs(101, 0b00), 0b11);
        assertTrue(HostSet.contains(seen.restarted, 1), "of ours it is the proof");
        seen.read(3, 3, 1, section(3, 0, 0b11), 0b11);
        assertFalse(HostSet.contains(seen.restarted, 1), "an xhad runs there and counts itself");
        seen.heard(4, beatOfOurs(102, 0b00), 0b11);
        assertFalse(HostSet.contains(seen.restarted, 1));
        seen.heard(5, beatOfOurs(103, 0b11), 0b11);
        seen.heard(6, beatOfOurs(104, 0b00), 0b11);
        assertTrue(HostSet.contains(seen.restarted, 1), "ours runs there again");
    }

    private static HeartbeatMessage beatOfOurs(long incarnation, long current) {
        return QuorumPools.beat(1, current, 0, 0, 0, 0, false, false, false, incarnation);
    }
}
