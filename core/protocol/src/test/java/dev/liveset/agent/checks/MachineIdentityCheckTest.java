package dev.liveset.agent.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.agent.step.AgentComponents;
import dev.liveset.agent.step.Effect;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MachineIdentityCheckTest {
    private static final PoolConfig POOL = AgentComponents.pool(3, PoolConfig.Mode.STRICT);
    private static final long LONG = 10 * POOL.timings().watchdogTimeoutNanos();

    private final MachineIdentityCheck machines = new MachineIdentityCheck(POOL);

    @Test
    void shouldNotBelieveASecondMachineWhileTheFirstMayLive() {
        assertTrue(machines.isFrom(0, 1, 7, 0));
        assertFalse(machines.isFrom(1, 1, 8, 0));
        assertTrue(machines.isFrom(2, 2, 8, 0), "another host");
        assertTrue(machines.isFrom(3, 1, 0, 0), "the first release tells no machine");
        List<Effect> effects = new ArrayList<>();
        machines.tell(effects);
        machines.tell(effects);
        assertEquals(1, effects.size(), effects::toString);
        assertTrue(effects.get(0)
                .toString()
                .contains("Two machines run as host " + POOL.host(1).name()));
    }

    @Test
    void shouldTakeAReplacedMachineOnceTheFormerOneMustBeDead() {
        assertTrue(machines.isFrom(0, 1, 7, 0));
        assertTrue(machines.isFrom(LONG, 1, 8, 0));
        assertFalse(machines.isFrom(LONG + 1, 1, 7, 0));
    }

    @Test
    void shouldBelieveAMachineThatOtherMembersHaveLetIn() {
        assertTrue(machines.isFrom(0, 1, 7, 0));
        assertTrue(machines.isFrom(1, 1, 8, 0b010));
    }
}
