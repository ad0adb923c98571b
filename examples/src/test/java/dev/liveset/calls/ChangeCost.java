package dev.liveset.calls;

import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.member.Member;
import dev.liveset.member.PoolOperations;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * One side of {@code changes.sh}. It uses only the public API, so it runs with the jar of an earlier release too. For
 * each line on standard input, it prints the CPU milliseconds of one change in a pool of four real members.
 */
final class ChangeCost {
    private static final int HOSTS = 4;
    private static final int ROOM = 10_000;
    private static final int CHANGES = 6;

    private static final class InstantHypervisor implements Hypervisor {
        private final Set<VmId> vms = ConcurrentHashMap.newKeySet();

        @Override
        public Set<VmId> running() {
            return Set.copyOf(vms);
        }

        @Override
        public void start(VmRecord vm, Permit permit) {
            vms.add(vm.vm());
        }

        @Override
        public void stop(VmId vm, Permit permit) {
            vms.remove(vm);
        }
    }

    private ChangeCost() {}

    /** The arguments are an empty directory, the number of VMs, and any further settings for each VM. */
    public static void main(String[] arguments) {
        try {
            run(Path.of(arguments[0]), Integer.parseInt(arguments[1]), arguments.length > 2 ? arguments[2] : "");
        } catch (IOException | RuntimeException e) {
            System.err.println("The measurement has failed: " + e);
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0); // A member with running VMs refuses to leave.
    }

    private static void run(Path directory, int vms, String settings) throws IOException {
        List<InstantHypervisor> hypervisors = new ArrayList<>();
        Member member = startPool(directory, hypervisors);
        System.err.println(directory.getFileName() + ": the pool is up");
        PoolOperations operations = member.operations();
        operations
                .restore(IntStream.range(0, vms)
                        .mapToObj(vm -> (vm(vm) + " memory=256 to-run=yes " + settings).strip() + " name=vm" + vm)
                        .toList())
                .join()
                .orThrow();
        System.err.println(directory.getFileName() + ": imported");
        while (hypervisors.stream().mapToInt(one -> one.vms.size()).sum() < vms) {
            CpuMeter.idle(100);
        }
        for (String seen = ""; !seen.equals(member.journal().cursor()); ) {
            seen = member.journal().cursor();
            CpuMeter.idle(3_000);
        }
        System.err.println(directory.getFileName() + ": all VMs run");
        System.out.println("ready");
        BufferedReader turns = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (int turn = 0; turns.readLine() != null; turn++) {
            UUID vm = vm(turn * 997 % vms);
            CpuMeter.Cost cost = CpuMeter.measure(() -> stopAndStart(operations, vm));
            if (cost.outcome() instanceof Exception failure) {
                throw new IllegalStateException(failure);
            }
            System.out.printf("%.0f%n", cost.cpuMillis() / CHANGES);
        }
    }

    private static Void stopAndStart(PoolOperations operations, UUID vm) {
        for (int change = 0; change < CHANGES; change += 2) {
            operations.stop(vm).done().join().orThrow();
            operations.start(vm).done().join().orThrow();
        }
        CpuMeter.idle(500); // The recorder and the journal follow a moment later.
        return null;
    }

    private static Member startPool(Path directory, List<InstantHypervisor> hypervisors) throws IOException {
        List<Member> members = new ArrayList<>();
        for (int host = 1; host <= HOSTS; host++) {
            UUID id = new UUID(1, host);
            InetSocketAddress address = freeAddress();
            InstantHypervisor hypervisor = new InstantHypervisor();
            hypervisors.add(hypervisor);
            Member member = Member.builder()
                    .statefile(directory.resolve("statefile").toString())
                    .createIfMissing("changes", TimingPresets.balanced(), ROOM)
                    .self(id, "h" + host, address)
                    .directory(directory.resolve("h" + host))
                    .shadow()
                    .vms(hypervisor, 4 << 20)
                    .start();
            if (host > 1) {
                members.get(0).admit(id, "h" + host, address).join();
            }
            member.joined().join();
            members.add(member);
        }
        return members.get(0);
    }

    private static InetSocketAddress freeAddress() throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            return (InetSocketAddress) socket.getLocalSocketAddress();
        }
    }

    private static UUID vm(int number) {
        return new UUID(2, number);
    }
}
