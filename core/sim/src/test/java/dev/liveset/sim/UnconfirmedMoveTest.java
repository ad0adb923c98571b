package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.member.JournalEvent;
import dev.liveset.member.PoolOperations;
import java.time.Duration;
import java.util.List;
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
}
