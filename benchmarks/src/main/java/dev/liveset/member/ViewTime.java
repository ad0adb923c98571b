package dev.liveset.member;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.HostSet;
import dev.liveset.Phase;
import dev.liveset.PoolConfig;
import dev.liveset.PoolState;
import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.agent.PoolStatus;
import dev.liveset.codec.PoolCodec;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.StatefileStore;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.ClaimState;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.RegionKind;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Measures the CPU time of a view of a large pool, without the wait for the disk. The arguments are the numbers
 * of hosts and VMs.
 */
final class ViewTime {
    private static final int ROUNDS = 20;
    private static final long EPOCH = Permit.epoch(1, 0);
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final PoolConfig pool;
    private final List<VmRecord> vms = new ArrayList<>();
    private final Path statefile;
    private final Observations observations = new Observations(System::currentTimeMillis);

    ViewTime(int hosts, int vmCount, Path statefile) throws IOException {
        this.statefile = statefile;
        List<HostConfig> members = IntStream.range(0, hosts)
                .mapToObj(host -> new HostConfig(HostId.of(new UUID(1, host)), "h" + host, List.of()))
                .toList();
        pool = new PoolConfig(
                "view", new Generation("f".repeat(32)), members, TimingPresets.balanced(), PoolConfig.Mode.STRICT);
        Random random = new Random(39);
        for (int vm = 0; vm < vmCount; vm++) {
            VmId id = new VmId(random.nextLong(), random.nextLong());
            vms.add(VmRecord.agile(id, "vm" + vm, 512L * (1 + random.nextInt(24)), VmRecord.Protection.RESTART)
                    .withDesired(true)
                    .withAssignment(new Permit(EPOCH, vm + 1, vm % hosts, 1)));
        }
        try (RandomAccessFile file = new RandomAccessFile(statefile.toFile(), "rw")) {
            file.setLength(StatefileFormat.sizeBytes(pool, vmCount));
        }
        try (StatefileVdi disk = FileStatefileVdi.open(statefile)) {
            StatefileFormat.format(disk, pool, vmCount, PoolKeys.none());
            for (int host = 0; host < hosts; host++) {
                writeManifest(disk, host);
            }
        }
    }

    private void writeManifest(StatefileVdi disk, int host) throws IOException {
        long memoryMib = vms.stream().mapToLong(VmRecord::memoryMib).sum() * 3 / 2 / pool.hostCount();
        List<Claim> claims = vms.stream()
                .filter(vm -> vm.assignment().host() == host)
                .map(vm -> new Claim(vm.vm(), vm.assignment(), ClaimState.RUNNING))
                .toList();
        try (StatefileStore store = new StatefileStore(new PoolCodec(pool, host), 1, disk)) {
            store.writeManifest(new Manifest(host, 1, 2, 0, host, true, 17_000, EPOCH, memoryMib, claims, List.of()));
        }
    }

    private List<Manifest> read() throws IOException {
        try (StatefileVdi disk = FileStatefileVdi.open(statefile);
                StatefileStore store = new StatefileStore(new PoolCodec(pool, 1), 0, disk)) {
            return IntStream.range(0, pool.hostCount())
                    .mapToObj(host -> (Manifest)
                            store.readRegion(host, RegionKind.MANIFEST).content())
                    .toList();
        }
    }

    /** The observer is not the master, so it has to calculate the capacity itself. */
    private PoolStatus status(int lostHosts) {
        long live = HostSet.firstHosts(pool.hostCount() - lostHosts);
        PoolTable table = new PoolTable(EPOCH, 1, true, 1, List.of(), vms);
        return new PoolStatus(
                1,
                Phase.STARTED,
                PoolState.ACTIVE,
                live,
                live,
                live,
                live,
                0,
                true,
                false,
                0,
                true,
                1,
                -1,
                table,
                List.of(),
                true);
    }

    private PoolView view(PoolStatus status, List<Manifest> manifests) {
        PoolPicture picture = new PoolPicture(pool, status, manifests);
        return ComputedExplanations.view(
                pool.idOf(1).uuid(), picture, observations.snapshot(picture, host -> List.of(), List.of()), "");
    }

    PoolView view() throws IOException {
        return view(status(0), read());
    }

    private void measure(int lostHosts) throws IOException {
        PoolStatus status = status(lostHosts);
        long[][] nanos = new long[3][ROUNDS];
        int problems = 0;
        for (int round = 0; round < 3 * ROUNDS; round++) { // The last rounds overwrite the warm-up.
            long begun = THREADS.getCurrentThreadCpuTime();
            List<Manifest> manifests = read();
            long read = THREADS.getCurrentThreadCpuTime();
            PoolView view = view(status, manifests);
            long built = THREADS.getCurrentThreadCpuTime();
            problems = view.problems().size();
            nanos[0][round % ROUNDS] = read - begun;
            nanos[1][round % ROUNDS] = built - read;
            nanos[2][round % ROUNDS] = THREADS.getCurrentThreadCpuTime() - built;
        }
        System.out.printf(
                Locale.ROOT,
                "%d hosts lost: read %.1f ms, hosts and VMs %.1f ms, capacity and %d problems %.1f ms%n",
                lostHosts,
                medianMillis(nanos[0]),
                medianMillis(nanos[1]),
                problems,
                medianMillis(nanos[2]));
    }

    private static double medianMillis(long[] nanos) {
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1e6;
    }

    public static void main(String[] arguments) throws IOException {
        int hosts = Integer.parseInt(arguments[0]);
        Path statefile = Files.createTempFile("view", ".statefile");
        try {
            ViewTime run = new ViewTime(hosts, Integer.parseInt(arguments[1]), statefile);
            run.measure(0);
            run.measure((hosts + 9) / 10);
        } finally {
            Files.delete(statefile);
        }
    }
}
