package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Member;
import dev.liveset.member.MemberState;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A service does planned work at random while random faults strike. The kit checks that no two hosts are master, that each
 * epoch is higher, and that the pool recovers. The properties {@code first} and {@code seeds} choose other schedules.
 */
@Tag("slow")
class PlannedWorkUnderFaultsTest {
    private static final int CHORES = 25;

    private int choresDone;
    private int unwatchedResumes;

    @Test
    void shouldNeverHaveTwoMasters() {
        int first = Integer.getInteger("first", 1);
        for (int seed = first; seed < first + Integer.getInteger("seeds", 12); seed++) {
            Random random = new Random(seed);
            TestPool.randomSchedule(2 + seed % 4, seed, pool -> new Service(pool, random).start());
        }
        assertTrue(choresDone > 0 && unwatchedResumes > 0, "the schedules have done no planned work");
    }

    private final class Service {
        private final TestPool pool;
        private final Random random;
        private int chores;

        Service(TestPool pool, Random random) {
            this.pool = pool;
            this.random = random;
        }

        void start() {
            pool.eachHost((host, member) -> member.withoutVms()).start();
            if (random.nextInt(4) > 0) {
                pool.await(pool.member("h1").operations().enableHa(false)).orThrow();
            }
            pool.every(Duration.ofMillis(1_300), this::doChore);
        }

        private void doChore() {
            TestHost host = pool.hosts().get(random.nextInt(pool.hosts().size()));
            if (chores++ >= CHORES || !host.isRunning() || host.member().state() != MemberState.ONLINE) {
                return;
            }
            Member member = host.member();
            CompletableFuture<?> chore = switch (random.nextInt(8)) {
                case 0 -> member.operations().enableHa(random.nextBoolean());
                case 1, 2, 3 -> member.quorum().stepDown();
                default -> member.handOver().thenRun(() -> startNextProcess(host));
            };
            var unused = chore.thenRun(() -> choresDone++);
        }

        private void startNextProcess(TestHost host) {
            unwatchedResumes += host.isArmed() ? 0 : 1;
            pool.play("power-on " + host.name());
        }
    }
}
