package dev.liveset.member.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import dev.liveset.member.Problem;
import dev.liveset.recovery.table.PoolNews;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.sim.SimPools;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LocalProblemsTest {
    private static final int SELF = 1;

    private final AtomicLong clock = new AtomicLong(1_000);
    private final LocalProblems problems = new LocalProblems(clock::get);

    private void take(PoolNews news) {
        problems.take(news, SimPools.fast(3), SELF, PoolTable.EMPTY);
    }

    private List<String> codes() {
        return problems.now().stream().map(Problem::alertName).toList();
    }

    @Test
    void shouldKeepAProblemUntilTheAgentSaysThatItIsOver() {
        take(new PoolNews.HypervisorSilent(SELF, true, "It does not answer. Check it."));
        clock.addAndGet(TimeUnit.DAYS.toMillis(1));
        take(new PoolNews.HypervisorSilent(SELF, true, "It does not answer. Check it."));
        assertEquals(
                "[OWN_HYPERVISOR_SILENT: It does not answer. Check it.]",
                problems.now().toString());
        assertEquals(
                Optional.of(Instant.ofEpochMilli(1_000)), problems.now().get(0).since());
        take(new PoolNews.HypervisorSilent(SELF, false, "It answers."));
        assertEquals(List.of(), problems.now());
    }

    @Test
    void shouldEndANearTimeoutThatIsNotReportedAgain() {
        PoolNews disk = new PoolNews.LimitNear(SELF, true, "The heartbeat disk did not answer. Check the storage.");
        take(disk);
        clock.addAndGet(25_000);
        take(disk);
        clock.addAndGet(25_000);
        assertEquals(List.of("HA_STATEFILE_APPROACHING_TIMEOUT"), codes());
        clock.addAndGet(6_000);
        assertEquals(List.of(), codes());
    }

    @Test
    void shouldLeaveItToTheOtherHostToTellOfTheNetworkBetweenTheTwo() {
        take(new PoolNews.LimitNear(0, false, "Packets of host h1 were missing."));
        assertEquals(List.of(), codes());
        take(new PoolNews.LimitNear(2, false, "Packets of host h3 were missing."));
        take(new PoolNews.KeepsEnding(new VmId(0, 1), SELF, 3, "VM web has ended 3 times."));
        assertEquals(List.of("HA_HEARTBEAT_APPROACHING_TIMEOUT", "HA_PROTECTED_VM_RESTART_FAILED"), codes());
    }
}
