package dev.liveset.daemon.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.liveset.TimingPresets;
import dev.liveset.daemon.output.HostOutput;
import dev.liveset.member.Member;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(90)
class JoinWatchTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @Test
    void shouldRestInThePoolAndStillReportALeaveAndAReturn(@TempDir Path directory) throws Exception {
        HostOutput output = new HostOutput(new PrintStream(printed, true, StandardCharsets.UTF_8), System.nanoTime());
        BlockingQueue<Thread> joins = new LinkedBlockingQueue<>();
        Thread watch;
        try (Member member = start(directory)) {
            new JoinWatch(null, "h1", output).follow(member, () -> joins.add(Thread.currentThread()));
            watch = joins.take();
            await(() -> watch.getState() == Thread.State.WAITING);

            member.enterMaintenance().join();
            await(() -> lines().contains("left"));
            member.rejoin().join();

            assertEquals(watch, joins.take());
            await(() -> watch.getState() == Thread.State.WAITING);
            await(() -> lines().size() > 2);
            assertEquals(List.of("joined", "left", "joined"), lines());
        }
        watch.join();
    }

    private static Member start(Path directory) throws IOException {
        String address;
        try (DatagramSocket probe = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + probe.getLocalPort();
        }
        return Member.builder()
                .statefile(directory.resolve("statefile").toString())
                .createIfMissing("test", List.of(address), TimingPresets.responsive())
                .self(address)
                .directory(directory.resolve("h1"))
                .shadow()
                .withoutVms()
                .start();
    }

    /** The output, without the time in front of each line. */
    private List<String> lines() {
        return printed.toString(StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.substring(line.indexOf(' ') + 1))
                .toList();
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            LockSupport.parkNanos(10_000_000);
            assertFalse(Thread.interrupted(), "it did not happen in time");
        }
    }
}
