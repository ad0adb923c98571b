package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.VmId;
import dev.liveset.agent.PoolEvent;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.LivesetHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member tells the application about its mistakes, and survives them. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GoodGuestTest {
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final ShellVms vms = new ShellVms();
    private TestMachine machine;
    private Member.Builder builder;
    private Member member;

    /** A hypervisor with only the three required methods. A VM named "daemon" leaves the process group. */
    private static final class ShellVms implements Hypervisor {
        final Map<VmId, Process> processes = new ConcurrentHashMap<>();
        volatile IOException failure;

        @Override
        public Set<VmId> running() throws IOException {
            IOException thrown = failure;
            if (thrown != null) {
                throw thrown;
            }
            return Set.copyOf(processes.keySet());
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws IOException {
            String launcher = vm.name().equals("daemon") ? "setsid" : "env";
            Process process = new ProcessBuilder(
                            launcher, "sh", "-c", "echo; read x", vm.vm().uuid().toString())
                    .start();
            processes.put(vm.vm(), process);
            assertEquals('\n', process.getInputStream().read());
        }

        @Override
        public void stop(VmId vm, Permit permit) {
            processes.remove(vm).destroyForcibly();
        }
    }

    @BeforeEach
    void prepare(@TempDir Path root) {
        machine = new TestMachine(root, "a", new UUID(1, 1));
        builder = machine.builder()
                .createIfMissing("Office", TestMachine.TIMINGS, 30)
                .customize(host -> host.listener(event -> {
                    if (event instanceof PoolEvent.Warning warning) {
                        warnings.add(warning.sentence());
                    }
                }));
    }

    @AfterEach
    void close() {
        vms.processes
                .keySet()
                .forEach(vm -> member.operations().stop(vm.uuid()).done().join());
        member.close();
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(20_000_000);
        }
    }

    private void awaitWarning(String text) {
        await(() -> warnings.stream().anyMatch(warning -> warning.contains(text)));
    }

    private void awaitProblem(String text) {
        await(() -> member.problem().orElse("").contains(text));
    }

    private CompletableFuture<CommandResult> define(VmId vm, String name) {
        return member.operations().add(vm.uuid(), name, 64, Map.of());
    }

    private void run(String name) {
        VmId vm = VmId.of(UUID.randomUUID());
        assertEquals(CommandResult.OK, define(vm, name).join());
        assertEquals(
                CommandResult.Status.DONE,
                member.operations().start(vm.uuid()).done().join().status());
    }

    @Test
    @Tag("slow")
    void shouldAnswerCallbacksThatWaitForAnotherCommand() {
        member = builder.join().join();

        List<CompletableFuture<CommandResult>> removals = IntStream.rangeClosed(1, 20)
                .mapToObj(n -> define(new VmId(2, n), "vm" + n)
                        .thenApply(defined -> member.operations()
                                .remove(new VmId(2, n).uuid())
                                .join()))
                .toList();

        removals.forEach(removal -> assertEquals(CommandResult.OK, removal.join()));
    }

    @Test
    @Tag("slow")
    void shouldReportTheHypervisorsExceptionWithItsCauseUntilItWorks() {
        vms.failure = new IOException("no connection", new IOException("vmm.sock: permission denied"));
        member = builder.vms(vms, 4096).start();
        awaitProblem("no connection, caused by java.io.IOException: vmm.sock: permission denied");

        vms.failure = null;

        assertTrue(member.joined().join().problem().isEmpty());
    }

    @Test
    void shouldReportTheExceptionsOfAListenerAndAPlannerAndStayInThePool() {
        member = builder.customize(host -> host.listener(event -> {
                    throw new IllegalStateException("bad listener");
                }))
                .planner((pool, lost) -> {
                    throw new IllegalStateException("bad planner");
                })
                .join()
                .join();
        run("db");

        awaitProblem("bad listener");
        awaitProblem("bad planner");
        assertEquals(Set.of(machine.id), member.live());
    }

    @Test
    void shouldReportAnExceptionThatEndsTheMember() {
        member = builder.watchdog(() -> {
                    throw new IllegalStateException("no driver", new IOException("bad firmware"));
                })
                .start();

        awaitProblem("no driver, caused by java.io.IOException: bad firmware");
    }

    @Test
    @Tag("slow")
    void shouldWarnOfSettingsThatCancelEachOther() {
        member = builder.shadow().livesetOnly(() -> false).join().join();

        awaitWarning("both watchdog(...) and shadow(). It runs without a watchdog");
        awaitWarning("both vms(...) and scheduler(...) or livesetOnly(...)");
        assertFalse(machine.armed);
    }

    @Test
    void shouldRefuseAnUnstatedAssumptionOfNewCode() {
        machine.killsOnlyItsGroup = true;
        member = builder.customize(LivesetHost.Builder::assumeNothing).start();

        awaitProblem("Override Hypervisor.runsVmsAsChildren");
        assertFalse(machine.armed);
    }

    @Test
    @Tag("slow")
    void shouldCountAsUnarmedOnceAVmHasLeftTheWatchdogsReach() {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/setsid")), "setsid is not installed");
        machine.killsOnlyItsGroup = true;
        member = builder.vms(vms, 4096).join().join();
        awaitWarning("does not state whether the VMs are child processes");
        run("child");
        assertTrue(machine.armed);

        run("daemon");

        awaitWarning("counts as unarmed");
        await(() -> !machine.armed);
        assertEquals(2, vms.processes.size());

        close();
        warnings.clear();
        member = builder.join().join();
        awaitWarning("counts as unarmed");
    }
}
