package dev.liveset.recovery.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A large pool that loses a quarter of its hosts at once. Its master plans on another thread. */
class ManyLostHostsTest {
    private static final int HOSTS = 16;
    private static final int VMS = 1000;
    private static final int FIRST_LOST = 12;
    private static final long EPOCH = Permit.epoch(1, 1);

    private final RecoveryFixture fixture = poolAtRest();

    @Test
    void shouldAssignAllLostVmsWithoutOverfillingAHost() {
        lose(FIRST_LOST, HOSTS);
        fixture.pass(5_000);

        assertAllRunOnTheFirst(FIRST_LOST);
    }

    @Test
    void shouldPlanAgainIfAHostIsLostBeforeThePlannerHasAnswered() {
        int written = fixture.tablesWritten;
        fixture.plansHang = true;
        lose(FIRST_LOST, HOSTS);
        fixture.pass(1_000);
        assertEquals(written, fixture.tablesWritten);

        lose(FIRST_LOST - 1, FIRST_LOST);
        fixture.plansHang = false;
        fixture.pass(5_000);

        assertAllRunOnTheFirst(FIRST_LOST - 1);
    }

    @Test
    void shouldRefuseOneVmMoreThanIsSupported() {
        RecoveryFixture full = RecoveryFixture.online(0, 2, 2 * PoolTable.SUPPORTED_VMS, new SearchingPlanner());
        List<VmRecord> vms = IntStream.range(0, PoolTable.SUPPORTED_VMS)
                .mapToObj(i -> VmRecord.agile(new VmId(1, i), "vm" + i, 16, Protection.RESTART))
                .toList();
        full.tables.put(1, Stored.table(EPOCH, 1, true, 0, List.of(), vms));
        full.view.lockHolder = 0;
        full.settle();
        full.promise(1, List.of(), List.of());

        full.command(PoolCommand.add(VmRecord.agile(new VmId(2, 0), "one more", 16, Protection.RESTART)));
        full.pass(1_000);

        assertEquals(
                List.of(
                        CommandResult.refused(
                                "The pool has 10000 VMs, and Liveset supports 10000; remove one, or put this VM into another pool.")),
                List.copyOf(full.answers.values()));
    }

    private void lose(int from, int to) {
        for (int host = from; host < to; host++) {
            fixture.view.liveset &= ~(1L << host);
            fixture.view.silentHosts |= 1L << host;
            fixture.view.leftNanos[host] = fixture.view.nowNanos;
        }
    }

    private void assertAllRunOnTheFirst(int hosts) {
        long[] memoryMib = new long[HOSTS];
        for (VmRecord vm : fixture.ownTable.vms()) {
            memoryMib[vm.assignment().host()] += vm.memoryMib();
        }
        for (int host = 0; host < HOSTS; host++) {
            assertTrue(memoryMib[host] <= (host < hosts ? 4096 : 0), "host " + host);
        }
        assertEquals(VMS, fixture.ownTable.vms().size());
    }

    /** Host 0 has just become master, and all others run VMs. */
    private static RecoveryFixture poolAtRest() {
        RecoveryFixture fixture = RecoveryFixture.online(0, HOSTS, VMS, new SearchingPlanner());
        List<VmRecord> vms = new ArrayList<>();
        List<List<Claim>> claims = new ArrayList<>();
        for (int host = 0; host < HOSTS; host++) {
            claims.add(new ArrayList<>());
        }
        for (int i = 0; i < VMS; i++) {
            int host = 1 + i % (HOSTS - 1);
            Permit permit = new Permit(EPOCH, i + 1, host, 5);
            VmRecord vm = VmRecord.agile(new VmId(1, i), "vm" + i, 16 + i % 32, Protection.RESTART);
            vms.add(vm.withDesired(true).withAssignment(permit));
            claims.get(host).add(new Claim(vm.vm(), permit, ClaimState.RUNNING));
        }
        for (int host = 1; host < HOSTS; host++) {
            fixture.tables.put(host, PoolTable.EMPTY);
            fixture.peer(host, 5, 2, true, EPOCH, claims.get(host), List.of());
        }
        fixture.tables.put(1, Stored.table(EPOCH, VMS + 1, true, 4, List.of(), vms));
        fixture.view.lockHolder = 0;
        fixture.settle();
        for (int host = 1; host < HOSTS; host++) {
            fixture.promise(host, claims.get(host), List.of());
        }
        fixture.pass(1_000);
        assertEquals(VMS, fixture.ownTable.vms().size());
        return fixture;
    }
}
