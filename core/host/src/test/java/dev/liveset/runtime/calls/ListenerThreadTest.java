package dev.liveset.runtime.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.runtime.host.PoolListener;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.threads.DaemonThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ListenerThreadTest {
    private final BoundedLog log = new BoundedLog("Lab", "lab1");
    private final BlockingQueue<Integer> heard = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void shouldNotCountIdleTimeAgainstTheListener() {
        List<String> warnings = new ArrayList<>();
        BoundedLog warningLog = BoundedLog.unread((text, thrown) -> warnings.add(text));
        CompletableFuture<Void> scheduled = new CompletableFuture<>();
        var threads = DaemonThreads.pool("lab1", 1, 1);
        threads.execute(scheduled::join);
        try (ListenerThread thread = new ListenerThread(event -> {}, 1_000, warningLog, threads)) {
            thread.check(0);
            thread.tell(new PoolEvent.HostJoined(1));
            thread.check(5_000);
            assertEquals(List.of(), warnings);
            thread.check(7_000);
            assertEquals(1, warnings.size());
        } finally {
            scheduled.complete(null);
        }
    }

    @Test
    void shouldTellEventsInOrderAndGoOnAfterAListenerThatThrows() throws Exception {
        PoolListener listener = event -> {
            heard.add(host(event));
            if (host(event) == 2) {
                throw new NoClassDefFoundError("a jar of the embedder is missing");
            }
            throw new IllegalStateException("a bug of the embedder");
        };
        try (ListenerThread thread =
                new ListenerThread(listener::onEvent, 1_000, log, DaemonThreads.pool("lab1", 1, 1))) {
            thread.tell(new PoolEvent.HostJoined(1));
            thread.tell(new PoolEvent.HostJoined(2));
            thread.tell(new PoolEvent.HostJoined(3));
            for (int host = 1; host <= 3; host++) {
                assertEquals(host, heard.poll(10, TimeUnit.SECONDS));
            }
        }
    }

    @Test
    void shouldDropTheOldestEventsWhileTheListenerHangsAndKeepTheNewest() throws Exception {
        CountDownLatch reached = new CountDownLatch(1);
        CountDownLatch letGo = new CountDownLatch(1);
        PoolListener listener = event -> {
            reached.countDown();
            try {
                letGo.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            heard.add(host(event));
        };
        try (ListenerThread thread =
                new ListenerThread(listener::onEvent, 1_000, log, DaemonThreads.pool("lab1", 1, 1))) {
            thread.tell(new PoolEvent.HostJoined(-1));
            assertTrue(reached.await(10, TimeUnit.SECONDS));
            for (int event = 0; event < 1100; event++) {
                thread.tell(new PoolEvent.HostJoined(event));
            }
            letGo.countDown();
            List<Integer> expected = new ArrayList<>(List.of(-1));
            for (int event = 1100 - 1024; event < 1100; event++) {
                expected.add(event);
            }
            List<Integer> all = new ArrayList<>();
            while (all.size() < expected.size()) {
                all.add(heard.poll(10, TimeUnit.SECONDS));
            }
            assertEquals(expected, all);
        }
    }

    @Test
    void shouldKeepNewsOfHostsAndTheLatestStatusInAFloodOfNewsAboutVms() throws Exception {
        CompletableFuture<Void> letGo = new CompletableFuture<>();
        List<PoolEvent> all = new CopyOnWriteArrayList<>();
        PoolListener listener = event -> {
            letGo.join();
            all.add(event);
        };
        try (ListenerThread thread =
                new ListenerThread(listener::onEvent, 1_000, log, DaemonThreads.pool("lab1", 1, 1))) {
            thread.tell(new PoolEvent.HostJoined(1));
            thread.tell(new PoolEvent.HostJoined(2));
            for (int vm = 0; vm < 2_000; vm++) {
                thread.tell(new PoolEvent.StatusChanged(null));
            }
            for (int vm = 0; vm < 2_000; vm++) {
                thread.tell(new PoolEvent.RestartFailed(new VmId(0, vm), "no room"));
            }
            letGo.complete(null);
            assertTrue(thread.told().await(10, TimeUnit.SECONDS));
            assertEquals(
                    List.of(
                            new PoolEvent.HostJoined(1),
                            new PoolEvent.HostJoined(2),
                            new PoolEvent.StatusChanged(null)),
                    all.subList(0, 3));
        }
    }

    private static int host(PoolEvent event) {
        return ((PoolEvent.HostJoined) event).host();
    }
}
