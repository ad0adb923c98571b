package dev.liveset.runtime.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.AllocatedBytes;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.VmId;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmStop;
import dev.liveset.recovery.table.CallOutcome;
import dev.liveset.runtime.VmDeadlines;
import dev.liveset.runtime.support.DirectExecutor;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(30)
class EmbedderCallsTest {
    private static final VmId MINION = new VmId(0, 1);
    private static final VmId OTHER = new VmId(0, 2);
    private static final Permit PERMIT = new Permit(64, 1, 0, 7);
    private static final long DEADLINE = 1_000;
    private static final long SECOND = 1_000_000_000L;

    /** Hangs every start until it is let go, and says when one began. */
    private static final class HangingHypervisor implements Hypervisor {
        final CountDownLatch letGo = new CountDownLatch(1);
        final BlockingQueue<String> begun = new LinkedBlockingQueue<>();
        Throwable trouble;
        boolean hang = true;

        @Override
        public Set<VmId> running() throws Exception {
            begun.add("list");
            if (hang) {
                letGo.await();
            }
            return Set.of(MINION);
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws Exception {
            begun.add("start " + vm.vm().low());
            if (hang) {
                letGo.await();
            }
            if (trouble instanceof Error error) {
                throw error;
            }
            if (trouble != null) {
                throw (Exception) trouble;
            }
        }

        @Override
        public void stop(VmId vm, Permit permit) {
            begun.add("stop " + vm.low());
        }

        String next() throws InterruptedException {
            return begun.poll(10, TimeUnit.SECONDS);
        }
    }

    private volatile boolean overdue;
    private final HangingHypervisor hypervisor = new HangingHypervisor();
    private final BlockingQueue<Event> answers = new LinkedBlockingQueue<>();
    private final EmbedderCalls calls = new EmbedderCalls(
            new BlockingHypervisor(hypervisor),
            deadlines(VmDeadlines.ofAll(Duration.ofNanos(DEADLINE))),
            Duration.ZERO,
            List.of(),
            2,
            DaemonThreads.pool("lab1", 2, EmbedderCalls.MAX_PENDING),
            DaemonThreads.pool("lab1", 1, 1),
            answers::add,
            () -> overdue);

    @AfterEach
    void letGo() {
        hypervisor.letGo.countDown();
        calls.close(() -> {});
    }

    @Test
    void shouldTellTheTimeoutAndThenTheLateReturnOfAHangingStart() throws Exception {
        calls.start(0, vm(MINION), PERMIT, 11);
        hypervisor.next();
        calls.expire(DEADLINE - 1);
        assertEquals(0, answers.size());
        calls.expire(DEADLINE);
        assertEquals("11 TIMED_OUT", started());
        calls.expire(DEADLINE + 1);
        assertEquals(0, answers.size(), "a timeout is told once");
        hypervisor.letGo.countDown();
        assertEquals("11 RETURNED_LATE", started());
    }

    @Test
    void shouldNeverBeginASecondCallForAVmWhoseFirstHangs() throws Exception {
        calls.start(0, vm(MINION), PERMIT, 1);
        assertEquals("start 1", hypervisor.next());
        calls.stop(5, new Effect.StopVm(MINION, PERMIT, 2, VmStop.Reason.SHUTDOWN, -1, null, true), Attributes.NONE);
        calls.start(5, vm(OTHER), PERMIT, 3);
        assertEquals("start 2", hypervisor.next(), "another VM's call does not wait");
        calls.expire(DEADLINE + 5);
        hypervisor.letGo.countDown();
        int stopped = 0;
        for (int answer = 0; answer < 5; answer++) {
            Event event = answers.poll(10, TimeUnit.SECONDS);
            if (event instanceof Event.VmStopped stop) {
                assertEquals(CallOutcome.FAILED, stop.outcome(), "certainly not done, because it never began");
                stopped++;
            }
        }
        assertEquals(1, stopped);
        assertNull(hypervisor.begun.poll(), "the expired stop must not begin later");
    }

