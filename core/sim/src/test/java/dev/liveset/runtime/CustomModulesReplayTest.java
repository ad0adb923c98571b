package dev.liveset.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.quorum.QuorumAdvisor;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.runtime.host.HostRuntime;
import dev.liveset.runtime.host.StartResult;
import dev.liveset.runtime.verdicts.VerdictStoreTest;
import dev.liveset.sim.replay.Recording;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CustomModulesReplayTest extends OneRealHost {
    @Test
    @Tag("slow")
    void shouldStartAVmDespiteAHungPlannerAndReplayThatWithTheBuiltInModules() throws Exception {
        Semaphore never = new Semaphore(0);
        List<PoolEvent> events = new CopyOnWriteArrayList<>();
        FailoverPlanner hung = (given, lost) -> {
            never.acquireUninterruptibly();
            return null;
        };
        FencingPolicy policy = facts -> FencingPolicy.Decision.FENCE_SELF;
        HostRuntime host = builder()
                .watchdog(watchdog)
                .planner(hung)
                .fencingPolicy(policy)
                .quorum(new QuorumAdvisor() {
                    @Override
                    public int weight() {
                        return 40;
                    }
                })
                .observer(events::add)
                .build();
        assertInstanceOf(StartResult.Joined.class, get(host.start()));
        done(host, new PoolCommand.EnableHa(true));
        done(host, new PoolCommand.DefineVm(minion()));
        done(host, new PoolCommand.StartVm(MINION, -1));
        assertTrue(eventually(() -> vms.running.contains(MINION)));
        assertTrue(eventually(() -> events.toString().contains("The built-in planner places the VMs instead")));
        get(host.requests().submit(new Command.Leave(false, true)));
        get(host.ended());
        never.release(Integer.MAX_VALUE);
        VerdictStoreTest.release(directory);

        var recording = Recording.read(Recording.ofLastLife(directory).get(0));
        assertEquals(hung.getClass().getName(), recording.foreignPlanner());
        assertEquals(policy.getClass().getName(), recording.foreignPolicy());
        List<Command> commands = new ArrayList<>();
        var outcome = recording.replay((at, event, effects) -> {
            if (event instanceof Event.CommandGiven given) {
                commands.add(given.command());
            }
        });
        assertNull(outcome.differs());
        assertTrue(outcome.steps() > 0 && commands.contains(new Command.SetWeight(40)), commands::toString);
    }
}
