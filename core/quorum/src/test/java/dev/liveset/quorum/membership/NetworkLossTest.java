package dev.liveset.quorum.membership;

import static dev.liveset.quorum.membership.NetworkSigns.CARRIER_LOST;
import static dev.liveset.quorum.membership.NetworkSigns.KNOWS_RULE_3;
import static dev.liveset.quorum.membership.NetworkSigns.RULE_3;
import static dev.liveset.quorum.membership.NetworkSigns.WITNESS_LOST;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.internal.Phase;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** PROTOCOL.md §5, survival rule 3: what proves that the network is lost as a whole, and what ends that. */
class NetworkLossTest {
    private static final long SECOND = 1_000_000_000L;

    /** A pool whose hosts hear nobody but themselves and see each other on the statefile. */
    private static FaultFixture deaf(int hosts, int signs) {
        FaultFixture fixture = new FaultFixture(QuorumPools.pool(hosts));
        long all = HostSet.firstHosts(hosts);
        Arrays.fill(fixture.state.seen.readCurrent, all);
        Arrays.fill(fixture.state.seen.readNetworkSigns, KNOWS_RULE_3 | signs);
        fixture.state.nextSigns = signs;
        fixture.state.commitWeight();
        for (int host = 1; host < hosts; host++) {
            fixture.saysItSees(host, HostSet.of(host), all);
        }
        fixture.sees(1, all);
        return fixture;
    }

    private static boolean isProven(FaultFixture fixture) {
        return new NetworkLoss(fixture.state).isProven();
    }

    @Test
    void shouldBeProvenWhenNoTwoOfThreeHostsHearEachOther() {
        assertTrue(isProven(deaf(3, 0)));
        assertTrue(isProven(deaf(16, 0)));
    }

    @Test
    void shouldNotBeProvenWhenTwoHostsHearEachOtherAndOneIsCutOff() {
        FaultFixture fixture = deaf(3, 0);
        fixture.saysItSees(1, 0b110, 0b111);
        fixture.saysItSees(2, 0b110, 0b111);
        assertFalse(isProven(fixture));
    }

    @Test
    void shouldNeedEvidenceOfBothSidesWhereThereAreTwoHosts() {
        assertFalse(isProven(deaf(2, 0)));
        assertTrue(isProven(deaf(2, CARRIER_LOST)));
        assertTrue(isProven(deaf(2, WITNESS_LOST)));
        FaultFixture fixture = deaf(2, CARRIER_LOST);
        fixture.state.seen.readNetworkSigns[1] = KNOWS_RULE_3;
        assertFalse(isProven(fixture), "the other host has a carrier: this one is cut off");
        fixture.state.seen.readNetworkSigns[1] = KNOWS_RULE_3 | WITNESS_LOST;
        assertFalse(isProven(fixture), "they do not say the same");
    }

    @Test
    void shouldStayProvenForTwoHostsThatAreLeftWhileNobodyIsHeard() {
        FaultFixture fixture = deaf(2, 0);
        fixture.state.seen.readNetworkSigns[1] = KNOWS_RULE_3 | RULE_3;
        assertTrue(isProven(fixture));
        fixture.saysItSees(1, 0b11, 0b11);
        assertFalse(isProven(fixture), "a link that works in one direction is no loss of the network");
    }

    /** Packets come again while the round goes on: who was heard before, and who was not, is chance. */
    @Test
    void shouldBeProvenByTheCarriersWhoeverIsHeardAgain() {
        FaultFixture fixture = deaf(3, CARRIER_LOST);
        fixture.saysItSees(1, 0b110, 0b111);
        fixture.saysItSees(2, 0b110, 0b111);
        assertTrue(isProven(fixture));
    }

    @Test
    void shouldNotBeProvenBesideAHostThatDoesNotKnowTheRuleOrJudgesAnotherLiveset() {
        FaultFixture fixture = deaf(3, CARRIER_LOST);
        fixture.state.seen.readNetworkSigns[2] = 0;
        assertFalse(isProven(fixture), "a host of an earlier release");
        fixture = deaf(3, CARRIER_LOST);
        fixture.state.seen.readCurrent[2] = 0b1111;
        assertFalse(isProven(fixture));
        fixture = deaf(3, CARRIER_LOST);
        fixture.saysItSees(2, 0b100, 0b110);
        assertFalse(isProven(fixture), "it does not see this host on the statefile");
    }

    @Test
    void shouldNotBeProvenWithoutTheStatefileOrUnderRule2() {
        FaultFixture fixture = deaf(3, CARRIER_LOST);
        fixture.sees(1, 0b110);
        assertFalse(isProven(fixture));
        fixture = deaf(3, CARRIER_LOST);
        fixture.state.sr2 = true;
        assertFalse(isProven(fixture));
    }

    @Test
    void shouldEndWhenAllAreHeardAgain() {
        FaultFixture fixture = deaf(3, 0);
        NetworkLoss network = new NetworkLoss(fixture.state);
        fixture.state.networkLost = true;
        network.advance(100 * SECOND);
        assertTrue(fixture.state.networkLost, "for as long as nobody is heard");
        fixture.sees(0b011, 0b111);
        network.advance(100 * SECOND);
        assertTrue(fixture.state.networkLost, "the ports of a switch come back one after the other");
        fixture.sees(0b111, 0b111);
        network.advance(110 * SECOND);
        assertFalse(fixture.state.networkLost);
    }

    @Test
    void shouldEndWhenOneHostStaysUnheardForLongAfterTheOthers() {
        FaultFixture fixture = deaf(3, 0);
        NetworkLoss network = new NetworkLoss(fixture.state);
        fixture.state.networkLost = true;
        fixture.sees(0b011, 0b111);
        network.advance(100 * SECOND);
        network.advance(129 * SECOND);
        assertTrue(fixture.state.networkLost);
        network.advance(130 * SECOND);
        assertFalse(fixture.state.networkLost, "that host is cut off, and a round decides");
    }

    @Test
    void shouldBeCalledToARoundByTheSectionOfAHostThatIsNotHeard() {
        FaultFixture fixture = deaf(3, 0);
        NetworkLoss network = new NetworkLoss(fixture.state);
        fixture.state.seen.readPhase[2] = Phase.FHREADY.ordinal();
        assertFalse(network.isCalled(), "without rule 3 a host notices by itself");
        fixture.state.networkLost = true;
        assertTrue(network.isCalled());
        fixture.state.seen.readPhase[2] = Phase.FH3.ordinal();
        assertFalse(network.isCalled(), "that round has its verdict");
    }
}
