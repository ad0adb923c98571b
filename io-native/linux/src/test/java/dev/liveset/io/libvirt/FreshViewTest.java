package dev.liveset.io.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Member;
import dev.liveset.member.PoolView;
import dev.liveset.sim.TestPool;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FreshViewTest {
    @Test
    void shouldWaitUntilAHostThatIsOnlineKnowsThePool() throws IOException {
        try (TestPool pool = TestPool.of(3)) {
            UUID vm = pool.startVm("db", "h1");
            pool.play("fail-all-storage for 25").run(Duration.ofSeconds(18));
            Member member = pool.member("h2");
            assertTrue(pool.await(member.view()).isStale());

            PoolView view = FreshView.of(member);

            assertFalse(view.isStale());
            assertTrue(view.vm(vm).isPresent());
        }
    }

    @Test
    void shouldNotWaitForAHostThatIsOutOfThePool() {
        try (TestPool pool = TestPool.of(3)) {
            pool.start().play("fail-storage h3 for 300", "1 reset h3").run(Duration.ofSeconds(60));

            IOException refusal = assertThrows(IOException.class, () -> FreshView.of(pool.member("h3")));

            assertEquals("this host is not online", refusal.getMessage());
        }
    }
}
