package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.recovery.CommandResult;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each of two hosts has room for all protected VMs, and for 2 GiB more. */
class UnprotectedStartTest extends ShippedPool {
    @ParameterizedTest
    @CsvSource({"h1, h2, none", "h2, h1, none", "h1, h2, best-effort"})
    void shouldStartOnTheHostThatKeepsTheTarget(String last, String other, String protection) {
        begin(2);
        start("a", 31, "h1");
        start("b", 31, "h2");
        start("test", 2, last, "protection=" + protection);
        UUID test = vms.get("test");
        done(operations().stop(test).done());
        start("build", 2, last, "protection=none");

        done(operations().start(test).done());
        pass(5);
        assertEquals(other, pool.hostOf(test).orElseThrow().name());
        assertEquals(OptionalInt.of(1), view().failuresTolerated());

        UUID third = add("third", 2, "protection=none");
        assertEquals(
                CommandResult.Status.REFUSED,
                pool.await(operations().start(third).written()).status());
    }
}
