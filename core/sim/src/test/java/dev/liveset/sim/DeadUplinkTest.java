package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.MaintenancePlan;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host loses the uplink of a guest network. A VM is on the network that its name begins with. */
@Tag("slow")
class DeadUplinkTest {
    /** Entries such as {@code h2 red}. */
    private final Set<String> unplugged = new HashSet<>();

    /** The hosts that say nothing about uplinks, as those of an earlier release do. */
    private final Set<String> silent = new HashSet<>();

    /** The hosts whose hypervisor fails every inspection. */
    private final Set<String> failing = new HashSet<>();

    private final Set<String> refusingArrivals = new HashSet<>();
    private final Map<String, VmMobility> mobility = new HashMap<>();
    private final List<String> migrations = new ArrayList<>();
    private TestPool pool;

    private final class Cabled extends ForwardingHypervisor {
        private final TestHost host;

        Cabled(TestHost host) {
            super(host.hypervisor());
            this.host = host;
        }

        @Override
        public Optional<VmDefinition> inspect(VmRecord vm) throws IOException {
            if (failing.contains(host.name())) {
                throw new IOException("the hypervisor does not answer");
            }
            Map<String, Boolean> uplinks = new HashMap<>();
            for (String network : List.of("red", "blue")) {
                if (vm.name().contains(network) && !silent.contains(host.name())) {
                    uplinks.put(network, !unplugged.contains(host.name() + " " + network));
                }
            }
            return Optional.of(new VmDefinition("", 0, "", uplinks));
        }

        @Override
        public Optional<VmMobility> inspectMove(VmRecord vm) {
            return Optional.of(mobility.getOrDefault(vm.name(), VmMobility.FREE));
        }

        @Override
        public void move(VmMove order) throws Exception {
            String to = "h" + (order.vm().move().host() + 1);
            migrations.add(order.vm().name() + " " + to);
            if (refusingArrivals.contains(to)) {
                throw new IOException("its CPU differs");
            }
            super.move(order);
        }
    }

    private void start(int hosts) {
        start(TestPool.of(hosts).migrateLive(Duration.ofSeconds(2)));
    }

    private void start(TestPool unstarted) {
        pool = unstarted
                .eachHost((host, member) -> member.vms(new Cabled(host), 4096))
                .start();
    }

    @AfterEach
    void end() {
        pool.close();
    }

    private void run(int seconds) {
        pool.run(Duration.ofSeconds(seconds));
    }

    private void unplug(String... cables) {
        run(2);
        unplugged.addAll(List.of(cables));
        run(12);
    }

    private PoolOperations operations() {
        return pool.client().operations();
    }

    private PoolView view() {
        return pool.await(pool.client().view());
    }

    private List<String> alerts() {
        return view().problems().stream()
                .filter(problem -> problem.code() == Problem.Code.HOST_UPLINK_DOWN)
                .map(Problem::message)
                .toList();
    }

    private String hostOf(UUID vm) {
        return pool.hostOf(vm).map(TestHost::name).orElse("");
    }

    private UUID id(String host) {
        return pool.host(host).id();
    }

    private void flap(String cable, int downSeconds, int upSeconds, int times) {
        for (int i = 0; i < times; i++) {
            unplugged.add(cable);
            run(downSeconds);
            unplugged.remove(cable);
            run(upSeconds);
        }
    }

    @Test
    void shouldAlertAndMigrateOnlyTheAffectedVmsAfterAMinute() {
        start(3);
        UUID red = pool.startVm("red", "h2");
        UUID blue = pool.startVm("blue", "h2");
        unplug("h2 red");
        assertEquals(List.of("The uplink of red on h2 is down. These VMs are cut off: red."), alerts());

        run(45);
        assertEquals(List.of(), migrations);
        run(25);

        assertNotEquals("h2", hostOf(red));
        assertEquals(1, pool.bootsOf(red));
        assertEquals("h2", hostOf(blue));
        assertEquals(List.of("The uplink of red on h2 is down."), alerts());

        unplugged.clear();
        run(20);
        assertEquals(List.of("The uplink of red on h2 has been down within the last minute."), alerts());
        run(50);
        assertEquals(List.of(), alerts());
        assertEquals(1, migrations.size());
    }

    @Test
    void shouldIgnoreABlipAndMoveNothingForAShortOutage() {
        start(2);
        pool.startVm("red", "h2");
        run(70);
        flap("h2 red", 3, 5, 1);
        assertEquals(List.of(), alerts());
        run(70);

        flap("h2 red", 45, 120, 1);

        assertEquals(List.of(), migrations);
    }

