package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A host begins to leave while a VM is migrating to it. */
class LeavingDestinationTest {
    @ParameterizedTest
    @CsvSource({"h1, h2, 5", "h2, h1, 59"})
    void shouldMigrateTheVmBackWithoutABoot(String from, String to, int seconds) {
        try (TestPool pool = TestPool.of(2).migrateLive(Duration.ofMinutes(1))) {
            UUID vm = pool.startVm("web", from);
            pool.startVm("db", to);
            pool.await(pool.member(from)
                    .operations()
                    .migrate(vm, pool.host(to).id())
                    .written());
            pool.run(Duration.ofSeconds(seconds));

            pool.await(pool.member(to).leaveForReboot());

            pool.run(Duration.ofMinutes(1));
            assertEquals(from, pool.hostOf(vm).orElseThrow().name());
            assertEquals(1, pool.bootsOf(vm), () -> String.join("\n", pool.log()));
        }
    }
}