    @Test
    void shouldBeginTheNextCallOfAVmWhenTheFormerReturned() throws Exception {
        calls.start(0, vm(MINION), PERMIT, 1);
        assertEquals("start 1", hypervisor.next());
        calls.stop(0, new Effect.StopVm(MINION, PERMIT, 2, VmStop.Reason.SHUTDOWN, -1, null, true), Attributes.NONE);
        hypervisor.letGo.countDown();
        assertEquals("1 DONE", started());
        assertEquals("stop 1", hypervisor.next());
        assertEquals(CallOutcome.DONE, ((Event.VmStopped) answers.poll(10, TimeUnit.SECONDS)).outcome());
    }

    @Test
    void shouldStopASecondCopyAheadOfQueuedStarts() throws Exception {
        EmbedderCalls serial = new EmbedderCalls(
                new BlockingHypervisor(hypervisor),
                deadlines(VmDeadlines.USUAL),
                Duration.ZERO,
                List.of(),
                1,
                DaemonThreads.pool("lab1", 1, EmbedderCalls.MAX_PENDING),
                new DirectExecutor(),
                answers::add,
                () -> false);
        try {
            serial.start(0, vm(MINION), PERMIT, 1);
            assertEquals("start 1", hypervisor.next());
            serial.start(0, vm(OTHER), PERMIT, 2);
            Effect.StopVm copy =
                    new Effect.StopVm(new VmId(0, 3), PERMIT, 3, VmStop.Reason.SECOND_COPY, -1, null, false);
            serial.stop(0, copy, Attributes.NONE);
            hypervisor.letGo.countDown();

            assertEquals("stop 3", hypervisor.next());
            assertEquals("start 2", hypervisor.next());
        } finally {
            serial.close(() -> {});
        }
    }

    @Test
    void shouldStartNoVmAnyMoreOnceTheWatchdogShouldHaveResetThisHost() throws Exception {
        overdue = true;
        calls.start(0, vm(MINION), PERMIT, 1);
        assertEquals("1 FAILED", started());
        calls.stop(0, new Effect.StopVm(MINION, PERMIT, 2, VmStop.Reason.SHUTDOWN, -1, null, true), Attributes.NONE);
        assertEquals(CallOutcome.DONE, ((Event.VmStopped) answers.poll(10, TimeUnit.SECONDS)).outcome());
        assertEquals("stop 1", hypervisor.next(), "nothing was begun before");
    }

    @Test
    void shouldFailACallThatFindsEveryThreadHanging() throws Exception {
        calls.start(0, vm(MINION), PERMIT, 1);
        calls.start(0, vm(OTHER), PERMIT, 2);
        hypervisor.next();
        hypervisor.next();
        VmId third = new VmId(0, 3);
        calls.start(0, vm(third), PERMIT, 3);
        calls.expire(DEADLINE);
        calls.start(DEADLINE, vm(third), PERMIT, 4);
        assertEquals(Set.of("1 TIMED_OUT", "2 TIMED_OUT", "3 FAILED"), startedThrice());
        hypervisor.letGo.countDown();
        assertEquals("start 3", hypervisor.next());
        assertEquals(Set.of("1 RETURNED_LATE", "2 RETURNED_LATE", "4 DONE"), startedThrice());
        assertNull(hypervisor.begun.poll(), "each call begins once at most");
    }

    @Test
    void shouldBeginNoCallAnyMoreOnceTheHostHasEndedAndSayWhenTheLastReturned() throws Exception {
        calls.start(0, vm(MINION), PERMIT, 1);
        calls.start(0, vm(OTHER), PERMIT, 2);
        hypervisor.next();
        hypervisor.next();
        calls.start(0, vm(new VmId(0, 3)), PERMIT, 3);
        calls.stop(0, new Effect.StopVm(MINION, PERMIT, 4, VmStop.Reason.SHUTDOWN, -1, null, true), Attributes.NONE);
        CountDownLatch returned = new CountDownLatch(1);
        calls.close(returned::countDown);
        assertEquals(1, returned.getCount(), "two calls are under way");
        hypervisor.letGo.countDown();
        assertTrue(returned.await(10, TimeUnit.SECONDS));
        Set<String> ends = new HashSet<>(Set.of(started()));
        ends.add(started());
        assertEquals(Set.of("1 DONE", "2 DONE"), ends);
        assertNull(hypervisor.begun.poll(200, TimeUnit.MILLISECONDS), "who comes after knows nothing of these");
    }

