package dev.liveset.recovery.master;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.master.AssignmentRule.Judgement;
import dev.liveset.recovery.table.StopProof;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AssignmentRuleTest {
    @Test
    void shouldFollowTheWordsOfTheRuleForEveryCombinationOfFacts() {
        Set<Judgement> seen = EnumSet.noneOf(Judgement.class);
        for (boolean claims : new boolean[] {false, true}) {
            for (boolean promised : new boolean[] {false, true}) {
                Judgement member = AssignmentRule.ofMember(promised, claims);
                assertEquals(promised && !claims, member.clear);
                seen.add(member);
            }
            for (StopProof proof : StopProof.values()) {
                boolean b = proof == StopProof.CONFIRMED_OFF || proof == StopProof.FENCED;
                boolean isUnarmed =
                        proof == StopProof.LEFT || proof == StopProof.UNARMED || proof == StopProof.WITHOUT_VMS;
                boolean c = isUnarmed && !claims;
                Judgement absent = AssignmentRule.ofAbsentHost(proof, claims);
                assertEquals(b || c, absent.clear, proof + ", " + claims);
                seen.add(absent);
            }
        }
        assertEquals(EnumSet.allOf(Judgement.class), seen);
    }

    @Test
    void shouldNotEndThePermitOfAHostThatMayStillClaimWithoutAWatchdog() {
        assertTrue(AssignmentRule.ended(true, false, AssignmentRule.ofAbsentHost(StopProof.LEFT, false), false));
        assertFalse(AssignmentRule.ended(true, false, AssignmentRule.ofAbsentHost(StopProof.UNARMED, false), false));
        assertFalse(
                AssignmentRule.ended(true, false, AssignmentRule.ofAbsentHost(StopProof.WITHOUT_VMS, false), false));
    }

    @Test
    void shouldEndAPermitOnlyByItsAnswerOrByAHostThatIsOut() {
        for (Judgement host : Judgement.values()) {
            assertTrue(AssignmentRule.ended(false, false, host, true));
            assertTrue(AssignmentRule.ended(true, true, host, true));
            boolean out = host == Judgement.FENCED || host == Judgement.CONFIRMED_OFF;
            assertEquals(out || host == Judgement.LEFT_CLEANLY, AssignmentRule.ended(true, false, host, false));
            assertEquals(out, AssignmentRule.ended(true, false, host, true));
        }
        assertFalse(AssignmentRule.ended(true, false, Judgement.PROMISED_CLEAR, false));
    }
}
