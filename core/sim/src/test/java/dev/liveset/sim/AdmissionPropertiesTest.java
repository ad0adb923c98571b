package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.PoolOperations;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmRecord.Protection;
import dev.liveset.recovery.VmSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** The promises of admission control, in simulated pools. {@code AdmissionRuleTest} tries the rule on many more pools. */
@Tag("slow")
@PropertyDefaults(tries = 8, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
class AdmissionPropertiesTest {

    /** What a VM asks for besides memory and CPUs. */
    enum Wish {
        NONE,
        APART,
        LABEL,
        GPU,
        UNPROTECTED
    }

    record Vm(int gib, int cpus, Wish wish) {}

    /** @param isOverfull whether the VMs were started without admission control */
    record Layout(List<Integer> hostGib, List<Vm> vms, boolean isOverfull) {}

    @Provide
    Arbitrary<Vm> vm() {
        return Combinators.combine(Arbitraries.of(1, 2, 3, 5, 8), Arbitraries.of(0, 1, 4), Arbitraries.of(Wish.class))
                .as(Vm::new);
    }

    @Provide
    Arbitrary<Layout> layout() {
        return Combinators.combine(
                        Arbitraries.of(12, 16, 24).list().ofMinSize(2).ofMaxSize(4),
                        vm().list().ofMinSize(3).ofMaxSize(12),
                        Arbitraries.of(true, false))
                .as(Layout::new);
    }

    /** The last two hosts have a GPU and the label {@code disk=ssd}. */
    private static final class Cloud implements AutoCloseable {
        final GpuHosts gpus = new GpuHosts();
        final TestPool pool;
        final PoolOperations operations;
        final List<UUID> accepted = new ArrayList<>();
        int count;

        Cloud(List<Integer> hostGib) {
            gpus.hosts = Set.of("h" + hostGib.size(), "h" + (hostGib.size() - 1));
            pool = TestPool.of(hostGib.size())
                    .asShipped()
                    .eachHost((host, member) -> member.vms(
                            gpus.on(host),
                            1024L * hostGib.get(Integer.parseInt(host.name().substring(1)) - 1)));
            operations = pool.member("h1").operations();
        }

        static Cloud of(Layout layout) {
            Cloud cloud = new Cloud(layout.hostGib);
            for (TestHost host : cloud.pool.hosts()) {
                String labels = cloud.gpus.hosts.contains(host.name()) ? "disk=ssd" : "none";
                cloud.pool
                        .await(cloud.operations.setHost(host.id(), Map.of("resources", "cpus=12", "labels", labels)))
                        .orThrow();
            }
            cloud.pool.await(cloud.operations.admissionControl(!layout.isOverfull));
            layout.vms.forEach(cloud::protect);
            cloud.pool.await(cloud.operations.admissionControl(true));
            cloud.pool.run(Duration.ofSeconds(3));
            return cloud;
        }

        UUID last() {
            return new UUID(0, count);
        }

        String nextName(Vm vm) {
            return (vm.wish == Wish.GPU ? "gpu" : "vm") + ++count;
        }

        CommandResult protect(Vm vm) {
            String name = nextName(vm);
            VmSpec.Builder spec = VmSpec.builder(last(), name)
                    .memoryMib(vm.gib * 1024L)
                    .resource("cpus", vm.cpus)
                    .apartFrom(vm.wish == Wish.APART ? 1 : 0, vm.wish == Wish.APART)
                    .require("disk", vm.wish == Wish.LABEL ? "ssd" : null)
                    .protection(vm.wish == Wish.UNPROTECTED ? Protection.UNPROTECTED : Protection.RESTART);
            CommandResult result = pool.await(operations.protect(spec.build()));
            if (result.status() == Status.DONE) {
                accepted.add(last());
            }
            return result;
        }

        CommandResult addAndStart(Vm vm) {
            String name = nextName(vm);
            Map<String, String> settings = Map.of(
                    "resources", vm.cpus == 0 ? "none" : "cpus=" + vm.cpus,
                    "group", vm.wish == Wish.APART ? "1" : "0",
                    "apart", vm.wish == Wish.APART ? "always" : "if-possible",
                    "requires", vm.wish == Wish.LABEL ? "disk=ssd" : "none",
                    "protection", vm.wish == Wish.UNPROTECTED ? "none" : "restart");
            pool.await(operations.add(last(), name, vm.gib * 1024L, settings)).orThrow();
            return pool.await(operations.start(last()).written());
        }

        List<UUID> running() {
            return accepted.stream().filter(vm -> pool.hostOf(vm).isPresent()).toList();
        }

        void failLastHost() {
            pool.play("power-off h" + pool.hosts().size()).run(Duration.ofSeconds(90));
        }

        @Override
        public void close() {
            pool.close();
        }
    }

    @Property
    void shouldGiveProtectTheVerdictOfAddAndStart(
            @ForAll("layout") Layout layout, @ForAll("vm") Vm vm, @ForAll boolean hasFailure) {
        List<CommandResult> verdicts = new ArrayList<>();
        for (boolean protects : List.of(true, false)) {
            try (Cloud cloud = Cloud.of(layout)) {
                if (hasFailure) {
                    cloud.failLastHost();
                }
                verdicts.add(protects ? cloud.protect(vm) : cloud.addAndStart(vm));
            }
        }
        assertEquals(verdicts.get(0), verdicts.get(1));
    }

    @Property
    void shouldStartStoppedVmsAgain(@ForAll("layout") Layout layout) {
        try (Cloud cloud = Cloud.of(layout)) {
            List<UUID> running = cloud.running();
            cloud.accepted.stream() // These would take the room.
                    .filter(vm -> !running.contains(vm))
                    .forEach(vm -> cloud.pool.await(cloud.operations.stop(vm).done()));
            for (UUID vm : running) {
                cloud.pool.await(cloud.operations.stop(vm).done()).orThrow();
                cloud.pool.await(cloud.operations.start(vm).done()).orThrow();
            }
            assertEquals(running, cloud.running());
        }
    }

    @Property
    void shouldImportAnExportIntoAnEqualPool(@ForAll("layout") Layout layout) {
        try (Cloud cloud = Cloud.of(layout);
                Cloud equal = new Cloud(layout.hostGib)) {
            List<UUID> running = cloud.running();
            cloud.accepted.stream()
                    .filter(vm -> !running.contains(vm))
                    .forEach(vm -> cloud.pool.await(cloud.operations.stop(vm).done()));
            String export = cloud.pool.await(cloud.operations.export());

            equal.pool.await(equal.operations.restore(export.lines().toList())).orThrow();
            equal.pool.run(Duration.ofSeconds(10));
            assertTrue(running.stream().allMatch(vm -> equal.pool.hostOf(vm).isPresent()));
        }
    }

    /** The hosts are so large that only the other VMs' rules and CPUs can make the pool miss its target. */
    @Property
    void shouldRefuseNothingForTheRulesAndLacksOfOtherVms(@ForAll("layout") Layout layout, @ForAll boolean hasFailure) {
        List<Integer> large = layout.hostGib.stream().map(gib -> 200 + gib).toList();
        try (Cloud cloud = Cloud.of(new Layout(large, layout.vms, true))) {
            if (hasFailure) {
                cloud.failLastHost();
            }
            cloud.protect(new Vm(1, 0, Wish.NONE)).orThrow();
        }
    }

    /** What fits the smallest host together with all other VMs fits the target in any layout. */
    @Property
    void shouldStartWhatFitsWhileAHostIsAwayAndAcceptNothingElse(@ForAll("layout") Layout layout, @ForAll("vm") Vm vm) {
        try (Cloud cloud = Cloud.of(layout)) {
            cloud.failLastHost();
            boolean isAccepted = cloud.protect(vm).status() == Status.DONE;
            cloud.pool.run(Duration.ofSeconds(10));
            assertEquals(isAccepted, cloud.pool.hostOf(cloud.last()).isPresent());
        }
        try (Cloud cloud =
                Cloud.of(new Layout(layout.hostGib.subList(0, 2), List.of(new Vm(2, 1, Wish.NONE)), false))) {
            cloud.failLastHost();
            CommandResult result = cloud.protect(vm).orThrow();
            assertTrue(result.warning().isPresent(), result::toString);
        }
    }

    @Property
    void shouldJudgeANewVmSoonAfterTheHostsHaveInspectedIt(
            @ForAll("layout") Layout layout, @ForAll boolean isOneSilent) {
        try (Cloud cloud = Cloud.of(new Layout(layout.hostGib, layout.vms, false))) {
            if (isOneSilent) {
                cloud.pool.play("power-off h" + layout.hostGib.size());
            }
            Instant asked = cloud.pool.now();
            CommandResult result = cloud.protect(new Vm(5, 0, Wish.GPU));
            assertTrue(Duration.between(asked, cloud.pool.now()).toSeconds() < (isOneSilent ? 10 : 3));
            assertFalse(result.status() == Status.UNKNOWN, result::toString);
            cloud.pool.run(Duration.ofSeconds(2));
            assertEquals(0, cloud.gpus.wrongStarts);
        }
    }
}
