package dev.liveset.io;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberExitTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepItsVmsRunningUnlessTheMachineStops(boolean machineStops) {
        try (TestPool pool = TestPool.of(2)) {
            UUID vm = pool.startVm("db", "h2");

            MemberExit.end(pool.member("h2"), machineStops);

            pool.run(Duration.ofSeconds(60)).play("expect-died none", "expect-online 10");
            assertEquals(
                    machineStops ? "h1" : "h2", pool.hostOf(vm).orElseThrow().name());
        }
    }
}
