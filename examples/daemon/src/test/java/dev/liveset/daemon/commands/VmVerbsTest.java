package dev.liveset.daemon.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.answers.Refusal;
import dev.liveset.answers.Why;
import dev.liveset.member.support.TrackedOrder;
import dev.liveset.recovery.CommandResult;
import dev.liveset.runtime.VmOrder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class VmVerbsTest {
    private static CommandResult.Status waitAfter(Why earlyAnswer) {
        CompletableFuture<CommandResult> done = CompletableFuture.completedFuture(CommandResult.OK);
        CommandResult early =
                new CommandResult(CommandResult.Status.UNKNOWN, earlyAnswer.reason(), earlyAnswer.sentence());
        VmOrder order = new TrackedOrder(
                done, (limit, mayEndEarly) -> mayEndEarly ? CompletableFuture.completedFuture(early) : done);
        return VmVerbs.await(order, Duration.ofMinutes(3)).join().status();
    }

    @Test
    void shouldWaitThroughFailingStartsButNotForAPlace() {
        assertEquals(CommandResult.Status.DONE, waitAfter(Why.other("Its volume is not attached yet.")));
        assertEquals(CommandResult.Status.REFUSED, waitAfter(Refusal.WAITS_FOR_PLACE.of("No room.")));
    }
}
