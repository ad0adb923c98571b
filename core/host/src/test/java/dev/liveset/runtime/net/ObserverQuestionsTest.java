package dev.liveset.runtime.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.formats.PoolCodec;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.observer.Fate;
import dev.liveset.observer.protocol.ObserverSession;
import dev.liveset.runtime.support.DirectExecutor;
import dev.liveset.runtime.threads.DaemonThreads;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ObserverQuestionsTest {
    private static final int MOST = ObserverQuestions.MOST_QUESTIONS;
    private static final byte[] KEY = "the key of this pool".getBytes(StandardCharsets.UTF_8);
    private static final UUID HOST = new UUID(1, 2);
    private static final List<InetSocketAddress> ADDRESSES =
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 21694));
    private static final PoolConfig POOL = new PoolConfig(
            "Office",
            new Generation("a".repeat(32)),
            List.of(new HostConfig(HostId.of(HOST), "h1", ADDRESSES)),
            TimingPresets.fast(),
            PoolConfig.Mode.STRICT);

    private final ByteBuffer heartbeat = ByteBuffer.allocate(PoolCodec.PACKET_BYTES);
    private final List<ByteBuffer> answers = new CopyOnWriteArrayList<>();
    private final HeartbeatChannel.DatagramHandler agent = (source, datagram) -> this.heartbeats++;
    private CompletableFuture<Fate> fate = CompletableFuture.completedFuture(new Fate(HOST, 3, Fate.Kind.ALIVE, ""));
    private HeartbeatChannel channel;
    private ByteBuffer arriving;
    private boolean isMember = true;
    private int heartbeats;
    private long now;

    @Test
    void shouldAnswerOnlyAuthenticQuestionsAndOnlyAsAMember() {
        start(new DirectExecutor());
        deliver(question(List.of(new byte[20])));
        deliver(question(List.of()));
        assertEquals(0, answers.size());
        deliver(question(List.of(KEY)));
        assertEquals(1, answers.size());
        isMember = false;
        deliver(question(List.of(KEY)));
        assertEquals(1, answers.size());
        assertEquals(0, heartbeats);
    }

    @Test
    void shouldLimitItsAnswersAndAllocateNothingForHeartbeatsOrDroppedQuestions() {
        start(new DirectExecutor());
        ByteBuffer question = question(List.of(KEY));
        flood(question, 2 * MOST);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        flood(question, 100_000);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated < 100_000, allocated + " bytes is more than one for each datagram");
        assertEquals(2 * MOST + 100_000, heartbeats);
        assertEquals(MOST, answers.size());
        now += ObserverQuestions.PERIOD_NANOS;
        deliver(question);
        assertEquals(MOST + 1, answers.size());
    }

    @Test
    void shouldPassHeartbeatsOnWhileTheAnsweringThreadHangs() throws Exception {
        fate = new CompletableFuture<>();
        ExecutorService thread = DaemonThreads.pool("answers", 1, MOST);
        ObserverQuestions questions = start(thread);
        ByteBuffer question = question(List.of(KEY));
        for (int period = 0; period < 10; period++) {
            flood(question, MOST);
            now += ObserverQuestions.PERIOD_NANOS;
        }
        assertEquals(10 * MOST, heartbeats);
        fate.complete(new Fate(HOST, 3, Fate.Kind.ALIVE, ""));
        questions.close();
        assertTrue(thread.awaitTermination(50, TimeUnit.SECONDS));
        assertTrue(answers.size() >= MOST && answers.size() <= MOST + 1, answers.size() + " answers");
    }

    private ObserverQuestions start(ExecutorService thread) {
        ObserverQuestions questions =
                new ObserverQuestions(POOL, PoolKeys.of(KEY), (h, i) -> fate.join(), () -> isMember, () -> now, thread);
        channel = questions.channel(new Wire());
        return questions;
    }

    private void flood(ByteBuffer question, int count) {
        for (int i = 0; i < count; i++) {
            deliver(question);
            deliver(heartbeat);
        }
    }

    private void deliver(ByteBuffer datagram) {
        arriving = datagram.rewind();
        channel.poll(agent, 0);
    }

    private static ByteBuffer question(List<byte[]> keys) {
        List<ByteBuffer> sent = new ArrayList<>();
        ObserverSession observer = new ObserverSession("Office", ADDRESSES, keys, 1, 1000, (to, d) -> sent.add(d));
        observer.ask(0, HOST, 3, result -> {});
        observer.advance(0);
        return sent.get(0);
    }

    private final class Wire implements HeartbeatChannel {
        @Override
        public int poll(DatagramHandler handler, long timeoutNanos) {
            handler.onDatagram(-1, arriving);
            return 1;
        }

        @Override
        public Consumer<ByteBuffer> returnPath() {
            return answers::add;
        }

        @Override
        public void send(int host, ByteBuffer datagram) {
            throw new AssertionError("an answer does not take the path of the heartbeats");
        }

        @Override
        public void wakeup() {}

        @Override
        public boolean linkUp() {
            return true;
        }

        @Override
        public void close() {}
    }
}