    @Test
    void shouldHaveReturnedAtOnceWhenNothingIsUnderWay() {
        CountDownLatch returned = new CountDownLatch(1);
        calls.close(returned::countDown);
        assertEquals(0, returned.getCount());
    }

    static List<Throwable> troublesThatProveNothing() {
        return List.of(
                new IllegalStateException("no memory"),
                new ExecutionException(new TimeoutException()),
                new RuntimeException(new VmNotStartedException("one of several tries")),
                new InterruptedException(),
                new OutOfMemoryError("heap"));
    }

    @ParameterizedTest
    @MethodSource("troublesThatProveNothing")
    void shouldConfirmNoStopAndMakeNoMoveWhileAStartThatThrewMayStillTakeEffect(Throwable trouble) throws Exception {
        EmbedderCalls usual = callsOnThisThread();
        hypervisor.trouble = trouble;
        usual.start(0, vm(MINION), PERMIT, 1);
        assertEquals("1 TIMED_OUT", started());
        usual.expire(SECOND);
        usual.expire(11 * SECOND);
        assertEquals("1 RETURNED_LATE", started());

        usual.stop(12 * SECOND, move(2), Attributes.NONE);
        assertEquals(List.of(CallOutcome.FAILED), stops());
        usual.stop(
                12 * SECOND,
                new Effect.StopVm(MINION, PERMIT, 3, VmStop.Reason.SHUTDOWN, -1, null, true),
                Attributes.NONE);
        usual.expire(59 * SECOND);
        assertEquals(List.of(CallOutcome.TIMED_OUT), stops());
        usual.expire(60 * SECOND);
        usual.stop(
                61 * SECOND,
                new Effect.StopVm(MINION, PERMIT, 4, VmStop.Reason.SHUTDOWN, -1, null, true),
                Attributes.NONE);
        assertEquals(List.of(CallOutcome.RETURNED_LATE, CallOutcome.DONE), stops());
        assertEquals(List.of("start 1", "stop 1", "stop 1"), List.copyOf(hypervisor.begun));
    }

    @Test
    void shouldWaitForAStartThatThrowsAfterItsDeadlineToo() throws Exception {
        hypervisor.trouble = new IOException("connection lost");
        calls.start(0, vm(MINION), PERMIT, 1);
        hypervisor.next();
        calls.expire(DEADLINE);
        assertEquals("1 TIMED_OUT", started());
        calls.stop(
                DEADLINE,
                new Effect.StopVm(MINION, PERMIT, 2, VmStop.Reason.SHUTDOWN, -1, null, true),
                Attributes.NONE); // Begins once the start has thrown.
        hypervisor.letGo.countDown();
        assertEquals(Event.VmStopped.class, answers.poll(10, TimeUnit.SECONDS).getClass());
    }

    @Test
    void shouldLeaveItToTheNextListWhetherAMoveThatThrewHasHappened() {
        callsOnThisThread().stop(0, move(1), Attributes.NONE);
        assertEquals(List.of(CallOutcome.TIMED_OUT, CallOutcome.RETURNED_LATE), stops());
    }

    private EmbedderCalls callsOnThisThread() {
        hypervisor.hang = false;
        return new EmbedderCalls(
                new BlockingHypervisor(hypervisor),
                deadlines(VmDeadlines.USUAL),
                Duration.ofMinutes(5),
                List.of(new HostConfig(new HostId("1".repeat(32)), "lab2", List.of())),
                1,
                new DirectExecutor(),
                new DirectExecutor(),
                answers::add,
                () -> false);
    }

    private static Effect.StopVm move(long callId) {
        return new Effect.StopVm(MINION, PERMIT, callId, VmStop.Reason.MOVE, 0, vm(MINION), false);
    }

