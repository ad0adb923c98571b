package dev.liveset.recovery.moves;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MovesTest {
    private static final Permit SOURCE = new Permit(3, 1, 0, 1);
    private static final Permit MOVE = new Permit(3, 2, 1, 1);
    private static final VmRecord VM = VmRecord.agile(VmId.of(new UUID(1, 1)), "db", 1024, VmRecord.Protection.RESTART)
            .withDesired(true)
            .withAssignment(SOURCE);

    @Test
    void shouldNameEachStageOfAMoveWithARestart() {
        VmRecord ordered = VM.withMove(MOVE).withHold(VmRecord.Hold.COLD_MOVE);
        VmRecord turned = ordered.withAssignment(MOVE);
        VmRecord starting = turned.withAssignment(new Permit(3, 3, 1, 1)).withMove(null);
        assertEquals(
                List.of(MoveStage.values()),
                List.of(VM, ordered, turned, starting).stream()
                        .map(MoveStage::of)
                        .toList());
    }

    @Test
    void shouldReadANoteOnlyForItsOwnPermit() {
        VmRecord queued = VM.withAttributes(new Attributes("to=" + Moves.note(12, SOURCE)));
        assertEquals(12, Moves.queuedDestination(queued));
        assertEquals(-1, Moves.queuedDestination(queued.withAssignment(MOVE)));

        VmRecord turned = VM.withAssignment(MOVE).withMove(MOVE);
        assertEquals(0, Moves.source(turned, Moves.note(0, MOVE)));
        assertEquals(0, Moves.source(turned.withMove(null), Moves.note(0, MOVE)));
        assertEquals(-1, Moves.source(turned, Moves.note(0, SOURCE)));
    }

    @Test
    void shouldFindNoHostInADamagedNote() {
        for (String note : List.of("", ":", "x:3:1", "64:3:1", "-1:3:1", ":3:1")) {
            assertEquals(-1, Moves.queuedDestination(VM, note), note);
            assertEquals(-1, Moves.source(VM, note), note);
            assertEquals(-1, Moves.home(note), note);
        }
    }

    @Test
    void shouldTakeANewPermitForTheSourceAsAMoveThatWasCalledOff() {
        Claim claim = new Claim(VM.vm(), SOURCE, ClaimState.RUNNING);
        assertTrue(Moves.isCalledOff(VM.withAssignment(new Permit(3, 3, 0, 1)), claim));
        assertFalse(Moves.isCalledOff(VM, claim));
        assertFalse(Moves.isCalledOff(VM.withAssignment(MOVE), claim));
        assertFalse(Moves.isCalledOff(VM, new Claim(VM.vm(), new Permit(0, 0, 0, 1), ClaimState.RUNNING)));
    }
}
