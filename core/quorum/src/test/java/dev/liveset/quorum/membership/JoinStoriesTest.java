package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.internal.Phase;
import org.junit.jupiter.api.Test;

/** How hosts come into a liveset that is there, and how members take them (PROTOCOL.md §5, <i>Join</i>). */
class JoinStoriesTest {
    @Test
    void shouldNotTakeBackARestartedHostByWhatItsFormerLifeSaid() {
        PeerFixture fixture = PeerFixture.online(3, 0);
        assertTrue(fixture.quorum.online());
        fixture.peers[2].silent();
        for (int tick = 0; tick < 200 && HostSet.contains(fixture.quorum.proposedLiveset(), 2); tick++) {
            fixture.peers[1].mirror(fixture.quorum);
            fixture.run(1);
        }
        fixture.peers[2].heard = true; // it lost, is heard once more, and is reset
        fixture.run(1);
        fixture.peers[2].restart();
        fixture.peers[2].seen = true;
        for (int tick = 0; tick < 15 && HostSet.contains(fixture.quorum.currentLiveset(), 2); tick++) {
            fixture.peers[2].heard = true; // dropped while its former life counts
            fixture.peers[1].mirror(fixture.quorum);
            fixture.run(1);
        }
        fixture.peers[2].heard = false;
        assertFalse(HostSet.contains(fixture.quorum.currentLiveset(), 2), "a newer boot ends the wait");
        fixture.peers[1].current = 0b111; // its round takes a moment longer
        for (int tick = 0; tick < 10; tick++) {
            fixture.run(1);
            assertFalse(HostSet.contains(fixture.quorum.currentLiveset(), 2), "the new boot has asked for nothing yet");
        }
    }

    @Test
    void shouldHoldForKeptOutWhoIsExcludedAndIsNotTakenIn() {
        PeerFixture fixture = withHost2Excluded();
        assertEquals(0b100L, fixture.quorum.excluded());
        assertEquals(0b100L, fixture.quorum.keptOut());

        letHost2AskAgain(fixture);
        assertTrue(HostSet.contains(fixture.quorum.proposedLiveset(), 2));
        assertEquals(0, fixture.quorum.keptOut());
        fixture.peers[2].proposed = 0b011;
        fixture.run(2);
        assertFalse(HostSet.contains(fixture.quorum.proposedLiveset(), 2));
        assertEquals(0, fixture.quorum.keptOut(), "it may have entered all the same");
    }

