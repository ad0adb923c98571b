package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.codec.PoolKeys;
import dev.liveset.observer.Fate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A service in shadow mode, which the simulator does not have, with real files, sockets and threads. */
@Tag("slow")
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ShadowServiceTest {
    @TempDir
    Path root;

    private final List<Member> members = new ArrayList<>();

    @AfterEach
    void closeMembers() {
        members.forEach(Member::close);
    }

    private Member start(TestMachine machine) {
        return start(machine.builder().shadow());
    }

    private Member start(Member.Builder builder) {
        Member member = builder.keys(PoolKeys.none()).withoutVms().start();
        members.add(member);
        return member;
    }

    private void startPool(List<TestMachine> machines) throws IOException {
        TestMachine.format(root, machines, TestMachine.TIMINGS, 10);
        machines.forEach(this::start);
        members.forEach(member -> member.joined().join());
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(20_000_000);
        }
    }

    @Test
    void shouldReplaceADeadStandbyWithoutAnOperatorOrANewLiveset() throws IOException {
        List<TestMachine> machines = TestMachine.several(root, 3);
        startPool(machines.subList(0, 2));
        Member first = members.get(0);
        TestMachine dead = machines.get(1);
        TestMachine added = machines.get(2);
        assertEquals(List.of(), first.view().join().problems());
        long incarnation = first.fate(machines.get(0).id).incarnation();

        members.get(1).handOver().join(); // No process follows, so this is a death.
        await(() -> first.live().size() == 1);
        Member replacement = start(added);
        first.admit(added.id, added.name, added.address).join();
        replacement.joined().join();
        first.eject(dead.id).join();

        assertEquals(Set.of(machines.get(0).id, added.id), first.hosts());
        assertEquals(incarnation, first.fate(machines.get(0).id).incarnation());
        assertFalse(first.fate(dead.id).isFenced());
    }

    @Test
    void shouldPassFromShadowModeToAWatchdogByAHandover() throws IOException {
        TestMachine machine = TestMachine.several(root, 1).get(0);
        startPool(List.of(machine));
        assertTrue(members.get(0).quorum().whenMaster(Duration.ofMinutes(1)).join());
        long epoch = members.get(0).quorum().epoch().orElseThrow();
        long incarnation = members.get(0).fate(machine.id).incarnation();

        members.get(0).handOver().join();
        Member next = start(machine.builder());

        assertTrue(next.quorum().whenMaster(Duration.ofMinutes(1)).join());
        assertTrue(next.quorum().epoch().orElseThrow() > epoch);
        await(() -> machine.armed && next.fate(machine.id).kind() == Fate.Kind.ALIVE);
        assertEquals(incarnation, next.fate(machine.id).incarnation());
    }

    @Test
    void shouldCloseJustAfterAStartWithoutWaitingForATimeout() throws IOException {
        List<TestMachine> machines = TestMachine.several(root, 2);
        TestMachine.format(root, machines, TestMachine.TIMINGS, 10);
        start(machines.get(0)).close(); // Loads the classes, which may take seconds on a busy machine.

        for (int millis : new int[] {0, 5, 20, 60, 200}) {
            Member member = start(machines.get(0));
            LockSupport.parkNanos(millis * 1_000_000L);
            long beganNanos = System.nanoTime();

            member.close();

            long tookNanos = System.nanoTime() - beganNanos;
            assertTrue(tookNanos < TestMachine.TIMINGS.statefileTimeoutNanos(), () -> tookNanos + " ns");
        }
    }
}
