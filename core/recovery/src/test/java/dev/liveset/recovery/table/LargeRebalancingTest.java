package dev.liveset.recovery.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The largest pool with {@code rebalance=auto}. Its master, host 0, is empty. */
@Tag("slow")
class LargeRebalancingTest {
    private static final int HOSTS = HostSet.MAX_HOSTS;
    private static final int VMS = PoolTable.SUPPORTED_VMS;
    private static final long EPOCH = Permit.epoch(1, 1);

    private final RecoveryFixture fixture = poolAtRest();

    @Test
    void shouldMigrateOnlyWhatTheOtherThreadHasFound() {
        answerSearch();
        passMinutes(6);
        assertEquals(List.of(), destinations());

        answerSearch();

        assertEquals(List.of(0), destinations());
    }

    @Test
    void shouldRestartLostVmsWhileTheSearchIsStillRunning() {
        answerSearch();
        passMinutes(6);
        assertEquals(1, fixture.searches.size());

        fixture.leave(HOSTS - 1);
        fixture.pass(1_000);
        assertTrue(fixture.ownTable.vms().stream().noneMatch(vm -> vm.isAssignedTo(HOSTS - 1)));

        answerSearch();
        assertEquals(List.of(), destinations(), "that answer is outdated");
    }

    private void answerSearch() {
        fixture.searches.remove(0).run();
        fixture.pass(500);
    }

    private void passMinutes(int minutes) {
        fixture.leap(TimeUnit.MINUTES.toMillis(minutes));
        fixture.pass(2_500); // A leap has no heartbeats, so the master waits for the next ones.
    }

    private List<Integer> destinations() {
        return fixture.ownTable.vms().stream()
                .map(VmRecord::move)
                .filter(Objects::nonNull)
                .map(Permit::host)
                .toList();
    }

    private static RecoveryFixture poolAtRest() {
        RecoveryFixture fixture = RecoveryFixture.movingLive(0, HOSTS, 2 * VMS, new SearchingPlanner());
        List<VmRecord> vms = new ArrayList<>();
        List<List<Claim>> claims = IntStream.range(0, HOSTS)
                .<List<Claim>>mapToObj(host -> new ArrayList<>())
                .toList();
        for (int i = 0; i < VMS; i++) {
            Permit permit = new Permit(EPOCH, i + 1, 1 + i % (HOSTS - 1), 5);
            VmRecord vm = VmRecord.agile(new VmId(1, i), "vm" + i, 8 + i % 16, Protection.RESTART);
            vms.add(vm.withDesired(true).withAssignment(permit));
            claims.get(permit.host()).add(new Claim(vm.vm(), permit, ClaimState.RUNNING));
        }
        for (int host = 1; host < HOSTS; host++) {
            fixture.tables.put(host, PoolTable.EMPTY);
            fixture.peer(host, 5, 2, true, EPOCH, claims.get(host), List.of());
        }
        fixture.tables.put(1, Stored.table(EPOCH, VMS + 1, true, 1, List.of(), vms));
        fixture.view.lockHolder = 0;
        fixture.settle();
        for (int host = 1; host < HOSTS; host++) {
            fixture.promise(host, claims.get(host), List.of());
        }
        fixture.command(PoolCommand.editPool(new Attributes("rebalance=auto")));
        fixture.pass(1_000);
        return fixture;
    }
}
