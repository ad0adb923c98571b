package dev.liveset.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.liveset.codec.formats.PoolCodec;
import dev.liveset.heartbeat.HeartbeatChannel;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What Liveset expects of a {@link HeartbeatChannel}, as tests to inherit. The channel may lose, delay, repeat or reorder
 * datagrams, so each is sent until it arrives.
 */
@NullMarked
@Timeout(300)
public abstract class HeartbeatChannelContract {
    /** No datagram between hosts is larger than a heartbeat. */
    private static final int LARGEST_BYTES = PoolCodec.PACKET_BYTES;

    private static final int MOST_IN_A_POLL = 256;
    private static final long BRIEF_NANOS = Duration.ofMillis(50).toNanos();
    private static final long LONG_NANOS = Duration.ofHours(1).toNanos();
    private static final HeartbeatChannel.DatagramHandler NOTHING =
            (source, datagram) -> fail("a datagram arrived that was not sent to this host");

    /**
     * Opens the channel of one host in a pool of three. The test closes it, and may then open it again. No datagram of an
     * earlier test may arrive.
     *
     * @param host 0, 1 or 2
     */
    protected abstract HeartbeatChannel open(int host) throws Exception;

    /** How long a test waits for what should happen at once. It only tells a busy machine from a call that blocks. */
    protected Duration patience() {
        return Duration.ofSeconds(20);
    }

    @Test
    void shouldDeliverOnlyToTheAddresseeAndNameTheSender() throws Exception {
        try (HeartbeatChannel first = open(0);
                HeartbeatChannel second = open(1);
                HeartbeatChannel third = open(2)) {
            assertTrue(first.linkUp(), "the link is reported as down");
            assertDelivers(first, 0, third, 2, content(1));
            assertDelivers(third, 2, first, 0, content(LARGEST_BYTES));
            assertEquals(0, promptly("poll", () -> second.poll(NOTHING, BRIEF_NANOS)));
        }
    }

    /** The agent sends one buffer to every host in turn. */
    @Test
    void shouldLeaveTheSendersBufferAsItIs() throws Exception {
        try (HeartbeatChannel channel = open(0);
                HeartbeatChannel unused = open(1)) {
            ByteBuffer datagram = content(100).position(10).limit(90);
            channel.send(1, datagram);
            assertEquals(List.of(10, 90), List.of(datagram.position(), datagram.limit()), "send moved the buffer");
            assertEquals(content(100), datagram.clear(), "send changed the bytes");
        }
    }

    @Test
    void shouldNotBlockOnAPeerThatIsAbsentOrDoesNotRead() throws Exception {
        try (HeartbeatChannel channel = open(0);
                HeartbeatChannel unused = open(1)) {
            ByteBuffer datagram = content(LARGEST_BYTES);
            assertTimeoutPreemptively(
                    patience(),
                    () -> {
                        for (int count = 0; count < 20_000; count++) { // More than a socket's buffers hold.
                            channel.send(1, datagram);
                            channel.send(2, datagram);
                        }
                    },
                    "send blocks");
        }
    }

    @Test
    void shouldReachAPeerThatStartsLateOrAgain() throws Exception {
        try (HeartbeatChannel channel = open(0)) {
            for (int start = 1; start <= 2; start++) {
                channel.send(1, content(100));
                try (HeartbeatChannel peer = open(1)) {
                    assertDelivers(peer, 1, channel, 0, content(start));
                    assertDelivers(channel, 0, peer, 1, content(start));
                }
            }
        }
    }