    @Test
    void aFlappingLinkMovesAVmOnceDespiteItsFailback() {
        start(3);
        UUID red = pool.startVm("red", "h2");
        set(red, Attribute.PREFER, "h2");
        set(red, Attribute.FAILBACK, "yes");

        flap("h2 red", 10, 40, 6);
        flap("h2 red", 70, 300, 3);

        assertEquals(1, migrations.size(), migrations::toString);
        pool.runUntil(() -> hostOf(red).equals("h2"), Duration.ofMinutes(8));
    }

    private void set(UUID vm, Attribute attribute, String value) {
        pool.await(operations().setVm(vm, Map.of(attribute.key(), value))).orThrow();
    }

    @Test
    void aSwitchThatIsDownForAllHostsMovesNothingAndRefusesNothing() {
        start(3);
        UUID red = pool.startVm("red", "h2");
        run(70);
        unplug("h2 red");
        unplug("h1 red", "h3 red");
        run(120);
        assertEquals(3, alerts().size());
        assertEquals(List.of(), migrations);
        assertEquals(2, view().failuresTolerated().orElseThrow());

        pool.await(operations().migrate(red, id("h3")).done()).orThrow();
        pool.runUntil(() -> hostOf(red).equals("h3"));
        pool.play("power-off h3").runUntil(() -> pool.bootsOf(red) == 2);

        // The host of the VM gets its link back last.
        unplugged.removeIf(cable -> !cable.startsWith(hostOf(red)));
        run(45);
        unplugged.clear();
        run(120);
        assertEquals(List.of("red h3"), migrations);
    }

    @Test
    void aFailoverUsesTheCutOffHostOnlyForWhatFitsNowhereElse() {
        start(3);
        List<UUID> reds = List.of(pool.startVm("red1", "h3"), pool.startVm("red2", "h3"), pool.startVm("red3", "h3"));
        pool.startVm("blue1", "h1");
        pool.startVm("blue2", "h1");
        unplug("h2 red");

        pool.play("power-off h3").runUntil(() -> reds.stream().allMatch(vm -> pool.bootsOf(vm) == 2));

        assertEquals(
                List.of("h1", "h1", "h2"),
                reds.stream().map(this::hostOf).sorted().toList());
    }

    @Test
    void startsAndMigrationsAvoidTheHost() {
        start(2);
        UUID red = pool.startVm("red", "h1");
        UUID blue = pool.startVm("blue", "h1");
        unplug("h2 red");

        CommandResult refusal = pool.await(operations().migrate(red, id("h2")).done());
        assertEquals(CommandResult.Status.REFUSED, refusal.status());
        assertTrue(refusal.sentence().contains("the uplink of red on h2 is down"), refusal::sentence);
        pool.await(operations().migrate(blue, id("h2")).done()).orThrow();

        pool.await(operations().stop(red).done()).orThrow();
        pool.await(operations().start(red, id("h2")).done());
        pool.runUntil(() -> pool.bootsOf(red) == 2);
        assertEquals("h1", hostOf(red));
    }

    @Test
    void aMaintenanceWaitsForTheRepair() {
        start(2);
        UUID red = pool.startVm("red", "h1");
        unplug("h2 red");

        MaintenancePlan plan = pool.await(operations().planMaintenance(id("h1")));
        assertTrue(plan.verdict().sentence().contains("the uplink of red on h2 is down"), plan.verdict()::sentence);
        assertEquals(
                CommandResult.Status.REFUSED,
                pool.await(operations().beginMaintenance(id("h1"))).status());

        unplugged.clear();
        run(70);
        pool.await(operations().beginMaintenance(id("h1"))).orThrow();
        pool.runUntil(() -> hostOf(red).equals("h2"));
    }

    @Test
    void aHostThatShutsDownMigratesItsVmRatherThanStopIt() {
        start(2);
        UUID red = pool.startVm("red", "h1");
        unplug("h2 red");

        pool.play("switch-off h1").runUntil(() -> hostOf(red).equals("h2"));

        assertEquals(1, pool.bootsOf(red));
    }

    @Test
    void rebalancingLeavesTheEmptyHostAlone() {
        start(2);
        for (int i = 0; i < 4; i++) {
            pool.startVm("red" + i, "h1");
        }
        unplug("h2 red");
        assertEquals(List.of(), pool.await(operations().planRebalance()).moves());
        pool.await(operations().autoRebalance(true)).orThrow();
        run(420);
        assertEquals(List.of(), migrations);

        unplugged.clear();
        pool.runUntil(() -> !migrations.isEmpty(), Duration.ofMinutes(10));
    }

