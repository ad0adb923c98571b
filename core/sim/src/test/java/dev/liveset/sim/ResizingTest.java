package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostId;
import dev.liveset.Reason;
import dev.liveset.VmId;
import dev.liveset.member.VmView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmSpec;
import dev.liveset.recovery.VmState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three hosts have 16 GiB each, and "big" runs on h1 with 12. */
class ResizingTest extends PoolFixture {

    /** How the hypervisor tells the size of a running VM. */
    enum Report {
        NEVER,
        LISTING,
        INSPECTION
    }

    /** What each guest really has. */
    private final Map<UUID, Long> sizes = new HashMap<>();

    private final class Sizing implements Hypervisor {
        private final TestHost host;
        private final Report report;

        Sizing(TestHost host, Report report) {
            this.host = host;
            this.report = report;
        }

        @Override
        public Set<VmId> running() throws Exception {
            return host.hypervisor().running();
        }

        @Override
        public List<VmSight> look() throws Exception {
            return running().stream()
                    .map(vm -> new VmSight(vm, VmState.RUNNING, "", size(vm, Report.LISTING), VmSight.DiskError.NONE))
                    .toList();
        }

        private long size(VmId vm, Report how) {
            return report == how && pool.hostOf(vm.uuid()).isPresent() ? sizes.get(vm.uuid()) : 0;
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws Exception {
            if (!host.runningVms().contains(vm.vm().uuid())) {
                sizes.put(vm.vm().uuid(), vm.memoryMib());
            }
            host.startVm(vm.vm().uuid());
        }

        @Override
        public void stop(VmId vm, Permit permit) throws Exception {
            host.stopVm(vm.uuid());
        }

        @Override
        public Optional<VmDefinition> inspect(VmRecord vm) {
            return Optional.of(new VmDefinition("", size(vm.vm(), Report.INSPECTION), ""));
        }
    }

    private void begin(Report report) {
        pool = TestPool.of(3).asShipped().eachHost((host, member) -> member.vms(new Sizing(host, report), 16_384));
        done(operations().tolerate(0));
        start("big", 12, "h1");
        pass(2);
    }

    private CommandResult resize(int gib) {
        CommandResult result = pool.await(operations().update(vms.get("big"), vm -> vm.memoryMib(gib * 1024L)));
        pass(4);
        return result;
    }

    private void assertSizes(int presentGib, int nextGib) {
        for (VmView vm : List.of(
                pool.await(pool.member("h2").view()).vm("big").orElseThrow(),
                pool.await(pool.client().view()).vm("big").orElseThrow())) {
            assertEquals(presentGib + " " + nextGib, vm.presentMemoryMib() / 1024 + " " + vm.memoryMib() / 1024);
            assertEquals(nextGib * 1024L, vm.spec().memoryMib());
            assertEquals(
                    Math.max(presentGib, nextGib) * 1024L,
                    vm.host().orElseThrow().usedMemoryMib());
        }
    }

    private Reason protectOnH1(int gib) {
        VmSpec vm = VmSpec.builder(new UUID(9, 9), "new")
                .memoryMib(gib * 1024L)
                .allowedHosts(Set.of(HostId.of(host("h1"))))
                .build();
        return pool.await(operations().protect(vm)).reason();
    }

    @ParameterizedTest
    @EnumSource(Report.class)
    void shouldReserveTheOldSizeUntilTheVmIsRestarted(Report report) {
        begin(report);
        resize(2).orThrow();
        assertSizes(12, 2);
        assertEquals(Reason.NO_ROOM, protectOnH1(8));
        assertTrue(pool.await(operations().export()).contains("2048"));

        done(operations().restart(vms.get("big")).done());
        pass(4);
        assertEquals(2048, sizes.get(vms.get("big")));
        assertSizes(2, 2);
        assertEquals(Reason.NONE, protectOnH1(8));
    }

    @ParameterizedTest
    @EnumSource(names = {"LISTING", "INSPECTION"})
    void shouldFollowAGuestThatShrinksAndGrowsWhileItRuns(Report report) {
        begin(report);
        resize(2).orThrow();
        sizes.put(vms.get("big"), 2048L);
        pass(4);
        assertSizes(2, 2);

        resize(6).orThrow();
        assertSizes(2, 6);
        sizes.put(vms.get("big"), 6144L);
        pass(4);
        assertSizes(6, 6);
        assertEquals(1, pool.bootsOf(vms.get("big")));
    }

    @Test
    void shouldReserveTheNewSizeAtOnceAndRefuseOneThatTheHostCannotHold() {
        begin(Report.NEVER);
        resize(14).orThrow();
        assertSizes(12, 14);
        assertEquals(Reason.NO_ROOM, protectOnH1(3));

        assertTrue(resize(17).sentence().contains("its host h1 lacks 1024 MiB"));
        assertSizes(12, 14);
    }

    @Test
    void shouldNotAssumeThatAGrowthWhichIsTakenBackHasNeverHappened() {
        begin(Report.NEVER);
        resize(14).orThrow();
        resize(12).orThrow();
        assertSizes(14, 12);
    }

    @ParameterizedTest
    @ValueSource(strings = {"h1", "h3"})
    void shouldKeepBothSizesThroughAFailureAndStartWithTheNext(String failing) {
        begin(Report.NEVER);
        resize(2).orThrow();
        done(operations().setVm(vms.get("big"), Map.of("order", "3")));
        pool.play("power-off " + failing);
        pass(120);
        VmView vm = pool.await(pool.member("h2").view()).vm("big").orElseThrow();
        assertEquals(2048, vm.memoryMib());
        assertEquals(failing.equals("h1") ? 2048 : 12_288, vm.presentMemoryMib());
        assertEquals(vm.presentMemoryMib(), sizes.get(vms.get("big")));
    }

    @Test
    void shouldKeepCountingResourcesUntilTheVmStops() {
        begin(Report.NEVER);
        done(operations().setHostResource(host("h1"), "cpus", 8));
        done(operations().update(vms.get("big"), vm -> vm.resource("cpus", 6)));
        done(operations().update(vms.get("big"), vm -> vm.resource("cpus", 2)));
        VmSpec other = VmSpec.builder(new UUID(9, 9), "new")
                .memoryMib(1024)
                .resource("cpus", 4)
                .build();
        assertEquals(Map.of("cpus", 2L), view().vm("big").orElseThrow().spec().resources());
        assertEquals(Reason.NO_ROOM, pool.await(operations().protect(other)).reason());

        done(operations().restart(vms.get("big")).done());
        done(operations().protect(other));
    }
}
