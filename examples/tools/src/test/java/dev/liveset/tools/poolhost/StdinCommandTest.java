package dev.liveset.tools.poolhost;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.agent.step.Command;
import dev.liveset.internal.PoolState;
import org.junit.jupiter.api.Test;

/** Lines on standard input, each as the command that it stands for. */
class StdinCommandTest {
    @Test
    void shouldUnderstandEveryLineThatTheHelpNames() {
        assertEquals(new Command.RequestMaster(true), StdinCommand.parse("propose-master"));
        assertEquals(new Command.RequestMaster(false), StdinCommand.parse("cancel-master"));
        assertEquals(new Command.SetExcluded(true), StdinCommand.parse("set-excluded"));
        assertEquals(new Command.SetExcluded(false), StdinCommand.parse("clear-excluded"));
        assertEquals(new Command.SetPoolState(PoolState.INVALID), StdinCommand.parse("set-pool-state invalid"));
        assertEquals(new Command.SetPoolState(PoolState.ACTIVE), StdinCommand.parse("set-pool-state  ACTIVE "));
        assertEquals(new Command.SetWeight(10_000), StdinCommand.parse("set-weight 10000"));
        assertEquals(new Command.SetWeight(0), StdinCommand.parse("set-weight 0"));
        assertEquals(new Command.Disarm(), StdinCommand.parse("disarm"));
        assertEquals(new Command.Leave(false), StdinCommand.parse("stop"));
    }

    @Test
    void shouldRefuseWhatIsNoOrderInOneSentence() {
        refused("There is no command 'fence'", "fence");
        refused("'set-weight'", "set-weight");
        refused("'stop'", "stop now");
        refused("'10001' is not a weight", "set-weight 10001");
        refused("'-1' is not a weight", "set-weight -1");
        refused("'ON' is not a pool state; give NONE, INIT, ACTIVE or INVALID", "set-pool-state ON");
    }

    private static void refused(String sentence, String line) {
        String told = assertThrows(LivesetException.class, () -> StdinCommand.parse(line))
                .getMessage();
        assertTrue(told.contains(sentence), told);
        assertEquals(1, told.lines().count(), told);
    }
}