    /** Otherwise a flood would keep the agent from feeding its watchdog. */
    @Test
    void shouldEndAPollWhileDatagramsKeepArriving() throws Exception {
        try (HeartbeatChannel channel = open(0);
                HeartbeatChannel peer = open(1)) {
            ByteBuffer datagram = content(1);
            assertDelivers(peer, 1, channel, 0, datagram);
            for (int count = 0; count < 2 * MOST_IN_A_POLL; count++) {
                peer.send(0, datagram);
            }
            int[] handled = {0};
            HeartbeatChannel.DatagramHandler flooding = (source, received) -> {
                if (++handled[0] <= MOST_IN_A_POLL) {
                    peer.send(0, datagram);
                }
            };
            int returned = promptly("a poll with datagrams waiting", () -> channel.poll(flooding, LONG_NANOS));
            assertEquals(handled[0], returned, "poll must return the number of datagrams");
            assertTrue(returned <= MOST_IN_A_POLL, "one poll passed on " + returned + " datagrams");
        }
    }

    /** Many APIs wait for ever if a timeout is 0, or is rounded down to it. */
    @Test
    void shouldReturnAfterTheTimeout() throws Exception {
        try (HeartbeatChannel channel = open(0)) {
            for (long nanos : List.of(0L, 1_000L, BRIEF_NANOS)) {
                assertEquals(0, promptly("a poll for " + nanos + " ns", () -> channel.poll(NOTHING, nanos)));
            }
        }
    }

    @Test
    void shouldWaitInsteadOfKeepingTheAgentBusy() throws Exception {
        try (HeartbeatChannel channel = open(0)) {
            channel.wakeup(); // It must not end every later wait too.
            Supplier<Integer> earlyReturns = () -> {
                int early = 0;
                for (int count = 0; count < 8; count++) {
                    long began = System.nanoTime();
                    channel.poll(NOTHING, BRIEF_NANOS);
                    early += System.nanoTime() - began < BRIEF_NANOS / 2 ? 1 : 0;
                }
                return early;
            };
            assertTrue(promptly("poll", earlyReturns) <= 4, "poll does not wait for its timeout");
        }
    }

    @Test
    void shouldWakeUpBeforeAndDuringAWait() throws Exception {
        try (HeartbeatChannel channel = open(0)) {
            channel.wakeup();
            assertEquals(0, promptly("a poll after a wakeup", () -> channel.poll(NOTHING, LONG_NANOS)));

            CompletableFuture<Void> woken = CompletableFuture.runAsync(
                    channel::wakeup, CompletableFuture.delayedExecutor(BRIEF_NANOS, TimeUnit.NANOSECONDS));
            assertEquals(0, promptly("a poll that is woken up", () -> channel.poll(NOTHING, LONG_NANOS)));
            woken.get();
        }
    }

    private int promptly(String what, Supplier<Integer> poll) {
        return assertTimeoutPreemptively(patience(), poll::get, what + " does not return");
    }

    /** Sends from the middle of a buffer, and then overwrites it, as the agent does with its next packet. */
    private void assertDelivers(HeartbeatChannel sender, int from, HeartbeatChannel receiver, int to, ByteBuffer sent) {
        int length = sent.remaining();
        ByteBuffer reused = ByteBuffer.allocateDirect(length + 2);
        List<Integer> sources = new ArrayList<>();
        HeartbeatChannel.DatagramHandler noting = (source, datagram) -> {
            if (datagram.equals(sent)) {
                sources.add(source);
            }
        };
        long began = System.nanoTime();
        while (sources.isEmpty()) {
            assertTrue(
                    System.nanoTime() - began < patience().toNanos(),
                    "no datagram of " + length + " bytes from host " + from + " reached host " + to + " unchanged");
            sender.send(to, reused.clear().put(1, sent, 0, length).position(1).limit(1 + length));
            reused.clear().put(new byte[length + 2]);
            // A channel without threads of its own may connect or send only when it is polled.
            promptly("poll", () -> sender.poll((source, datagram) -> {}, 0) + receiver.poll(noting, BRIEF_NANOS));
        }
        assertEquals(from, sources.get(0), "the index of the sender");
    }

    private static ByteBuffer content(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return ByteBuffer.allocateDirect(length).put(0, bytes);
    }
}
