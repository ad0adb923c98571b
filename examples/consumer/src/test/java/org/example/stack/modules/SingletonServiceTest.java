package org.example.stack.modules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.quorum.LivesetQuorum;
import dev.liveset.runtime.UdpHeartbeatChannel;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Scanner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real processes without a watchdog. On Linux they share one monotonic clock, so their times can be compared. */
@Tag("slow")
class SingletonServiceTest {
    private static final int HOSTS = 3;

    /** A host said that it is master at some moment between the two times. */
    private record Yes(int host, long epoch, int live, long askedNanos, long answeredNanos) {}

    private final List<Process> processes = new ArrayList<>();
    private final BlockingQueue<Yes> arriving = new LinkedBlockingQueue<>();
    private final List<Yes> answers = new ArrayList<>();

    @AfterEach
    void endTheProcesses() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void shouldHaveOneMasterAtATimeThroughAPauseAndAPartition(@TempDir Path directory) throws Exception {
        int port;
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        for (int host = 0; host < HOSTS; host++) {
            start(directory, port, host);
        }
        Yes paused = await(yes -> yes.live == HOSTS);

        signal("STOP", paused.host);
        Yes second = await(yes -> yes.host != paused.host);
        signal("CONT", paused.host);
        Yes cutOff = await(yes -> yes.epoch >= second.epoch && yes.live == HOSTS);

        processes.get(cutOff.host).outputWriter().append("cut\n").flush();
        Yes third = await(yes -> yes.host != cutOff.host);
        await(yes -> yes.askedNanos - third.answeredNanos > 1_000_000_000L);

        assertTrue(paused.epoch < second.epoch && cutOff.epoch < third.epoch, paused + " " + second + " " + third);
        List<Yes> firsts = new ArrayList<>();
        for (Yes yes : answers) {
            if (firsts.stream().noneMatch(first -> first.epoch == yes.epoch && first.host == yes.host)) {
                firsts.add(yes);
            }
        }
        for (Yes first : firsts) {
            for (Yes yes : answers) {
                assertTrue(yes.epoch != first.epoch || yes.host == first.host, () -> yes + " repeats " + first);
                assertTrue(
                        yes.epoch >= first.epoch || yes.askedNanos - first.answeredNanos < 0,
                        () -> yes + " follows " + first);
            }
        }
    }

    private void start(Path directory, int port, int host) throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Host.class.getName(),
                        directory.toString(),
                        String.valueOf(port),
                        String.valueOf(host))
                .redirectErrorStream(true)
                .start();
        processes.add(process);
        new Thread(() -> new Scanner(process.inputReader())
                        .useDelimiter("\n")
                        .forEachRemaining(line -> read(host, line)))
                .start();
    }

    private void read(int host, String line) {
        if (line.matches("yes( -?\\d+){4}")) {
            Scanner numbers = new Scanner(line).skip("yes");
            arriving.add(new Yes(host, numbers.nextLong(), numbers.nextInt(), numbers.nextLong(), numbers.nextLong()));
        } else {
            System.out.println("host " + host + ": " + line);
        }
    }

    private void signal(String name, int host) throws Exception {
        String command = "kill -" + name + " " + processes.get(host).pid();
        assertEquals(0, new ProcessBuilder("sh", "-c", command).start().waitFor());
    }

    private Yes await(Predicate<Yes> condition) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
        while (true) {
            Yes yes = arriving.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            assertNotNull(yes, "no such master in time");
            answers.add(yes);
            if (condition.test(yes)) {
                return yes;
            }
        }
    }

    /** The example's member, which prints each yes. A line of input cuts it off the network, and the input's end ends it. */
    static final class Host {
        private static volatile boolean isCutOff;

        private Host() {}

        public static void main(String[] args) {
            new Thread(() -> {
                        for (Scanner in = new Scanner(System.in, StandardCharsets.UTF_8); in.hasNextLine(); ) {
                            isCutOff = in.nextLine().equals("cut");
                        }
                        Runtime.getRuntime().halt(0);
                    })
                    .start();
            Path shared = Path.of(args[0]);
            int self = Integer.parseInt(args[2]);
            List<String> hosts = IntStream.rangeClosed(1, HOSTS)
                    .mapToObj(host -> "127.0.0." + host + ":" + args[1])
                    .toList();
            LivesetQuorum quorum = SingletonService.builder(shared, shared.resolve("h" + self), hosts.get(self), hosts)
                    .heartbeatChannel((pool, index) -> new Cable(UdpHeartbeatChannel.open(pool, index)))
                    .start()
                    .quorum();
            while (true) {
                long askedNanos = System.nanoTime();
                OptionalLong epoch = quorum.epoch();
                long answeredNanos = System.nanoTime();
                if (epoch.isPresent()) {
                    System.out.println("yes " + epoch.getAsLong() + " "
                            + quorum.live().size() + " " + askedNanos + " " + answeredNanos);
                }
                LockSupport.parkNanos(5_000_000);
            }
        }
    }

    private record Cable(HeartbeatChannel network) implements HeartbeatChannel {
        @Override
        public void send(int host, ByteBuffer datagram) {
            if (!Host.isCutOff) {
                network.send(host, datagram);
            }
        }

        @Override
        public int poll(DatagramHandler handler, long timeoutNanos) {
            return network.poll(Host.isCutOff ? (source, datagram) -> {} : handler, timeoutNanos);
        }

        @Override
        public void wakeup() {
            network.wakeup();
        }

        @Override
        public boolean linkUp() {
            return true;
        }

        @Override
        public void close() {
            network.close();
        }
    }
}