    @Test
    void aVmThatCannotMigrateIsNotRebootedAndABusyOneWaits() {
        start(2);
        UUID tied = pool.startVm("red-tied", "h2");
        UUID busy = pool.startVm("red-busy", "h2");
        set(tied, Attribute.MAINTENANCE, "restart");
        mobility.put("red-tied", new VmMobility("", "it has a host device"));
        mobility.put("red-busy", new VmMobility("a backup is running", ""));
        unplug("h2 red");
        run(120);
        assertEquals(List.of(), migrations);
        assertTrue(alerts().get(0).endsWith("These cannot migrate, and are not restarted: red-tied."));

        mobility.remove("red-busy");
        run(20);

        assertEquals(List.of("h2", "h1"), List.of(hostOf(tied), hostOf(busy)));
        assertEquals(1, pool.bootsOf(tied));
    }

    @Test
    void aPoolWithoutLiveMigrationRebootsNothing() {
        start(TestPool.of(2));
        UUID red = pool.startVm("red", "h2");
        unplug("h2 red");
        run(120);
        assertEquals("h2", hostOf(red));
        assertEquals(1, pool.bootsOf(red));
    }

    @Test
    void failedMigrationsTryEachHostAndThenBecomeRare() {
        start(3);
        UUID red = pool.startVm("red", "h2");
        refusingArrivals.addAll(List.of("h1", "h3"));
        unplug("h2 red");
        run(100);
        assertEquals(Set.of("red h1", "red h3"), Set.copyOf(migrations));
        run(900);
        assertTrue(migrations.size() <= 9, migrations::toString);

        refusingArrivals.clear();
        pool.runUntil(() -> !hostOf(red).equals("h2"), Duration.ofMinutes(20));
        assertEquals(1, pool.bootsOf(red));
    }

    @Test
    void aVmMovesOnlyToAHostThatVouchesForItsUplinkAndHasItsOtherNetwork() {
        start(4);
        silent.add("h1");
        UUID both = pool.startVm("red-blue", "h2");
        unplug("h2 red", "h3 blue", "h4 red");
        run(120);
        assertEquals(List.of(), migrations);

        unplugged.remove("h4 red");
        run(55);
        assertEquals(List.of(), migrations);
        run(25);
        assertEquals("h4", hostOf(both));
    }

    @Test
    void aVmWaitsForRoomOnTheOtherHost() {
        start(2);
        UUID red = pool.startVm("red", "h2");
        pool.await(operations().admissionControl(false)).orThrow();
        UUID last = null;
        for (int i = 0; i < 4; i++) {
            last = pool.startVm("blue" + i, "h1");
        }
        unplug("h2 red");
        run(90);
        assertEquals(List.of(), migrations);

        pool.await(operations().stop(last).done()).orThrow();
        run(25);

        assertEquals("h1", hostOf(red));
    }

    @Test
    void aVmReturnsAfterAMaintenanceOnlyOnceItsHomeHasItsUplink() {
        start(2);
        UUID red = pool.startVm("red", "h2");
        pool.await(operations().returnVms(true)).orThrow();
        pool.await(operations().beginMaintenance(id("h2"))).orThrow();
        pool.await(operations().awaitMaintenance(id("h2"))).orThrow();
        unplugged.add("h2 red");
        pool.await(operations().endMaintenance(id("h2"))).orThrow();
        run(50);
        assertEquals(List.of("red h1"), migrations);

        unplugged.clear();

        pool.runUntil(() -> hostOf(red).equals("h2"), Duration.ofMinutes(2));
    }

    @Test
    void anAlertOutlastsARestartOfTheAgentWhileTheHypervisorIsDown() {
        start(2);
        pool.startVm("red", "h1");
        unplug("h2 red");
        List<String> raised = alerts();
        assertEquals(1, raised.size());

        failing.add("h2");
        pool.play("restart-agent h2 for 0.8");
        run(180);
        assertEquals(raised, alerts());

        failing.clear();
        unplugged.clear();
        run(70);
        assertEquals(List.of(), alerts());
    }

    @Test
    void theNextMasterGoesOn() {
        start(3);
        String master = view().master().orElseThrow().name();
        String host = master.equals("h2") ? "h3" : "h2";
        UUID red = pool.startVm("red", host);
        unplug(host + " red");

        pool.play("power-off " + master).runUntil(() -> !hostOf(red).equals(host), Duration.ofMinutes(4));

        assertEquals(1, pool.bootsOf(red));
    }

    @Test
    void nothingMovesWhileHaIsOff() {
        start(2);
        UUID red = pool.startVm("red", "h2");
        pool.await(operations().enableHa(false)).orThrow();
        unplug("h2 red");
        run(120);
        assertFalse(alerts().isEmpty());
        assertEquals("h2", hostOf(red));
    }
}
