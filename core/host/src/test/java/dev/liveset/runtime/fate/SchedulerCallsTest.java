package dev.liveset.runtime.fate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.Fates;
import dev.liveset.agent.step.PoolStatusBuilder;
import dev.liveset.observer.Fate;
import dev.liveset.quorum.membership.QuorumPools;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.support.DirectExecutor;
import dev.liveset.statefile.sections.BootRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SchedulerCallsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long DEADLINE = 60 * SECOND;

    private final PoolConfig pool = QuorumPools.pool(3, Timings.builder().build(), PoolConfig.Mode.STRICT);
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private long now;
    private final FateAnswers answers = new FateAnswers(pool, () -> now, () -> false);

    private BootRecord loss(int host, long incarnation, boolean handled) {
        return new BootRecord(BootRecord.key(pool.host(host).id()), 1, incarnation, BootRecord.End.WATCHDOG, handled);
    }

    private SchedulerCalls calls(SchedulerCalls.Port scheduler, ExecutorService threads) {
        return new SchedulerCalls(
                scheduler,
                answers,
                PoolStatusBuilder.ofLiveset(0b111)::build,
                pool.timings(),
                DEADLINE,
                threads,
                events::add,
                BoundedLog.unread((text, trouble) -> {}));
    }

    private Fates know(boolean isMaster, BootRecord... records) {
        Fates fates = new Fates(List.of(records), List.of(), isMaster);
        answers.update(fates, Long.MAX_VALUE);
        return fates;
    }

    private void run(SchedulerCalls calls, Fates fates, long nanos) {
        for (long end = now + nanos; now < end; now += SECOND / 10) {
            calls.advance(now, fates);
        }
    }

    @Test
    void shouldRepeatACallUntilItReturnsAndKeepTheOrderOfOneHost() {
        List<Fate> seen = new ArrayList<>();
        SchedulerCalls calls = calls(
                fenced -> {
                    seen.add(fenced);
                    if (seen.size() < 3) {
                        throw new IOException("the database is down");
                    }
                },
                new DirectExecutor());
        run(calls, know(false, loss(2, 6, false), loss(2, 5, false)), DEADLINE);
        assertEquals(List.of(), seen, "only the master calls");

        run(calls, know(true, loss(2, 6, false), loss(2, 5, false)), DEADLINE);
        assertEquals(List.of(new Event.LossHandled(loss(2, 5, false))), List.copyOf(events));
        run(calls, know(true, loss(2, 6, false), loss(2, 5, true)), DEADLINE);

        assertEquals(
                List.of(5L, 5L, 5L, 6L), seen.stream().map(Fate::incarnation).toList());
        assertTrue(seen.stream().allMatch(Fate::isFenced));
    }

    @Test
    void shouldInterruptAndRepeatAHangingCallWithoutHoldingUpOtherHosts() throws Exception {
        UUID hanging = pool.host(1).id().uuid();
        BlockingQueue<Thread> entered = new LinkedBlockingQueue<>();
        CountDownLatch interrupted = new CountDownLatch(1);
        Fates fates = know(true, loss(1, 5, false), loss(2, 5, false));
        SchedulerCalls.Port scheduler = fenced -> {
            if (fenced.host().equals(hanging) && interrupted.getCount() > 0) {
                entered.add(Thread.currentThread());
                try {
                    new CountDownLatch(1).await();
                } finally {
                    interrupted.countDown();
                }
            }
        };
        try (SchedulerCalls calls = calls(scheduler, Executors.newCachedThreadPool())) {
            calls.advance(now, fates);
            assertNotSame(Thread.currentThread(), entered.poll(1, TimeUnit.MINUTES));
            assertEquals(new Event.LossHandled(loss(2, 5, false)), events.poll(1, TimeUnit.MINUTES));

            calls.advance(DEADLINE, fates);
            assertTrue(interrupted.await(1, TimeUnit.MINUTES));
            calls.advance(DEADLINE + SECOND, fates);
            assertEquals(new Event.LossHandled(loss(1, 5, false)), events.poll(1, TimeUnit.MINUTES));
        }
    }

    @Test
    void shouldNotCallAWholeHostFencedOnceTheAgentIsOverdue() {
        UUID host = pool.host(2).id().uuid();
        BootRecord loss = loss(2, 5, false);
        answers.update(
                new Fates(List.of(loss), List.of(new Fates.Host(loss.host(), 1, 5, null, false)), false), SECOND);
        assertEquals(Fate.Kind.FENCED, answers.of(host).kind());
        now = SECOND;
        assertEquals(Fate.Kind.UNKNOWN, answers.of(host).kind());
        assertEquals(Fate.Kind.FENCED, answers.of(host, 5).kind());
    }
}
