package dev.liveset.runtime;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.replay.HostRecorder;
import dev.liveset.runtime.calls.NoOpHypervisor;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import jdk.jfr.Recording;

/**
 * Measures the cost of recording on the agent's thread. Two pools of real hosts run in this JVM, on loopback and with
 * one statefile each. One pool records its agents' input, and the other does not. JDK Flight Recorder also runs in
 * every second round.
 *
 * <p>The result is the ratio of the agents' CPU times: the first pool with both recorders, divided by the second pool
 * with neither. It is the median over all pairs of rounds. The bytes allocated by the agents' threads are printed too.
 *
 * <p>Arguments: hosts in each pool (3), pairs of rounds (10).
 */
final class RecorderShare {
    private static final long WARM_MILLIS = 60_000;
    private static final long ROUND_MILLIS = 4_000;

    private RecorderShare() {}

    public static void main(String[] arguments) throws Exception {
        int hosts = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 3;
        int pairs = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 10;
        start("recorded", hosts, 47_710, HostRecorder.Mode.WITHOUT_NAMES);
        start("plain", hosts, 47_711, HostRecorder.Mode.NOTHING);
        Thread.sleep(WARM_MILLIS);
        double[] both = new double[pairs];
        double[] ours = new double[pairs];
        long[] bytes = new long[2];
        for (int pair = 0; pair < pairs; pair++) {
            long[] without = round(bytes);
            try (Recording flight = new Recording()) {
                flight.start();
                long[] with = round(new long[2]);
                both[pair] = (double) with[0] / without[1];
                ours[pair] = (double) without[0] / without[1];
            }
        }
        System.out.printf(
                Locale.ROOT,
                "jdk=%d hosts=%d pairs=%d cpu_ratio: recorder and flight recorder %.3f, recorder alone %.3f;"
                        + " allocated in %d s: %d B recorded, %d B plain; load=%.1f%n",
                Runtime.version().feature(),
                hosts,
                pairs,
                median(both),
                median(ours),
                pairs * ROUND_MILLIS / 1_000,
                bytes[0],
                bytes[1],
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
        System.exit(0);
    }

    private static double median(double... ratios) {
        Arrays.sort(ratios);
        return ratios[ratios.length / 2];
    }

    /** Returns the agent threads' CPU time in one round, first for the recorded pool and then for the plain one. */
    private static long[] round(long... bytes) throws InterruptedException {
        long[] before = used();
        Thread.sleep(ROUND_MILLIS);
        long[] after = used();
        bytes[0] += after[2] - before[2];
        bytes[1] += after[3] - before[3];
        return new long[] {after[0] - before[0], after[1] - before[1]};
    }

    private static long[] used() {
        com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long[] used = new long[4];
        for (long id : threads.getAllThreadIds()) {
            var thread = threads.getThreadInfo(id);
            if (thread != null && thread.getThreadName().startsWith("liveset-agent-")) {
                int pool = thread.getThreadName().startsWith("liveset-agent-recorded") ? 0 : 1;
                used[pool] += threads.getThreadCpuTime(id);
                used[2 + pool] += threads.getThreadAllocatedBytes(id);
            }
        }
        return used;
    }

    private static void start(String name, int count, int port, HostRecorder.Mode mode) throws Exception {
        Timings timings = Timings.builder()
                .heartbeat(Duration.ofMillis(100), Duration.ofSeconds(4))
                .statefile(Duration.ofMillis(200), Duration.ofSeconds(4))
                .watchdog(Duration.ofSeconds(8), Duration.ofSeconds(8))
                .pauseBudget(Duration.ofSeconds(1))
                .build();
        List<HostConfig> hosts = new ArrayList<>();
        for (int host = 1; host <= count; host++) {
            HostId id = new HostId(String.format(Locale.ROOT, "%032x", host));
            hosts.add(new HostConfig(id, name + host, List.of(new InetSocketAddress("127.0.0." + (10 + host), port))));
        }
        PoolConfig pool = new PoolConfig(name, new Generation("b".repeat(32)), hosts, timings, PoolConfig.Mode.STRICT);
        Path directory = Files.createTempDirectory(name);
        Path statefile = FreshStatefile.in(directory, pool);
        for (int host = 0; host < count; host++) {
            var unused = LivesetHost.builder()
                    .pool(pool, pool.host(host).id())
                    .statefile(FileStatefileVdi.open(statefile))
                    .heartbeat(UdpHeartbeatChannel.open(pool, host))
                    .shadow()
                    .hypervisor(new NoOpHypervisor(() -> false), 1)
                    .maxVms(FreshStatefile.MAX_VMS)
                    .stateDirectory(Files.createDirectory(directory.resolve("h" + host)))
                    .recorder(mode)
                    .build()
                    .start();
        }
    }
}