    private List<CallOutcome> stops() {
        List<CallOutcome> outcomes = answers.stream()
                .map(event -> ((Event.VmStopped) event).outcome())
                .toList();
        answers.clear();
        return outcomes;
    }

    @Test
    void shouldSayThatTheHypervisorCannotTellWhileAListHangs() throws Exception {
        calls.list(0);
        hypervisor.next();
        calls.expire(DEADLINE);
        assertNull(((Event.VmsListed) answers.poll(10, TimeUnit.SECONDS)).running());
        calls.list(DEADLINE);
        assertNull(((Event.VmsListed) answers.poll(10, TimeUnit.SECONDS)).running());
        assertEquals(0, hypervisor.begun.size(), "no second question while the first hangs");
    }

    @Test
    void shouldNotBelieveAStartOfWhichOnlyTheAnswerWasLostToHaveFailed() throws Exception {
        hypervisor.hang = false;
        hypervisor.trouble = new IOException("connection lost");
        calls.start(0, vm(MINION), PERMIT, 1);
        assertEquals("1 TIMED_OUT", started());
        calls.expire(1);
        calls.expire(EmbedderCalls.LINGER_NANOS);
        assertEquals(0, answers.size(), "it may still come up");
        calls.expire(1 + EmbedderCalls.LINGER_NANOS);
        assertEquals("1 RETURNED_LATE", started());
        hypervisor.trouble = new VmNotStartedException("no memory");
        calls.start(0, vm(MINION), PERMIT, 2);
        assertEquals("2 FAILED", started());
    }

    @Test
    void shouldBoundWhatStandsInLineForThreadsThatHangForEver() throws Exception {
        calls.start(0, vm(MINION), PERMIT, 1);
        calls.start(0, vm(OTHER), PERMIT, 2);
        hypervisor.next();
        hypervisor.next();
        int given = 2 * EmbedderCalls.MAX_PENDING;
        for (int call = 3; call < given; call++) {
            calls.start(call, vm(new VmId(0, call)), PERMIT, call);
        }
        long refused = answers.stream()
                .filter(event -> event instanceof Event.VmStarted started
                        && started.why().startsWith("too many"))
                .count();
        assertEquals(given - 1 - EmbedderCalls.MAX_PENDING, refused);

        calls.expire(given + DEADLINE);
        calls.start(given + DEADLINE, vm(new VmId(0, given)), PERMIT, given);
        hypervisor.letGo.countDown();
        assertEquals("start " + given, hypervisor.next(), "the calls that expired have left the line");
    }

    @Test
    void shouldAllocateNothingOnTheAgentsThreadToAskForTheList() throws Exception {
        hypervisor.hang = false;
        long bytes = 0;
        for (int round = 0; round < 4_000; round++) {
            long before = AllocatedBytes.now();
            calls.list(round);
            calls.expire(round);
            bytes = round == 2_000 ? 0 : bytes + AllocatedBytes.now() - before;
            assertEquals(new Event.VmsListed(Set.of(MINION)), answers.poll(10, TimeUnit.SECONDS));
        }
        assertTrue(bytes < 2_000 * 8, bytes + " bytes in 2000 questions");
    }

    private Set<String> startedThrice() throws InterruptedException {
        Set<String> all = new HashSet<>();
        all.add(started());
        all.add(started());
        all.add(started());
        return all;
    }

    private String started() throws InterruptedException {
        Event.VmStarted event = (Event.VmStarted) answers.poll(10, TimeUnit.SECONDS);
        return event.callId() + " " + event.outcome();
    }

    private static VmRecord vm(VmId id) {
        return new VmRecord(
                id,
                "Minion",
                256,
                VmRecord.Protection.RESTART,
                0,
                0,
                -1L,
                0,
                false,
                true,
                PERMIT,
                null,
                false,
                VmRecord.Hold.NONE,
                Attributes.NONE);
    }

    private static CallDeadlines deadlines(VmDeadlines of) {
        return new CallDeadlines(of.look(), of.start(), of.stop(), of.move());
    }
}
