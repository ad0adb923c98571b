package dev.liveset.runtime.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.AllocatedBytes;
import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.formats.PoolCodec;
import dev.liveset.codec.formats.StatefileStore;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.runtime.metrics.Metrics;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The statefile thread, its lanes and their gate, with real threads. */
@Timeout(60)
class RegionLanesTest {
    private static final PoolConfig POOL = new PoolConfig(
            "Lab",
            new Generation("a".repeat(32)),
            Stream.of("1", "2", "3")
                    .map(digit -> new HostConfig(new HostId(digit.repeat(32)), "h" + digit, List.of()))
                    .toList(),
            TimingPresets.balanced(),
            PoolConfig.Mode.STRICT);
    private static final long FIRST_REGION = 66 * 4096;
    private static final Effect READ = new Effect.ReadRegion(1, RegionKind.MANIFEST);
    private static final Effect WRITE = new Effect.WriteManifest(Manifest.initial(0));

    private final BlockingQueue<Event> answers = new LinkedBlockingQueue<>();
    private final BlockingQueue<PoolEvent> news = new LinkedBlockingQueue<>();
    private final BlockingQueue<Throwable> thrown = new LinkedBlockingQueue<>();
    private final BlockingQueue<Thread> lanes = new LinkedBlockingQueue<>();
    private final BoundedLog log = new BoundedLog("Lab", "h1");
    private final LaneGate gate = new LaneGate();
    private final HeldDisk disk = formatted();
    private final StatefileStore store = new StatefileStore(new PoolCodec(POOL, 0), 7, disk);
    private final StatefileWork work =
            new StatefileWork(3, store, disk::close, answers::add, log, System::nanoTime, new Metrics(1), news::add);
    private final Thread thread = new Thread(work);
    private volatile Consumer<Runnable> runner =
            access -> lanes.add(DaemonThreads.startOnce("lane", access, (lane, failure) -> thrown.add(failure)));

    private static HeldDisk formatted() {
        HeldDisk blank = new HeldDisk(StatefileFormat.sizeBytes(POOL, 10));
        try {
            StatefileFormat.format(blank, POOL, 10, PoolKeys.none());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return blank;
    }

    @BeforeEach
    void start() throws InterruptedException {
        work.runRegionsIn(new RegionLanes(0, gate, access -> runner.accept(access)));
        thread.start();
        assertEquals(32, readersAfterCycle());
        disk.holdsFrom = FIRST_REGION;
    }

    @AfterEach
    void close() {
        disk.outcome.complete(null);
        work.close();
        log.close();
    }

    private int readersAfterCycle() throws InterruptedException {
        work.request(new Effect.ReadStatefile());
        return assertInstanceOf(Event.StatefileRead.class, answers.take()).snapshot().regionReaders;
    }

    private void hold(Effect request) throws InterruptedException {
        work.request(request);
        disk.held.acquire();
    }

    @Test
    void shouldCycleWhileRegionsAreAccessed() throws Exception {
        hold(READ);
        hold(WRITE);
        assertEquals(32, readersAfterCycle());
        disk.outcome.complete(null);
        for (Event answer : List.of(answers.take(), answers.take())) {
            assertTrue(
                    answer instanceof Event.RegionRead read
                            ? read.status().isValid()
                            : ((Event.RegionWritten) answer).ok());
        }
    }

    @Test
    void shouldAdmitNothingUntilTheGateHasClosedAndThenUseTheNewDisk() throws Exception {
        hold(READ);
        assertFalse(gate.close());
        assertFalse(gate.enter());
        disk.outcome.complete(null);
        answers.take();
        assertEquals(0, readersAfterCycle(), "the change of the disk is still due");
        assertTrue(gate.close());

        HeldDisk next = formatted();
        store.use(next);
        assertEquals(0, readersAfterCycle(), "its regions have not been found yet");
        work.request(READ);
        answers.take();
        assertEquals(32, readersAfterCycle());
        next.holdsFrom = FIRST_REGION;
        next.outcome.complete(null);
        work.request(READ);
        answers.take();
        assertEquals(List.of(0, 1), List.of(disk.held.availablePermits(), next.held.availablePermits()));
    }

    @Test
    void shouldStartNoLaneOnceTheDiskTakesOneCallAtATime() throws Exception {
        assertTrue(gate.close());
        disk.isConcurrent = false;
        disk.outcome.complete(null);
        BlockingQueue<Manifest> found = new LinkedBlockingQueue<>();
        work.findManifest(1, found::add);
        assertEquals(0, readersAfterCycle());
        found.take();
        work.request(WRITE);
        work.request(READ);
        assertInstanceOf(Event.RegionWritten.class, answers.take());
        assertInstanceOf(Event.RegionRead.class, answers.take());
        assertNull(lanes.poll());
    }

    @Test
    void shouldKeepTheDiskOpenUntilTheLastLaneHasEnded() throws Exception {
        hold(WRITE);
        work.close();
        thread.join();
        assertFalse(disk.closed.isDone());
        disk.outcome.complete(null);
        lanes.take().join();
        assertTrue(disk.closed.isDone());
        assertNull(answers.poll());
    }

    @Test
    void shouldReportALaneThatThrowsAndGiveNoAnswer() throws Exception {
        hold(WRITE);
        disk.outcome.completeExceptionally(new IllegalStateException("a bug"));
        thrown.take();
        assertTrue(String.valueOf(news.poll()).contains("internal error"));
        assertNull(answers.poll());
        assertTrue(gate.close());
    }

    @Test
    void shouldGoOnFindingManifestsAfterOneSearchHasThrown() throws Exception {
        disk.outcome.complete(null);
        work.findManifest(1, manifest -> {
            throw new IllegalStateException("a bug");
        });
        readersAfterCycle();
        BlockingQueue<Manifest> found = new LinkedBlockingQueue<>();
        thrown.take();
        work.findManifest(2, found::add);
        readersAfterCycle();
        assertEquals(2, found.take().host());
    }

    @Test
    void shouldAllocateNothingOnTheThreadThatAsks() {
        Runnable[] started = new Runnable[1];
        runner = access -> started[0] = access;
        disk.outcome.complete(null);
        long leastBytes = Long.MAX_VALUE;
        for (int round = 0; round < 5; round++) {
            long before = AllocatedBytes.now();
            work.request(READ);
            leastBytes = Math.min(leastBytes, AllocatedBytes.now() - before);
            started[0].run();
        }
        assertEquals(0, leastBytes);
    }

    @Test
    void shouldUseTheStatefileThreadIfNoOtherCanBeStarted() throws Exception {
        runner = access -> {
            throw new OutOfMemoryError("unable to create native thread");
        };
        disk.outcome.complete(null);
        work.request(WRITE);
        assertTrue(assertInstanceOf(Event.RegionWritten.class, answers.take()).ok());
        assertTrue(gate.close());
    }
}
