package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The quarantine of hosts that keep resetting themselves. */
class RepeatedResetsTest {
    private static UUID resetFiveTimes(TestPool pool, String... fault) {
        pool.allowExtraResets();
        UUID vm = pool.startVm("db1", "h2");
        TestHost host = pool.host("h2");
        for (int reset = 0; reset < 5; reset++) {
            pool.runUntil(() -> host.isRunning() && host.member().live().size() == 2)
                    .run(Duration.ofSeconds(4));
            pool.play(fault).runUntil(() -> !host.isRunning());
        }
        pool.runUntil(
                () -> host.isRunning() && host.member().problem().orElse("").contains("5 times"));
        return vm;
    }

    @Test
    @Tag("slow")
    void aHostStaysOutOnlyWhileThePoolRunsWithoutIt() {
        try (TestPool pool = TestPool.of(2)) {
            resetFiveTimes(pool, "fail-storage h2 for 4");

            pool.play("40 expect-online 10", "40 expect-vm 1 h1");
            pool.play("power-off h1", "40 expect-online 01", "40 expect-vm 1 h2");
        }
    }

    @Test
    @Tag("slow")
    void aPoolThatWasResetAsAWholeFormsAgain() {
        try (TestPool pool = TestPool.of(2)) {
            UUID vm = resetFiveTimes(pool, "fail-all-storage for 4", "cut-all-links for 4");

            pool.play("20 expect-online all");
            assertTrue(pool.hostOf(vm).isPresent());
        }
    }
}
