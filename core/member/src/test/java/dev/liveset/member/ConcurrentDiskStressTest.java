package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.runtime.VmOrder;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real members with real threads start, move and stop VMs, on a disk whose calls overtake each other. The simulator has
 * one thread, so it cannot see a race. {@code -Dliveset.stress.seed} chooses the commands and the delays.
 */
@Tag("slow")
@Timeout(300)
class ConcurrentDiskStressTest {
    private static final long SEED = Long.getLong("liveset.stress.seed", 1);
    private static final int HOSTS = 3;
    private static final int VMS = 6;
    private static final int ROUNDS = 8;

    @TempDir
    Path root;

    private final List<TestMachine> machines = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private final Map<VmId, TestMachine> running = new ConcurrentHashMap<>();
    private final List<String> breaches = new CopyOnWriteArrayList<>();
    private final AtomicInteger mostAtOnce = new AtomicInteger();
    private final Random delays = new Random(SEED);

    @AfterEach
    void closeMembers() {
        members.forEach(Member::close);
    }

    @Test
    void shouldRunEachVmOnceAndResetNobody() throws Exception {
        startPool();
        Random random = new Random(SEED);
        List<UUID> vms = IntStream.range(0, VMS).mapToObj(vm -> new UUID(2, vm)).toList();
        for (UUID vm : vms) {
            members.get(0)
                    .operations()
                    .add(vm, vm.toString(), 64, Map.of())
                    .get()
                    .orThrow();
        }

        for (int round = 0; round < ROUNDS; round++) {
            Member asked = members.get(random.nextInt(HOSTS));
            if (round == ROUNDS / 2) {
                asked.operations().setPool("ha", "no").get().orThrow();
            }
            List<VmOrder> orders = vms.stream()
                    .map(vm -> order(asked.operations(), vm, random))
                    .toList();
            for (VmOrder order : orders) {
                order.written().get();
            }
            if (round % 3 == 1) {
                for (Member member : members) {
                    if (member.master().equals(Optional.of(member.id()))) {
                        MemberAccess.of(member)
                                .host()
                                .requests()
                                .yieldMaster(Duration.ofSeconds(1))
                                .get()
                                .orThrow();
                    }
                }
            }
            // A command may meet the election, so only the final state is required.
            for (VmOrder order : orders) {
                order.done().get();
            }
        }
        for (UUID vm : vms) {
            members.get(0).operations().start(vm).done().get().orThrow();
        }

        assertEquals(List.of(), breaches);
        assertEquals(VMS, running.size());
        machines.forEach(machine -> assertEquals(List.of("disarm"), machine.history));
        assertTrue(mostAtOnce.get() > 1, "no calls have overlapped");
    }

    private VmOrder order(PoolOperations operations, UUID vm, Random random) {
        UUID host = machines.get(random.nextInt(HOSTS)).id;
        if (!running.containsKey(VmId.of(vm))) {
            return operations.start(vm, host);
        }
        return random.nextInt(3) == 0 ? operations.stop(vm) : operations.migrate(vm, host);
    }

    private void startPool() throws Exception {
        machines.addAll(TestMachine.several(root, HOSTS));
        TestMachine.format(root, machines, TestMachine.TIMINGS, 16);
        for (TestMachine machine : machines) {
            members.add(machine.builder()
                    .vms(new Guests(machine), 4096)
                    .statefiles(place -> new ErraticDisk(FileStatefileVdi.open(Path.of(place))))
                    .start());
        }
        for (Member member : members) {
            member.joined().get();
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            breaches.add(otherwise);
        }
    }

    private final class Guests implements Hypervisor {
        private final TestMachine machine;

        Guests(TestMachine machine) {
            this.machine = machine;
        }

        @Override
        public Set<VmId> running() {
            return machine.running();
        }

        @Override
        public void start(VmRecord vm, Permit permit) {
            TestMachine other = running.put(vm.vm(), machine);
            require(other == null || other.equals(machine), vm.name() + " runs twice");
            machine.running.add(vm.vm());
        }

        @Override
        public void stop(VmId vm, Permit permit) {
            machine.running.remove(vm);
            running.remove(vm, machine);
        }
    }

    /** Delays each call before and after its bytes move, and checks what {@link StatefileVdi} promises to a disk. */
    private final class ErraticDisk implements StatefileVdi {
        private final StatefileVdi file;
        private final AtomicInteger calls = new AtomicInteger();
        private final Set<Long> writing = ConcurrentHashMap.newKeySet();

        ErraticDisk(StatefileVdi file) {
            this.file = file;
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            begin(into);
            file.read(offset, into);
            end();
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            require(writing.add(offset), "two writes to one place overlap");
            begin(from);
            file.write(offset, from);
            end();
            writing.remove(offset);
        }

        private void begin(ByteBuffer buffer) {
            mostAtOnce.accumulateAndGet(calls.incrementAndGet(), Math::max);
            int content = buffer.hashCode();
            delay();
            require(buffer.hashCode() == content, "a buffer has changed during its call");
        }

        private void end() {
            delay();
            calls.decrementAndGet();
        }

        private void delay() {
            LockSupport.parkNanos(delays.nextInt(delays.nextInt(20) == 0 ? 120_000_000 : 4_000_000));
        }

        @Override
        public long sizeBytes() throws IOException {
            return file.sizeBytes();
        }

        @Override
        public boolean allowsConcurrentCalls() {
            return true;
        }

        @Override
        public void close() throws IOException {
            require(calls.get() == 0, "a handle is closed during a call");
            file.close();
        }
    }
}
