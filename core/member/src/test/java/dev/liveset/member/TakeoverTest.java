package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.recovery.VmSpec;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.runtime.UdpHeartbeatChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member that takes over from one that is still running, by the steps in the manual. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TakeoverTest {
    @TempDir
    Path root;

    private final List<Member> members = new ArrayList<>();
    private TestMachine machine;

    @BeforeEach
    void createMachine() {
        machine = new TestMachine(root, "a", new UUID(1, 1));
    }

    @AfterEach
    void closeMembers() {
        members.forEach(Member::close);
    }

    private Member start(Member.Builder builder) {
        Member member = builder.start();
        members.add(member);
        return member.joined().join();
    }

    private Member.Builder hangingUntil(CompletableFuture<Void> storageIsBack) {
        return machine.builder().statefiles(place -> {
            storageIsBack.join();
            return FileStatefileVdi.open(Path.of(place));
        });
    }

    private Member startWithVm() {
        Member first = start(machine.builder().createIfMissing("Office", TestMachine.TIMINGS, 10));
        UUID vm = new UUID(0, 1);
        first.operations()
                .protect(VmSpec.builder(vm, "db").memoryMib(512).build())
                .join()
                .orThrow();
        first.operations().start(vm).done().join().orThrow();
        return first;
    }

    @Test
    void shouldNeitherFindNorCreateAPoolForAHostThatHasNeverJoined() {
        Member.Builder builder = machine.builder().createIfMissing("Office", TestMachine.TIMINGS, 10);

        String why = assertThrows(LivesetException.class, builder::findPool).getMessage();

        assertTrue(why.startsWith("No member has joined"), why);
        assertFalse(Files.exists(root.resolve("statefile")));
    }

    @Test
    @Tag("slow")
    void shouldResumeWithoutWaitingAgainForAStatefileThatHangs() {
        Member first = startWithVm();
        CompletableFuture<Void> storageIsBack = new CompletableFuture<>();
        CompletableFuture<Long> tookWatchdog = new CompletableFuture<>();
        Member.Builder next = hangingUntil(storageIsBack);

        assertEquals(first.config().digest(), next.findPool().digest());
        first.prepareHandOver().join();
        assertEquals(MemberState.ONLINE, first.state());
        first.handOver().join();
        long endedNanos = System.nanoTime();
        Member second = next.customize(agent -> tookWatchdog.complete(System.nanoTime()))
                .start();
        members.add(second);

        long waitedMillis = (tookWatchdog.join() - endedNanos) / 1_000_000;
        storageIsBack.complete(null);
        assertTrue(waitedMillis < 1_900, () -> "a search of its own would wait 2 s, and this took " + waitedMillis);
        second.joined().join();
        assertEquals(List.of("start"), machine.history);
    }

    @Test
    @Tag("slow")
    void shouldSearchAgainIfThePoolHasChangedSince() {
        Member first = startWithVm();
        AtomicReference<PoolConfig> firstAgent = new AtomicReference<>();
        CompletableFuture<Void> storageIsBack = new CompletableFuture<>();
        Member.Builder next = hangingUntil(storageIsBack).heartbeatChannel((pool, index) -> {
            firstAgent.compareAndSet(null, pool);
            return UdpHeartbeatChannel.open(pool, index);
        });
        PoolConfig before = next.findPool();
        storageIsBack.complete(null);

        first.change(pool -> pool.withPolicy(PoolConfig.Policy.MAJORITY)).join();
        first.handOver().join();
        start(next);

        assertFalse(before.digest().equals(first.config().digest()));
        assertEquals(first.config().digest(), firstAgent.get().digest());
        assertEquals(List.of("start"), machine.history);
    }
}
