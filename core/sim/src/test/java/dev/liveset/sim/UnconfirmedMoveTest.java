package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.PoolOperations;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A call to migrate may hang, and then succeed although the VM has stayed. Only a listing tells. */
@Tag("slow")
class UnconfirmedMoveTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldCountAMoveOnlyOnceTheListingShowsIt(long seed) {
        try (TestPool pool = TestPool.of(2).withSeed(seed).migrateLive(Duration.ofSeconds(5))) {
            PoolOperations operations = pool.member("h2").operations();
            pool.await(operations.movesAtOnce(8)).orThrow();
            List<UUID> vms = IntStream.range(0, 8)
                    .mapToObj(n -> pool.startVm("v" + n, "h1"))
                    .toList();

            pool.play("hang-calls h1 for 10");
            pool.await(operations.beginMaintenance(pool.host("h1").id())).orThrow();
            pool.run(Duration.ofMinutes(6));

            assertEquals(vms.size(), pool.host("h2").runningVms().size());
            for (UUID vm : vms) {
                assertEquals(1, pool.bootsOf(vm));
                assertEquals(
                        1,
                        pool.member("h2").journal().history(vm).stream()
                                .filter(event -> event.type() == JournalEvent.Type.VM_MIGRATED)
                                .count());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {300, 20_000})
    void shouldKeepAMigratedGuestThatTheSourceListsALittleLonger(long lagMillis) {
        try (TestPool pool = TestPool.of(3)
                .asShipped()
                .eachHost((host, member) -> member.vms(new LaggingList(host, Duration.ofMillis(lagMillis)), 16_384))) {
            UUID vm = pool.startVm("db", "h2");
            TestHost destination = pool.host("h3");

            pool.await(pool.member("h1")
                            .operations()
                            .migrate(vm, destination.id())
                            .done())
                    .orThrow();
            pool.run(Duration.ofSeconds(40));

            assertEquals(destination, pool.hostOf(vm).orElseThrow());
            assertEquals(1, pool.bootsOf(vm));
        }
    }

    /** Lists a VM for a while after it has migrated, like a hypervisor that caches its list or cleans up slowly. */
    private static final class LaggingList implements Hypervisor {
        private final TestHost host;
        private final Duration lag;
        private final Map<VmId, Instant> listedUntil = new HashMap<>();

        LaggingList(TestHost host, Duration lag) {
            this.host = host;
            this.lag = lag;
        }

        @Override
        public Set<VmId> running() throws Exception {
            listedUntil.values().removeIf(host.pool().now()::isAfter);
            Set<VmId> listed = new LinkedHashSet<>(host.hypervisor().running());
            listed.addAll(listedUntil.keySet());
            return listed;
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws Exception {
            host.hypervisor().start(vm, permit);
        }

        @Override
        public void stop(VmId vm, Permit permit) throws Exception {
            host.hypervisor().stop(vm, permit);
        }

        @Override
        public boolean movesRunningVms() {
            return true;
        }

        @Override
        public void move(VmMove order) {
            listedUntil.put(order.vm().vm(), host.pool().now().plus(lag));
        }
    }
}
