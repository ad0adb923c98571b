package dev.liveset.runtime;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.agent.Command;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Measures the time from a power cut to the call that starts the lost VM, on a real CPU and with the timings of the
 * emulated machines. Each pool has three hosts with real sockets and a real file, and loses one host. The argument is
 * the number of pools that lose a member. As many lose their master.
 */
final class FailoverTime {
    private static final Timings TIMINGS = Timings.builder()
            .channels(Duration.ofMillis(333), Duration.ofSeconds(4))
            .watchdog(Duration.ofSeconds(8), Duration.ofSeconds(8))
            .watchdogGranularity(Duration.ofSeconds(1))
            .ioBound(Duration.ofMillis(100))
            .build();
    private static final VmId VM = new VmId(0, 1);
    private static final int HOSTS = 3;
    private static final int FIRST_PORT = 48_700;
    private static final int POOLS_AT_ONCE = 10;

    private final List<LivesetHost> hosts = new ArrayList<>();
    private final List<AtomicBoolean> power = new ArrayList<>();
    /** When each start call was made. */
    private final BlockingQueue<Long> starts = new LinkedBlockingQueue<>();

    private FailoverTime(int port, Path directory) throws IOException {
        List<HostConfig> members = new ArrayList<>();
        for (int host = 1; host <= HOSTS; host++) {
            HostId id = new HostId(String.valueOf(host).repeat(32));
            members.add(new HostConfig(id, "h" + host, List.of(new InetSocketAddress("127.0.0." + host, port))));
        }
        PoolConfig pool =
                new PoolConfig("failover", new Generation("f".repeat(32)), members, TIMINGS, PoolConfig.Mode.STRICT);
        Path statefile = FreshStatefile.in(directory, pool);
        for (int host = 0; host < HOSTS; host++) {
            power.add(new AtomicBoolean(true));
            hosts.add(LivesetHost.builder()
                    .pool(pool, pool.idOf(host))
                    .statefile(FileStatefileVdi.open(statefile))
                    .heartbeat(UdpHeartbeatChannel.open(pool, host))
                    .watchdog(new IdleWatchdog())
                    .hypervisor(new Vms(), 1024)
                    .maxVms(FreshStatefile.MAX_VMS)
                    .stateDirectory(Files.createDirectory(directory.resolve("h" + host)))
                    .build());
        }
    }

    /** A host runs only while its thread invokes it, so it stops as abruptly as after a power cut. */
    private void powerOn(int index) {
        LivesetHost host = hosts.get(index);
        Thread thread = new Thread(() -> {
            var unused = host.startInvoked();
            while (power.get(index).get()) {
                host.invoke(Duration.ofSeconds(1));
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private double seconds(boolean ofMaster) throws Exception {
        for (int host = 0; host < HOSTS; host++) {
            powerOn(host);
        }
        insist(new PoolCommand.EnableHa(true));
        int master = hosts.get(0).status().master();
        int victim = ofMaster ? master : (master + 1) % HOSTS;
        insist(new PoolCommand.DefineVm(new VmRecord(
                VM, "vm", 64, VmRecord.Protection.RESTART, 0, 0, 1L << victim, 0, false, false, null, null)));
        insist(new PoolCommand.StartVm(VM, victim));
        starts.take();
        insist(new PoolCommand.DefineVm(VmRecord.agile(VM, "vm", 64, VmRecord.Protection.RESTART)));
        // The hosts stop hurrying, and the cut falls anywhere in their cycles.
        TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextLong(3_000, 6_000));
        long cutNanos = System.nanoTime();
        power.get(victim).set(false);
        long startNanos = starts.take();
        power.forEach(on -> on.set(false));
        return (startNanos - cutNanos) / 1e9;
    }

    private void insist(PoolCommand command) throws Exception {
        while (hosts.get(0).submit(new Command.ForPool(command)).get().status() != CommandResult.Status.DONE) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    public static void main(String[] arguments) throws Exception {
        int pools = Integer.parseInt(arguments[0]);
        Path directory = Files.createTempDirectory(Path.of("/dev/shm"), "failover");
        ExecutorService threads = Executors.newFixedThreadPool(POOLS_AT_ONCE);
        List<Future<Double>> results = new ArrayList<>();
        for (int pool = 0; pool < 2 * pools; pool++) {
            int port = FIRST_PORT + pool;
            boolean ofMaster = pool % 2 == 1;
            Path own = Files.createDirectory(directory.resolve("pool" + pool));
            results.add(threads.submit(() -> new FailoverTime(port, own).seconds(ofMaster)));
        }
        long watchdogNanos = TIMINGS.watchdogTimeoutNanos();
        System.out.printf(Locale.ROOT, "floor: %.2f s%n", (watchdogNanos + TIMINGS.marginNanos(watchdogNanos)) / 1e9);
        for (int kind = 0; kind < 2; kind++) {
            double[] seconds = new double[pools];
            for (int pool = 0; pool < pools; pool++) {
                seconds[pool] = results.get(2 * pool + kind).get();
            }
            Arrays.sort(seconds);
            System.out.printf(
                    Locale.ROOT,
                    "%s: median %.2f s, from %.2f to %.2f s%n",
                    kind == 0 ? "member" : "master",
                    seconds[pools / 2],
                    seconds[0],
                    seconds[pools - 1]);
        }
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        }
        System.exit(0);
    }

    private final class Vms implements Hypervisor {
        private final Set<VmId> running = ConcurrentHashMap.newKeySet();

        @Override
        public Set<VmId> running() {
            return running;
        }

        @Override
        public void start(VmRecord vm, Permit permit) {
            starts.add(System.nanoTime());
            running.add(vm.vm());
        }

        @Override
        public void stop(VmId vm, Permit permit) {
            running.remove(vm);
        }
    }
}
