package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.agent.step.Command;
import dev.liveset.member.support.MemberAccess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host dies while the master is being emptied, and the application's scheduler starts VMs only on the master. */
@Tag("slow")
class DrainingMasterTest {
    private final TestPool pool = TestPool.of(5).asShipped();
    private final TestHost master;
    private final List<TestHost> others;

    DrainingMasterTest() {
        new StandardStack(pool, false);
        pool.runUntil(() -> masterSeenBy(pool.host("h1")) >= 0);
        master = pool.hosts().get(masterSeenBy(pool.host("h1")));
        others = pool.hosts().stream().filter(host -> host != master).toList();
    }

    @AfterEach
    void close() {
        pool.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldRestartTheVmAndFinishTheMaintenance(int furtherDrainingHosts) throws IOException {
        drain(master);
        others.subList(0, furtherDrainingHosts).forEach(this::drain);

        UUID vm = loseLastHost();

        pool.runUntil(() -> pool.hostOf(vm).isPresent(), Duration.ofSeconds(45));
        master.stopVm(master.runningVms().iterator().next());
        pool.await(master.member().enterMaintenance());
    }

    /** The draining host may be elected again when its successor dies. */
    @Test
    void shouldRestartTheVmAgainIfTheNextMasterDiesToo() {
        drain(master);
        UUID vm = loseLastHost();
        pool.runUntil(() -> pool.hostOf(vm).isPresent());
        TestHost successor = pool.hostOf(vm).orElseThrow();
        pool.run(Duration.ofSeconds(15));

        pool.play("power-off " + successor.name());

        pool.runUntil(() -> pool.hostOf(vm).isPresent(), Duration.ofSeconds(45));
    }

    @Test
    void shouldKeepTheMasterIfNoOtherHostAcceptsVms() {
        drain(master);
        others.subList(0, 3).forEach(this::drain);

        loseLastHost();

        assertEquals(120, secondsAsMasterOf(120));
    }

    @Test
    void shouldAcceptCommandsIfNoOtherHostStandsForElection() {
        others.forEach(host ->
                pool.await(MemberAccess.of(host.member()).host().requests().submit(new Command.RequestMaster(false))));
        drain(master);

        UUID vm = loseLastHost();

        assertTrue(secondsAsMasterOf(240) > 180);
        pool.await(master.member().operations().endMaintenance(master.id())).orThrow();
        pool.runUntil(() -> master.runningVms().contains(vm));
    }

    private void drain(TestHost host) {
        pool.await(master.member().operations().beginMaintenance(host.id())).orThrow();
    }

    private UUID loseLastHost() {
        TestHost last = others.get(3);
        UUID vm = last.runningVms().iterator().next();
        pool.play("power-off " + last.name());
        return vm;
    }

    private int secondsAsMasterOf(int seconds) {
        int count = 0;
        for (int second = 0; second < seconds; second++) {
            pool.run(Duration.ofSeconds(1));
            count += masterSeenBy(master) == pool.hosts().indexOf(master) ? 1 : 0;
        }
        return count;
    }

    private static int masterSeenBy(TestHost host) {
        return MemberAccess.of(host.member()).status().orElseThrow().master();
    }
}
