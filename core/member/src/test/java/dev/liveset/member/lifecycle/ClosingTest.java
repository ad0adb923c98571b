package dev.liveset.member.lifecycle;

import static dev.liveset.member.lifecycle.Procedure.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.liveset.answers.Refusal;
import dev.liveset.recovery.CommandResult;
import org.junit.jupiter.api.Test;

/** A member is closed before its agent has written its section. That agent takes two statefile timeouts to end. */
class ClosingTest {
    private final Suspension close = Suspension.unlessEmpty(0);
    private final Step first = close.next(at(0, Situation.Stage.STARTING), Step.Plain.WAIT, CommandResult.OK);

    private static Situation at(int seconds, Situation.Stage stage) {
        return new Situation(seconds * SECOND, stage, DrainTest.POOL, 0, null, true, false, null, null);
    }

    private Step whileBusy(int seconds, Situation.Stage stage) {
        return close.next(at(seconds, stage), first, CommandResult.refused(Refusal.POOL_BUSY.of()));
    }

    private void missTheAnswer() {
        close.next(at(14, Situation.Stage.STARTING), first, new CommandResult(CommandResult.Status.UNKNOWN, "Late."));
    }

    @Test
    void shouldWaitUntilTheAgentHasEnded() {
        missTheAnswer();

        assertInstanceOf(Step.Suspend.class, whileBusy(24, Situation.Stage.STARTING));
        assertEquals(Step.done(), whileBusy(25, Situation.Stage.ENDED));
    }

    @Test
    void shouldGiveUpIfItNeverEnds() {
        missTheAnswer();

        Step.Finish finish = assertInstanceOf(Step.Finish.class, whileBusy(60, Situation.Stage.STARTING));
        assertEquals(CommandResult.Status.UNKNOWN, finish.result().status());
    }
}
