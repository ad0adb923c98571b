package dev.liveset.quorum;

import static dev.liveset.quorum.NetworkSigns.CARRIER_LOST;
import static dev.liveset.quorum.NetworkSigns.KNOWS_RULE_3;
import static dev.liveset.quorum.NetworkSigns.RULE_3;
import static dev.liveset.quorum.NetworkSigns.WITNESS_LOST;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.Phase;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** NETWORK.md, survival rule 3: what proves that the network is lost as a whole, and what ends that. */
class NetworkLossTest {
    private static final long SECOND = 1_000_000_000L;

    /** A pool whose hosts hear nobody but themselves and see each other on the statefile. */
    private static FaultDesk deaf(int hosts, int signs) {
        FaultDesk desk = new FaultDesk(QuorumPools.pool(hosts));
        long all = HostSet.firstHosts(hosts);
        Arrays.fill(desk.state.seen.readCurrent, all);
        Arrays.fill(desk.state.seen.readNetworkSigns, KNOWS_RULE_3 | signs);
        desk.state.nextSigns = signs;
        desk.state.commitWeight();
        for (int host = 1; host < hosts; host++) {
            desk.saysItSees(host, HostSet.of(host), all);
        }
        desk.sees(1, all);
        return desk;
    }

    private static boolean isProven(FaultDesk desk) {
        return new NetworkLoss(desk.state).isProven();
    }

    @Test
    void shouldBeProvenWhenNoTwoOfThreeHostsHearEachOther() {
        assertTrue(isProven(deaf(3, 0)));
        assertTrue(isProven(deaf(16, 0)));
    }

    @Test
    void shouldNotBeProvenWhenTwoHostsHearEachOtherAndOneIsCutOff() {
        FaultDesk desk = deaf(3, 0);
        desk.saysItSees(1, 0b110, 0b111);
        desk.saysItSees(2, 0b110, 0b111);
        assertFalse(isProven(desk));
    }

    @Test
    void shouldNeedEvidenceOfBothSidesWhereThereAreTwoHosts() {
        assertFalse(isProven(deaf(2, 0)));
        assertTrue(isProven(deaf(2, CARRIER_LOST)));
        assertTrue(isProven(deaf(2, WITNESS_LOST)));
        FaultDesk desk = deaf(2, CARRIER_LOST);
        desk.state.seen.readNetworkSigns[1] = KNOWS_RULE_3;
        assertFalse(isProven(desk), "the other host has a carrier: this one is cut off");
        desk.state.seen.readNetworkSigns[1] = KNOWS_RULE_3 | WITNESS_LOST;
        assertFalse(isProven(desk), "they do not say the same");
    }

    @Test
    void shouldStayProvenForTwoHostsThatAreLeftWhileNobodyIsHeard() {
        FaultDesk desk = deaf(2, 0);
        desk.state.seen.readNetworkSigns[1] = KNOWS_RULE_3 | RULE_3;
        assertTrue(isProven(desk));
        desk.saysItSees(1, 0b11, 0b11);
        assertFalse(isProven(desk), "a link that works in one direction is no loss of the network");
    }

    /** Packets come again while the round goes on: who was heard before, and who was not, is chance. */
    @Test
    void shouldBeProvenByTheCarriersWhoeverIsHeardAgain() {
        FaultDesk desk = deaf(3, CARRIER_LOST);
        desk.saysItSees(1, 0b110, 0b111);
        desk.saysItSees(2, 0b110, 0b111);
        assertTrue(isProven(desk));
    }

    @Test
    void shouldNotBeProvenBesideAHostThatDoesNotKnowTheRuleOrJudgesAnotherLiveset() {
        FaultDesk desk = deaf(3, CARRIER_LOST);
        desk.state.seen.readNetworkSigns[2] = 0;
        assertFalse(isProven(desk), "a host of an earlier release");
        desk = deaf(3, CARRIER_LOST);
        desk.state.seen.readCurrent[2] = 0b1111;
        assertFalse(isProven(desk));
        desk = deaf(3, CARRIER_LOST);
        desk.saysItSees(2, 0b100, 0b110);
        assertFalse(isProven(desk), "it does not see this host on the statefile");
    }

    @Test
    void shouldNotBeProvenWithoutTheStatefileOrUnderRule2() {
        FaultDesk desk = deaf(3, CARRIER_LOST);
        desk.sees(1, 0b110);
        assertFalse(isProven(desk));
        desk = deaf(3, CARRIER_LOST);
        desk.state.sr2 = true;
        assertFalse(isProven(desk));
    }

    @Test
    void shouldEndWhenAllAreHeardAgain() {
        FaultDesk desk = deaf(3, 0);
        NetworkLoss network = new NetworkLoss(desk.state);
        desk.state.networkLost = true;
        network.advance(100 * SECOND);
        assertTrue(desk.state.networkLost, "for as long as nobody is heard");
        desk.sees(0b011, 0b111);
        network.advance(100 * SECOND);
        assertTrue(desk.state.networkLost, "the ports of a switch come back one after the other");
        desk.sees(0b111, 0b111);
        network.advance(110 * SECOND);
        assertFalse(desk.state.networkLost);
    }

    @Test
    void shouldEndWhenOneHostStaysUnheardForLongAfterTheOthers() {
        FaultDesk desk = deaf(3, 0);
        NetworkLoss network = new NetworkLoss(desk.state);
        desk.state.networkLost = true;
        desk.sees(0b011, 0b111);
        network.advance(100 * SECOND);
        network.advance(129 * SECOND);
        assertTrue(desk.state.networkLost);
        network.advance(130 * SECOND);
        assertFalse(desk.state.networkLost, "that host is cut off, and a round decides");
    }

    @Test
    void shouldBeCalledToARoundByTheSectionOfAHostThatIsNotHeard() {
        FaultDesk desk = deaf(3, 0);
        NetworkLoss network = new NetworkLoss(desk.state);
        desk.state.seen.readPhase[2] = Phase.FHREADY.ordinal();
        assertFalse(network.isCalled(), "without rule 3 a host notices by itself");
        desk.state.networkLost = true;
        assertTrue(network.isCalled());
        desk.state.seen.readPhase[2] = Phase.FH3.ordinal();
        assertFalse(network.isCalled(), "that round has its verdict");
    }
}
