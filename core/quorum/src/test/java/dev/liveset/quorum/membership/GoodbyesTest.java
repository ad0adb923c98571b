package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Phase;
import dev.liveset.statefile.sections.HostSection;
import org.junit.jupiter.api.Test;

/** A new agent of host 0 counts host 1. Host 2 is outside. */
class GoodbyesTest {
    private static final long NOW = 1_000_000_000L;

    private final RendezvousQuorum quorum = new RendezvousQuorum(
            QuorumPools.pool(3), 0, true, QuorumRules.OURS, (view, rule1, rule2) -> SurvivalJudge.Decision.FENCE);

    GoodbyesTest() {
        HeartbeatMessage said = beat(0, 1, 0b011, 0b011);
        said.sinceHeartbeatMillis[2] = -1;
        said.sinceStatefileMillis[2] = -1;
        quorum.resume(NOW, said, 0);
        quorum.advance(NOW);
    }

    private static HeartbeatMessage beat(int host, long incarnation, long current, long proposed) {
        return QuorumPools.beat(
                host, current, proposed, 0b011, 0b011, Phase.STARTED.ordinal(), false, false, false, incarnation);
    }

    private static HeartbeatMessage goodbye(HeartbeatMessage beat) {
        beat.goodbye = true;
        return beat;
    }

    private void hear(HeartbeatMessage beat, long echoedNanos) {
        quorum.onHeartbeat(NOW, beat);
        quorum.onEcho(NOW, NOW, echoedNanos, beat);
        quorum.advance(NOW);
    }

    private void readLastSection(long incarnation, int signs) {
        HostSection section = new HostSection();
        section.incarnation = incarnation;
        section.currentLiveset = 0b011;
        section.excluded = true;
        section.networkSigns = signs;
        quorum.onSection(NOW, NOW, 1, section);
        quorum.advance(NOW);
    }

    @Test
    void shouldRemoveAHostOnItsPacketButJudgeItsFateOnlyByItsSection() {
        hear(goodbye(beat(1, 5, 0b011, 0b011)), NOW);
        assertEquals(0b001, quorum.currentLiveset() | quorum.hbdomain() | quorum.sfdomain());
        assertFalse(quorum.inRound());
        assertEquals(0, quorum.silentHosts());
        readLastSection(5, NetworkSigns.GOODBYE);
        assertEquals(0b010, quorum.silentHosts());
    }

    @Test
    void shouldRemoveAHostOnItsSectionButNotOnTheExcludedFlagAlone() {
        hear(beat(1, 5, 0b011, 0b011), NOW);
        readLastSection(5, 0);
        assertEquals(0b011, quorum.currentLiveset());
        readLastSection(5, NetworkSigns.GOODBYE);
        assertEquals(0b001, quorum.currentLiveset());
    }

    @Test
    void shouldIgnoreALateGoodbyeOfAnEarlierIncarnation() {
        hear(goodbye(beat(1, 4, 0b011, 0b011)), Sightings.NEVER);
        assertEquals(0b011, quorum.currentLiveset(), "before the current incarnation is known");
        hear(beat(1, 5, 0b011, 0b011), NOW);
        readLastSection(4, NetworkSigns.GOODBYE);
        assertEquals(0b011, quorum.currentLiveset());
        assertFalse(quorum.saidGoodbye(1));
    }

    @Test
    void shouldKeepALeavingHostUntilItKnowsTheHostThatThisOneAccepted() {
        hear(beat(1, 5, 0b011, 0b111), NOW);
        hear(goodbye(beat(1, 5, 0b011, 0b111)), NOW);
        assertEquals(0b011, quorum.currentLiveset());
        hear(beat(2, 7, 0b110, 0b110), NOW);
        quorum.advance(NOW);
        assertEquals(0b101, quorum.currentLiveset());
    }

    @Test
    void shouldKnowThatAHostWhichGaveUpHasNotJoined() {
        hear(beat(2, 7, 0b011, 0b111), NOW);
        assertEquals(0, quorum.gone());
        hear(goodbye(beat(2, 7, 0b011, 0b111)), NOW);
        assertEquals(0b100, quorum.gone());
    }

    @Test
    void shouldDecideNothingAfterItsOwnGoodbye() {
        quorum.sayGoodbye();
        quorum.advance(60 * NOW);
        assertTrue(quorum.saidGoodbye(0));
        assertFalse(quorum.inRound());
    }
}