    @Test
    void shouldJoinAlthoughAnotherHostThatJoinsIsCountedAlready() {
        PeerFixture fixture = new PeerFixture(4, 3);
        fixture.peers[0].online(0b0011);
        fixture.peers[1].online(0b0011);
        fixture.peers[2].asksToJoin(0b0011, 2);
        fixture.run(10);
        fixture.peers[0].online(0b0111); // has taken host 2, which waits for everybody else's ack of it
        fixture.peers[0].proposed = 0b1111;
        fixture.peers[1].proposed = 0b1111;
        fixture.run(3);
        assertTrue(fixture.quorum.online());
        assertEquals(0b1111L, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldNotJoinBeforeTheSilenceOfACountedHostIsProven() {
        PeerFixture fixture = new PeerFixture(4, 3);
        fixture.peers[0].online(0b0111);
        fixture.peers[1].online(0b0111);
        fixture.peers[2].silent();
        fixture.run(30);
        fixture.peers[0].proposed = 0b1111;
        fixture.peers[1].proposed = 0b1111;
        fixture.run(10);
        assertFalse(fixture.quorum.online(), "host 2 may still live, and members would not let us forget it");
    }

    @Test
    void shouldAddAJoinerWithoutTheAckOfAHostThatIsStillEntering() {
        PeerFixture fixture = PeerFixture.online(4, 0);
        fixture.peers[2].restart();
        fixture.peers[3].restart();
        for (int tick = 0;
                tick < 200 && (fixture.quorum.currentLiveset() != 0b0011 || fixture.quorum.inRound());
                tick++) {
            fixture.peers[1].mirror(fixture.quorum);
            fixture.run(1);
        }
        fixture.peers[1].online(0b0011);
        assertEquals(0b0011L, fixture.quorum.currentLiveset());
        fixture.run(2);
        fixture.peers[2].asksToJoin(0b0011, 2);
        fixture.peers[1].proposed = 0b0111;
        fixture.run(2);
        assertEquals(0b0111L, fixture.quorum.currentLiveset());
        fixture.peers[3].asksToJoin(0b0011, 3);
        fixture.peers[1].proposed = 0b1111;
        fixture.run(2);
        assertEquals(0b1111L, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldTakeTheLivesetThatFormedWhileItStillWaits() {
        PeerFixture fixture = new PeerFixture(3, 1);
        for (PeerFixture.Peer peer : fixture.peers) {
            peer.joining = true;
            peer.proposed = 0b111;
        }
        fixture.peers[2].proposed = 0; // it failed just now and starts again
        fixture.run(4);
        assertFalse(fixture.quorum.online());
        fixture.peers[0].online(0b111);
        fixture.run(2);
        assertTrue(fixture.quorum.online());
        assertEquals(0b111L, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldCountWhomTheHostTookInThatFormedWithItAndDiedWithItsFirstBeat() {
        PeerFixture fixture = new PeerFixture(4, 1);
        for (PeerFixture.Peer peer : fixture.peers) {
            peer.joining = true;
            peer.proposed = 0b0111;
        }
        fixture.peers[3].asksToJoin(0, 3);
        fixture.peers[3].heard = false;
        fixture.run(50);
        assertFalse(fixture.quorum.online());
        fixture.peers[0].online(0b0111);
        fixture.peers[0].proposed = 0b1111;
        fixture.run(1);
        assertEquals(0b0111L, fixture.quorum.currentLiveset());
        fixture.peers[0].silent();
        fixture.peers[3].online(0b1001);
        fixture.run(1);
        assertEquals(0b1111L, fixture.quorum.currentLiveset());
    }

    /** Hosts 0 and 1 of four are online and have removed nobody since this one, host 3, entered; the link to host 2 is cut. */
    private static PeerFixture enteredBesideAHostThatItCannotHear() {
        return enteredBesideAHostThatItCannotHear(0b1111);
    }

    /** {@code takenIn}: the hosts that the members proposed in the heartbeat by which this host entered. */
    private static PeerFixture enteredBesideAHostThatItCannotHear(long takenIn) {
        PeerFixture fixture = new PeerFixture(4, 3);
        fixture.peers[0].online(0b0011);
        fixture.peers[1].online(0b0011);
        fixture.peers[2].asksToJoin(0b0011, 2);
        fixture.run(5);
        fixture.peers[2].heard = false;
        fixture.run(25);
        fixture.peers[0].proposed = takenIn;
        fixture.peers[1].proposed = takenIn;
        fixture.run(1);
        assertEquals(0b1011L, fixture.quorum.currentLiveset(), "the members have counted nobody yet");
        return fixture;
    }

    @Test
    void shouldLearnOfAHostThatJoinedAtOnceAndCannotBeHeard() {
        PeerFixture fixture = enteredBesideAHostThatItCannotHear();
        fixture.peers[0].online(0b1111);
        fixture.run(5);
        assertEquals(0b1011L, fixture.quorum.currentLiveset(), "host 2 itself does not say yet that it has entered");
        fixture.peers[2].online(0b0111);
        fixture.run(2);
        assertEquals(0b1111L, fixture.quorum.currentLiveset());
        assertTrue(fixture.quorum.inRound(), "which of the two stays is for a round to decide");
    }

    @Test
    void shouldAcceptADeferredJoinOnlyAfterAnotherMember() {
        PeerFixture fixture = withHost2Excluded();
        fixture.quorum.deferJoins(true);
        letHost2AskAgain(fixture);
        assertEquals(0b011L, fixture.quorum.proposedLiveset());

        fixture.peers[1].proposed = 0b111;
        fixture.run(2);

        assertEquals(0b111L, fixture.quorum.proposedLiveset());
    }

    @Test
    void shouldNotTakeAHostByItsSectionThatTheMembersAreAboutToRemove() {
        PeerFixture fixture = enteredBesideAHostThatItCannotHear(0b1011);
        fixture.peers[0].current = 0b1111;
        fixture.peers[0].proposed = 0b1011;
        fixture.peers[2].online(0b0111);
        fixture.run(5);
        assertEquals(0b1011L, fixture.quorum.currentLiveset());
        fixture.peers[0].current = 0b1011;
        fixture.peers[2].current = 0b0100;
        fixture.run(5);
        assertEquals(0b1011L, fixture.quorum.currentLiveset(), "nor one that counts itself and nobody else does");
    }

    @Test
    void shouldCountWhomADeadHostHadTakenInWithItAndThatCannotBeHeard() {
        PeerFixture fixture = enteredBesideAHostThatItCannotHear();
        fixture.peers[0].silent();
        fixture.peers[1].silent();
        fixture.run(30);
        assertEquals(0b1011L, fixture.quorum.currentLiveset(), "host 2 may be about to enter, but has not");
        fixture.peers[2].online(0b0111);
        fixture.run(1);
        assertEquals(0b1111L, fixture.quorum.currentLiveset(), "both members took it in before they fell silent");
    }

    @Test
    void shouldCountWhomADeadHostHadTakenInWithItAndThatIsHeard() {
        PeerFixture fixture = enteredBesideAHostThatItCannotHear();
        fixture.peers[0].silent();
        fixture.peers[1].silent();
        fixture.peers[2].seen = false;
        fixture.peers[2].online(0b0111);
        fixture.peers[2].heard = true;
        fixture.run(1);
        assertEquals(0b1111L, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldCountNobodyWhomNoLivesetHostHasTakenIn() {
        PeerFixture fixture = enteredBesideAHostThatItCannotHear(0b1011);
        fixture.peers[0].silent();
        fixture.peers[1].silent();
        fixture.peers[2].online(0b0111);
        fixture.run(5);
        assertEquals(0b1011L, fixture.quorum.currentLiveset());
    }

    /** The others had seen the joiner's section and counted it; here its first section is yet to be read. */
    private static PeerFixture withAHostCountedUnseen() {
        PeerFixture fixture = PeerFixture.online(4, 0);
        fixture.peers[3].restart();
        for (int tick = 0;
                tick < 200 && (fixture.quorum.currentLiveset() != 0b0111 || fixture.quorum.inRound());
                tick++) {
            fixture.peers[1].mirror(fixture.quorum);
            fixture.peers[2].mirror(fixture.quorum);
            fixture.run(1);
        }
        fixture.peers[1].online(0b0111);
        fixture.peers[2].online(0b0111);
        fixture.peers[3].silent();
        fixture.run(30);
        assertFalse(HostSet.contains(fixture.quorum.sfdomain(), 3));
        fixture.peers[3].heard = true;
        fixture.peers[3].restart();
        fixture.peers[1].online(0b1111);
        fixture.peers[2].online(0b1111);
        fixture.peers[3].online(0b1111);
        fixture.run(1);
        assertEquals(0b1111L, fixture.quorum.currentLiveset());
        return fixture;
    }

    @Test
    void shouldNotBeginARoundOnEnteringBecauseItHeardOneWhileItStarted() {
        QuorumFixture joiner = new QuorumFixture(3, 0);
        joiner.othersRun();
        joiner.peers[1].phase = Phase.FH1;
        joiner.peers[2].phase = Phase.FH1;
        joiner.begin();
        joiner.until("asking", () -> joiner.quorum.proposedLiveset() == joiner.all);
        joiner.pass(500);
        for (int host = 1; host <= 2; host++) {
            joiner.peers[host].phase = Phase.STARTED;
            joiner.peers[host].proposed = joiner.all;
            joiner.peers[host].current = joiner.all;
        }
        joiner.until("online", joiner.quorum::online);
        assertEquals(Phase.STARTED, joiner.quorum.phase(), "that round is over");
        joiner.pass(500);
        assertFalse(joiner.quorum.inRound());
        joiner.peers[1].phase = Phase.FHREADY;
        joiner.pass(100);
        assertTrue(joiner.quorum.inRound(), "a new one calls it");
    }

    @Test
    void shouldAwaitTheFirstSectionOfAHostThatOthersHaveCounted() {
        PeerFixture fixture = withAHostCountedUnseen();
        fixture.run(10);
        assertFalse(fixture.quorum.inRound(), "a round would cost the host its place");
        fixture.peers[3].seen = true;
        fixture.run(40);
        assertFalse(fixture.quorum.inRound());
        assertEquals(0b1111L, fixture.quorum.sfdomain());
    }

    @Test
    void shouldCountAHostAsLostWhoseFirstSectionDoesNotComeInTime() {
        PeerFixture fixture = withAHostCountedUnseen();
        int ticks = 0;
        for (; ticks < 100 && !fixture.quorum.inRound(); ticks++) {
            fixture.run(1);
        }
        long timeout = QuorumPools.pool(4).timings().statefileTimeoutNanos();
        long waited = ticks * PeerFixture.TICK_NANOS;
        assertTrue(waited > 2 * timeout && waited <= 3 * timeout, ticks + " ticks");
    }

    @Test
    void shouldAskNobodyInWhileALivesetHostMayBeLost() {
        PeerFixture fixture = PeerFixture.online(4, 0);
        fixture.peers[3].restart();
        for (int tick = 0;
                tick < 200 && (fixture.quorum.currentLiveset() != 0b0111 || fixture.quorum.inRound());
                tick++) {
            fixture.peers[1].mirror(fixture.quorum);
            fixture.peers[2].mirror(fixture.quorum);
            fixture.run(1);
        }
        fixture.peers[1].online(0b0111);
        fixture.peers[2].online(0b0111);
        fixture.run(2);
        fixture.peers[2].heard = false;
        fixture.run(11);
        fixture.peers[3].asksToJoin(0b0111, 3);
        fixture.run(4);
        assertFalse(fixture.quorum.inRound());
        assertEquals(0b0111L, fixture.quorum.proposedLiveset(), "host 2 may be lost, and host 3 with it");
        fixture.peers[2].heard = true;
        fixture.run(1);
        assertEquals(0b1111L, fixture.quorum.proposedLiveset());
    }

    private static PeerFixture withHost2Excluded() {
        PeerFixture fixture = PeerFixture.online(3, 0);
        fixture.peers[2].silent();
        fixture.peers[2].excluded = true;
        for (int tick = 0; tick < 200 && HostSet.contains(fixture.quorum.currentLiveset(), 2); tick++) {
            fixture.peers[1].mirror(fixture.quorum);
            fixture.run(1);
        }
        return fixture;
    }

    private static void letHost2AskAgain(PeerFixture fixture) {
        fixture.peers[2].restart();
        fixture.peers[2].heard = true;
        fixture.peers[2].seen = true;
        fixture.peers[2].asksToJoin(0b011, 2);
        fixture.peers[1].online(0b011);
        fixture.run(5);
    }
}
