package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.member.support.RealWorld;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;

/** An error on any of a member's threads must leave it whole, or end it visibly. */
@Tag("slow")
@Timeout(120)
class MemberErrorsTest {
    private static final UUID VM = new UUID(0, 1);

    @TempDir
    Path root;

    private final AtomicBoolean failsInList = new AtomicBoolean();
    private final AtomicBoolean failsOnDisk = new AtomicBoolean();
    private TestMachine machine;
    private Member member;

    @BeforeEach
    void start() {
        machine = new TestMachine(root, "h1", new UUID(1, 1));
        member = machine.builder()
                .createIfMissing("p", TestMachine.TIMINGS, 10)
                .statefiles(place -> failing(FileStatefileVdi.open(Path.of(place))))
                .vms(new FailingList(), 4096)
                .join()
                .join();
        Journal journal = member.journal(); // It is kept from this call on.
        member.operations().setPool("ha", "yes").join();
        member.operations().add(VM, "db", 64, Map.of()).join();
        assertEquals(CommandResult.OK, member.operations().start(VM).done().join());
        until(() -> journal.after(0).stream().anyMatch(event -> event.type() == JournalEvent.Type.VM_STARTED));
    }

    @AfterEach
    void stop() {
        machine.hasNoWayOut = false;
        member.close();
    }

    private static void failOnce(AtomicBoolean fails) {
        if (fails.getAndSet(false)) {
            throw new OutOfMemoryError("injected");
        }
    }

    private StatefileVdi failing(StatefileVdi disk) {
        return (StatefileVdi) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StatefileVdi.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("write")) {
                        failOnce(failsOnDisk);
                    }
                    return method.invoke(disk, arguments);
                });
    }

    /** Throws where the library copies the list, outside the call. */
    private final class FailingList implements Hypervisor {
        @Override
        public Collection<VmSight> look() throws Exception {
            List<VmSight> sights = List.copyOf(machine.look());
            return new AbstractCollection<>() {
                @Override
                public Iterator<VmSight> iterator() {
                    failOnce(failsInList);
                    return sights.iterator();
                }

                @Override
                public int size() {
                    return sights.size();
                }
            };
        }

        @Override
        public Set<VmId> running() {
            return machine.running();
        }

        @Override
        public void start(VmRecord vm, Permit permit) {
            machine.start(vm, permit);
        }

        @Override
        public void stop(VmId vm, Permit permit) {
            machine.stop(vm, permit);
        }
    }

    private static void until(BooleanSupplier holds) {
        while (!holds.getAsBoolean()) {
            assertFalse(Thread.currentThread().isInterrupted(), "out of time");
            LockSupport.parkNanos(20_000_000);
        }
    }

    /** Commands work, reach the hypervisor and appear in the journal, all without a reset. */
    private void assertWhole(String after) {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        JournalListener listener = event -> seen.add(event.type().name());
        member.journal().addListener(listener);
        until(() -> member.operations().stop(VM).done().join().status() == CommandResult.Status.DONE);
        assertEquals(Set.of(), machine.running, after);
        until(() -> seen.contains("VM_STOPPED"));
        until(() -> member.operations().start(VM).done().join().status() == CommandResult.Status.DONE);
        until(() -> seen.contains("VM_STARTED"));
        member.journal().removeListener(listener);
        assertEquals(Set.of("start", "stop"), Set.copyOf(machine.history), after);
        assertTrue(member.protectedIncarnation().isPresent(), after);
    }

    @Test
    void shouldCarryOnAfterAnErrorInTheAgentOnTheDiskOrInTheListOfVms() {
        long incarnation = member.protectedIncarnation().orElseThrow();
        AtomicBoolean failsInAgent = new AtomicBoolean();
        machine.onFeed = () -> failOnce(failsInAgent);
        for (AtomicBoolean fault : List.of(failsInAgent, failsOnDisk, failsInList)) {
            fault.set(true);
            until(() -> !fault.get());
            assertWhole("an injected error");
        }
        assertEquals(OptionalLong.of(incarnation), member.protectedIncarnation());
    }

    @Test
    void shouldEndIfEveryAgentFails() {
        machine.onFeed = () -> {
            throw new StackOverflowError("injected");
        };
        assertTrue(member.ended().join().toString().contains("injected"));
        assertEquals(MemberState.ENDED, member.state());
        assertTrue(machine.armed, "the watchdog must reset the machine");
    }

    @Test
    @EnabledForJreRange(max = JRE.JAVA_19, disabledReason = "later JDKs cannot throw into another thread")
    @Tag("release")
    void shouldCarryOnAfterAnErrorInEachThread() throws ReflectiveOperationException, IOException {
        // An error that is thrown into the JDK's hand-off queues corrupts them, so those threads get a failing task.
        Set<String> done =
                new HashSet<>(Set.of("liveset-member-task", "liveset-member-timer", "liveset-continuation-h1"));
        done.add("liveset-lane-h1"); // RegionLanesTest gives these a failing task.
        for (Thread next = other(done); next != null; next = other(done)) {
            Thread.class.getMethod("stop").invoke(next);
            assertWhole(next.getName());
            if (done.size() == 11) { // A member ends after too many failed agents, so a new one takes the rest.
                stop();
                root = Files.createDirectory(root.resolve("second"));
                start();
            }
        }
        assertTrue(done.size() >= 13, done::toString);
    }

    /** Returns one of the member's threads, of a kind that is not in the set yet. */
    private static Thread other(Set<String> kinds) {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("liveset-")
                    && kinds.add(thread.getName().replaceAll("-\\d+$", ""))) {
                return thread;
            }
        }
        return null;
    }

    @Test
    void shouldRunATaskOfTheMemberAgainAfterAnError() {
        RealWorld world = new RealWorld();
        AtomicBoolean fails = new AtomicBoolean(true);
        CompletableFuture<Void> ran = new CompletableFuture<>();
        world.schedule(0, () -> {
            failOnce(fails);
            ran.complete(null);
        });
        until(ran::isDone);
        world.close();
        assertFalse(fails.get());
    }

    @Test
    void shouldCarryOnAfterAnErrorInACallback() {
        CompletableFuture<Void> failed =
                MemberAccess.of(member).host().requests().report().thenRun(() -> failOnce(new AtomicBoolean(true)));
        assertThrows(CompletionException.class, failed::join);
        assertWhole("an error in a callback");
    }

    @Test
    void shouldRefuseToSuspendIfTheWatchdogCannotBeStopped() {
        machine.hasNoWayOut = true;
        Throwable refusal = assertThrows(CompletionException.class, member.suspend()::join);
        assertTrue(refusal.getMessage().contains("cannot be stopped"), refusal::toString);
        assertWhole("a refused suspension");
    }
}
