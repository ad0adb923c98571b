package dev.liveset.agent.step;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class MembershipEvidenceTest {
    private final MembershipEvidence counted = new MembershipEvidence(2);

    @Test
    void shouldNoticeThatAHostWhichCountedThisOneDoesSoNoLonger() {
        assertFalse(counted.hasRemoved(0, 7, 0b111));
        assertTrue(counted.hasRemoved(0, 7, 0b011));
        assertFalse(counted.hasRemoved(0, 7, 0b011), "it is told once");
    }

    @Test
    void shouldProveNothingByAHostThatNeverCountedThisOne() {
        assertFalse(counted.hasRemoved(0, 7, 0b011));
        assertFalse(counted.hasRemoved(1, 7, 0b111));
        assertFalse(counted.hasRemoved(0, 7, 0b011), "another host did");
    }

    @Test
    void shouldProveNothingByANewBootOrByAHostThatIsInNoLivesetItself() {
        assertFalse(counted.hasRemoved(0, 7, 0b111));
        assertFalse(counted.hasRemoved(0, 7, 0b000), "it leaves, or starts");
        assertFalse(counted.hasRemoved(0, 8, 0b011), "this boot has yet to hear of this host");
        assertFalse(counted.hasRemoved(1, 0, 0b111));
        assertFalse(counted.hasRemoved(1, 0, 0b011), "an xhad tells no boot");
    }
}
