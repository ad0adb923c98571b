package dev.liveset.recovery.moves;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolIntent;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A guest loses its unwritten data in a power cut, so an operator's consent holds for one run only. */
class PowerCutTest {
    private static final Permit RUN = new Permit(64, 5, 1, 3);
    private static final VmRecord RUNNING = VmRecord.agile(new VmId(0, 1), "db", 64, VmRecord.Protection.RESTART)
            .withDesired(true)
            .withAssignment(RUN);
    private static final VmRecord STOPPING = RUNNING.withDesired(false);

    private static PowerCut of(VmRecord vm, String note) {
        return PowerCut.of(vm, RUN, note, PoolIntent.NONE, Attributes.NONE);
    }

    @Test
    void shouldCutThePowerOfTheRunWhoseStopOrMoveIsForced() {
        assertEquals(PowerCut.AT_ONCE, of(STOPPING, PowerCut.note(RUN)));
        assertEquals(PowerCut.AT_ONCE, of(STOPPING.withAssignment(null), PowerCut.note(RUN)));
        assertEquals(PowerCut.AS_LAST_RESORT, of(RUNNING, PowerCut.note(RUN)));
    }

    @Test
    void shouldFollowTheNoteOnAPermitThatTheHostHasNotTakenOverYet() {
        Permit next = new Permit(64, 6, 1, 3);

        assertEquals(PowerCut.AT_ONCE, of(STOPPING.withAssignment(next), PowerCut.note(next)));
    }

    @Test
    void shouldNeverCutThePowerForANoteOnAnotherRun() {
        Permit earlier = new Permit(64, 4, 1, 3);
        Permit ofAnotherMaster = new Permit(1, 5, 1, 3);
        Permit onAnotherHost = new Permit(64, 5, 2, 3);
        for (String note :
                List.of("", PowerCut.note(earlier), PowerCut.note(ofAnotherMaster), PowerCut.note(onAnotherHost))) {
            assertEquals(PowerCut.NEVER, of(STOPPING, note), note);
            assertEquals(PowerCut.NEVER, of(STOPPING.withAssignment(null), note), note);
            assertEquals(PowerCut.NEVER, of(RUNNING, note), note);
        }
    }

    @Test
    void shouldCutThePowerForAMaintenanceOnlyIfThatIsForcedAndOfTheVmsHost() {
        Attributes forced = new Attributes(PowerCut.FORCED + "=1");
        PoolIntent ofItsHost = new PoolIntent(0b010, 0, 0, 0, false);
        PoolIntent ofAnotherHost = new PoolIntent(0b100, 0, 0, 0, false);

        assertEquals(PowerCut.AS_LAST_RESORT, PowerCut.of(RUNNING, RUN, "", ofItsHost, forced));
        assertEquals(PowerCut.NEVER, PowerCut.of(RUNNING, RUN, "", ofItsHost, Attributes.NONE));
        assertEquals(PowerCut.NEVER, PowerCut.of(RUNNING, RUN, "", ofAnotherHost, forced));
    }
}
