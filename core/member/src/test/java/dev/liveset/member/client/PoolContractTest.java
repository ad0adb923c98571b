package dev.liveset.member.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.VmId;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.SectionView;
import dev.liveset.codec.StatefileCodec;
import dev.liveset.member.HostView;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.JournalListener;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.MaintenancePlan;
import dev.liveset.member.Member;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.RebalancePlan;
import dev.liveset.member.Setting;
import dev.liveset.member.TestMachine;
import dev.liveset.member.VmView;
import dev.liveset.member.control.Replies;
import dev.liveset.member.support.Tasks;
import dev.liveset.observer.Fate;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmSpec;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.statefile.SectionStatus;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What every {@link Pool} promises: a member, a client on its socket, and a client behind a relay. */
@Tag("slow")
@Timeout(90)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PoolContractTest {
    enum Kind {
        MEMBER,
        SOCKET,
        RELAY
    }

    private Path statefile;
    private TestMachine first;
    private TestMachine second;
    private Member member;
    private Member other;
    private PoolClient client;
    private PoolClient relayed;

    @BeforeAll
    void start(@TempDir Path root) {
        statefile = root.resolve("statefile");
        first = new TestMachine(root, "h1", new UUID(1, 1));
        second = new TestMachine(root, "h2", new UUID(2, 2));
        client = PoolClient.connect(root.resolve("h1"));
        relayed = PoolClient.over(request -> client.answer(request).get());
        member = first.builder()
                .createIfMissing("p", TestMachine.TIMINGS, 200)
                .controlSocket()
                .join()
                .join();
        client.admit(second.id, second.name, second.address).join();
        other = second.builder().join().join();
        client.operations().enableHa(true).join().orThrow();
    }

    @AfterAll
    void stop() {
        relayed.close();
        client.close();
        member.close();
        other.close();
    }

    private Pool pool(Kind kind) {
        return switch (kind) {
            case MEMBER -> member;
            case SOCKET -> client;
            case RELAY -> relayed;
        };
    }

    private static VmView vm(Pool pool, UUID id) {
        return pool.view().join().vm(id).orElseThrow();
    }

    /** A member throws at once, and a client fails its future. */
    private static LivesetException failure(Supplier<CompletableFuture<?>> call) {
        RuntimeException thrown =
                assertThrows(RuntimeException.class, () -> call.get().join());
        return assertInstanceOf(LivesetException.class, Tasks.cause(thrown));
    }

    /** The statefile was formatted for the first host alone. */
    @Test
    void shouldShowItsCurrentHostsToAReaderOfTheStatefile() throws IOException {
        try (FileStatefileVdi disk = FileStatefileVdi.open(statefile);
                StatefileCodec codec = StatefileCodec.open(disk, PoolKeys.none())) {
            assertEquals(List.of("h1", "h2"), codec.pool().names(0b11));
            SectionView section = codec.section(1);
            Set<Long> writes = new HashSet<>();
            while (writes.size() < 3 && !Thread.currentThread().isInterrupted()) {
                codec.read();
                if (section.status() == SectionStatus.VALID && section.liveset() == 0b11) {
                    writes.add(section.sequence());
                }
            }
            assertEquals(3, writes.size());
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldSteerAVmAndRecordWhoDid(Kind kind) throws InterruptedException {
        Pool pool = pool(kind);
        PoolOperations operations = pool.as("alice\t" + kind).operations();
        BlockingQueue<JournalEvent> events = new LinkedBlockingQueue<>();
        JournalListener listener = events::add;
        pool.journal().addListener(listener);
        UUID id = UUID.randomUUID();
        VmSpec spec = VmSpec.builder(id, "Büro \\n=" + kind)
                .memoryMib(64)
                .order(-2)
                .prefer(Set.of(HostId.of(second.id)), false)
                .build();

        operations.protect(spec).join().orThrow();
        operations.start(id).done().join().orThrow();
        assertEquals(spec, vm(pool, id).spec());
        assertTrue(second.running.contains(VmId.of(id)));

        operations
                .update(id, vm -> vm.memoryMib(128).attribute(Attribute.PREFER, ""))
                .join()
                .orThrow();
        assertEquals(
                VmSpec.builder(id, spec.name()).memoryMib(128).order(-2).build(),
                vm(pool, id).spec());
        operations.migrate(id, first.id).done().join().orThrow();
        assertEquals(first.id, vm(pool, id).host().orElseThrow().id());
        assertTrue(operations.export().join().contains(id.toString()));
        operations.stop(id).done().join().orThrow();
        assertEquals(
                Problem.Code.VM_STOPPED,
                vm(pool, id).whyNotRunning().orElseThrow().code());
        operations.remove(id).join().orThrow();

        JournalEvent event = events.take();
        while (!(event instanceof JournalEvent.CommandEvent) || !event.vm().equals(Optional.of(id))) {
            event = events.take();
        }
        assertEquals("alice\t" + kind, ((JournalEvent.CommandEvent) event).origin());
        assertTrue(member.journal().history(id).contains(event));
        assertTrue(pool.journal().history(id).contains(event));
        assertFalse(pool.journal().after(event.position()).contains(event));
        assertTrue(pool.journal().removeListener(listener));
    }

    @ParameterizedTest
    @EnumSource
    void shouldCarryOutCommandsInTheirOrder(Kind kind) {
        PoolOperations operations = pool(kind).operations();
        List<CompletableFuture<CommandResult>> results = new ArrayList<>();
        for (int number = 0; number < 6; number++) {
            UUID id = UUID.randomUUID();
            results.add(operations.add(id, "vm-" + id, 1, Map.of("order", "1")));
            results.add(operations.remove(id));
        }
        results.forEach(result -> result.join().orThrow());
        assertTrue(pool(kind).view().join().vms().stream()
                .noneMatch(vm -> vm.name().startsWith("vm-")));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseWithAReason(Kind kind) {
        Pool pool = pool(kind);
        UUID unknown = UUID.randomUUID();
        assertEquals(
                Reason.NO_SUCH_VM,
                pool.operations().start(unknown).done().join().reason());
        assertEquals(
                Reason.NO_SUCH_HOST,
                failure(() -> pool.operations().cordon(unknown)).reason());
        assertEquals(
                LivesetException.Code.INVALID_CONFIG,
                failure(() -> pool.operations().setPool("ha", "perhaps")).code());
        assertFalse(
                failure(() -> pool.admit(unknown, second.name, second.address)).isOutcomeUnknown());
        assertThrows(IllegalArgumentException.class, () -> pool.journal().after(-1));
    }

    @ParameterizedTest
    @EnumSource
    void shouldSteerHostsAndThePool(Kind kind) {
        Pool pool = pool(kind);
        PoolOperations operations = pool.operations();
        operations.cordon(second.id).join().orThrow();
        assertTrue(pool.view().join().host("h2").orElseThrow().isCordoned());
        operations.uncordon(second.id).join().orThrow();
        operations.tolerate(1).join().orThrow();
        assertEquals("1", Setting.valuesOf(pool.view().join()).get("tolerate"));
        operations.setPool("tolerate", "0").join().orThrow();
        operations.admissionControl(false).join().orThrow();
        RebalancePlan plan = operations.planRebalance().join();
        assertTrue(plan.restarts(), "this hypervisor has no live migration");
        operations.rebalance(plan).join().orThrow();
        operations.pauseRebalancing().join().orThrow();
        operations.restore(operations.export().join().lines().toList()).join().orThrow();
        assertFalse(operations.isPoolOff().join());
        assertEquals(List.of(), pool.view().join().host(second.id).orElseThrow().unmovableVms());
    }

    @ParameterizedTest
    @EnumSource
    void shouldKnowTheFatesAndVerdicts(Kind kind) {
        Pool pool = pool(kind);
        assertEquals(first.id, pool.id());
        long incarnation = pool.protectedIncarnation().orElseThrow();
        assertEquals(member.fate(first.id, incarnation), pool.fate(first.id, incarnation));
        assertEquals(Fate.Kind.ALIVE, pool.fate(second.id).kind());
        assertEquals(Fate.Kind.UNKNOWN, pool.fate(UUID.randomUUID()).kind());
        assertEquals(member.journal().verdicts(first.id), pool.journal().verdicts(first.id));
    }

    /** Compares every public accessor, so one that is added later must be sent too. */
    @Test
    void shouldCopyAllOfAView() throws Exception {
        PoolOperations operations = member.operations();
        operations.setHost(first.id, Map.of("rack", "a")).join().orThrow();
        UUID pinned = UUID.randomUUID();
        operations
                .add(pinned, "pinned", 64, Map.of("hosts", "h1", "prefer", "h1", "group", "3"))
                .join()
                .orThrow();
        operations
                .add(UUID.randomUUID(), "stopped", 64, Map.of("protection", "none"))
                .join()
                .orThrow();
        operations.start(pinned).done().join().orThrow();

        PoolView view = member.view().join();
        PoolView copy = ViewText.read(
                Replies.parse(Replies.of(ViewText.write(view))),
                host -> host.equals(first.id) ? Set.of(pinned) : Set.of());
        assertSameAccessors(view, copy);
        assertEquals(Setting.valuesOf(view), Setting.valuesOf(copy));
        for (HostView host : view.hosts()) {
            assertSameAccessors(host, copy.host(host.id()).orElseThrow());
        }
        for (VmView vm : view.vms()) {
            assertSameAccessors(vm, copy.vm(vm.id()).orElseThrow());
            assertEquals(Setting.valuesOf(vm), Setting.valuesOf(copy.vm(vm.id()).orElseThrow()));
        }
        operations.stop(pinned).done().join().orThrow();
    }

    /** Compares what the API shows, which the superclass declares. */
    private static void assertSameAccessors(Object original, Object copy) throws ReflectiveOperationException {
        for (Method method : original.getClass().getSuperclass().getDeclaredMethods()) {
            if (Modifier.isPublic(method.getModifiers()) && method.getParameterCount() == 0) {
                Object expected = method.invoke(original);
                Object actual = method.invoke(copy);
                boolean hasViews = method.getGenericReturnType().getTypeName().matches(".*(Host|Vm)View>");
                assertEquals(
                        hasViews ? expected.toString() : expected,
                        hasViews ? actual.toString() : actual,
                        method::getName);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldStartAVmAnywayAndRecordThat(Kind kind) {
        PoolOperations operations = pool(kind).operations();
        UUID id = UUID.randomUUID();
        operations.add(id, "restored-" + kind, 1, Map.of()).join().orThrow();

        operations.startAnyway(id, second.id).done().join().orThrow();

        assertEquals(second.id, vm(pool(kind), id).assignedHost().orElseThrow().id());
        assertTrue(member.journal().history(id).stream()
                .anyMatch(event -> event.message().contains("start anyway")));
        operations.stop(id).done().join().orThrow();
        operations.remove(id).join().orThrow();
    }

    @ParameterizedTest
    @EnumSource
    void shouldPlanTheMaintenanceOfEachHostInTurn(Kind kind) {
        PoolOperations operations = pool(kind).operations();
        UUID id = UUID.randomUUID();
        operations.add(id, "planned-" + kind, 1, Map.of()).join().orThrow();
        operations.start(id, second.id).done().join().orThrow();

        List<MaintenancePlan> plans = operations
                .planMaintenance(List.of(second.id, first.id), MaintenanceOptions.NONE.withAnyway(true))
                .join();

        assertEquals(
                List.of(second.id, first.id),
                plans.stream().map(MaintenancePlan::host).toList());
        MaintenancePlan.Step step = plans.get(0).steps().stream()
                .filter(one -> one.vm().equals(id))
                .findFirst()
                .orElseThrow();
        assertEquals(MaintenancePlan.Action.RESTART, step.action());
        assertEquals(Optional.of(first.id), step.destination());
        assertEquals("the pool has no live migration", step.why());
        plans.get(1).verdict().orThrow();
        operations.stop(id).done().join().orThrow();
        operations.remove(id).join().orThrow();
    }

    @ParameterizedTest
    @EnumSource
    void shouldWaitUntilAHostIsEmptyAndUntilItIsBack(Kind kind) {
        PoolOperations operations = pool(kind).operations();
        operations
                .beginMaintenance(second.id, MaintenanceOptions.NONE.withAnyway(true))
                .join()
                .orThrow();

        operations.awaitMaintenance(second.id).join().orThrow();
        assertFalse(second.armed);
        assertEquals(Set.of(), second.running);

        operations.endMaintenance(second.id).join().orThrow();
        operations.awaitReturn(second.id).join().orThrow();
        assertTrue(second.armed);
    }
}
