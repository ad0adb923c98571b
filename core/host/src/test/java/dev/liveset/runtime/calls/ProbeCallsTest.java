package dev.liveset.runtime.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.VmId;
import dev.liveset.agent.step.Event;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.AutoMoves;
import dev.liveset.recovery.table.Probe;
import dev.liveset.recovery.table.Probe.Outcome;
import dev.liveset.runtime.support.DirectExecutor;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ProbeCallsTest {
    private static final Probe HOST = new Probe(Probe.Kind.HOST, null);

    private final BlockingQueue<Event> answers = new LinkedBlockingQueue<>();
    private final Semaphore entered = new Semaphore(0);
    private final Semaphore gate = new Semaphore(0);
    private ProbeCalls calls;

    private void use(ProbeCalls.Port port) {
        calls = new ProbeCalls(
                port,
                DaemonThreads.pool("host", 1, 1),
                DaemonThreads.pool("guest", 1, 8),
                DaemonThreads.pool("disk", 1, 8),
                new DirectExecutor(),
                DaemonThreads.pool("rebalancing", 1, 1),
                answers::add);
    }

    @AfterEach
    void close() {
        gate.release(8);
        calls.close();
    }

    private static Probe guest(int number) {
        return new Probe(
                Probe.Kind.GUEST, VmRecord.agile(new VmId(0, number), "vm" + number, 1, VmRecord.Protection.RESTART));
    }

    private void expect(long callId, Outcome outcome) throws InterruptedException {
        Event.Probed answer = (Event.Probed) answers.take();
        assertEquals(callId, answer.callId());
        assertEquals(outcome, answer.result().outcome());
    }

    @Test
    void shouldNotBlameAGuestForAProbeThatThrows() throws InterruptedException {
        use(probe -> {
            throw new IOException("no route");
        });
        calls.start(0, guest(1), 1);
        expect(1, Outcome.UNKNOWN);
        calls.start(0, HOST, 2);
        expect(2, Outcome.FAILED);
    }

    @Test
    void shouldPlanAFailoverWhileARebalancingIsBeingSearchedFor() throws InterruptedException {
        use(probe -> {
            probe.work().run();
            return true;
        });
        AutoMoves.Search search = gate::acquireUninterruptibly;
        calls.start(0, new Probe(Probe.Kind.PLAN, null, search), 1);

        calls.start(0, new Probe(Probe.Kind.PLAN, null, () -> {}), 2);

        expect(2, Outcome.PASSED);
        gate.release();
        expect(1, Outcome.PASSED);
    }

    @Test
    void shouldBlameOnlyTheGuestWhoseProbeHangs() throws InterruptedException {
        use(probe -> {
            if (probe.equals(guest(1))) {
                entered.release();
                gate.acquireUninterruptibly();
            }
            return true;
        });
        calls.start(0, guest(1), 1);
        entered.acquire();
        calls.start(0, guest(2), 2);
        calls.start(0, HOST, 3);
        expect(3, Outcome.PASSED);

        calls.expire(ProbeCalls.DEADLINE_NANOS);
        expect(1, Outcome.FAILED);
        assertNull(answers.poll(), "the other guest is only waiting for a thread");
        calls.start(ProbeCalls.DEADLINE_NANOS, guest(1), 4);
        expect(4, Outcome.FAILED);

        gate.release();
        expect(2, Outcome.PASSED);
    }
}
