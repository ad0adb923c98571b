package dev.liveset.member;

import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.member.control.Replies;
import dev.liveset.member.control.SocketServer;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;

/**
 * Measures what a {@link PoolClient} costs over its socket. The arguments are an empty directory, and the numbers of
 * hosts and VMs in the view.
 */
final class ClientTime {
    private ClientTime() {}

    private static final class NoVms implements Hypervisor {
        @Override
        public Set<VmId> running() {
            return Set.of();
        }

        @Override
        public void start(VmRecord vm, Permit permit) {}

        @Override
        public void stop(VmId vm, Permit permit) {}
    }

    /** The command changes nothing, so the wait for the next statefile write does not hide the difference. */
    private static void commands(Path directory) {
        try (Member member = Member.builder()
                        .statefile(directory.resolve("statefile").toString())
                        .self(new UUID(1, 1), "h1", new InetSocketAddress(InetAddress.getLoopbackAddress(), 21794))
                        .createIfMissing("client", TimingPresets.fast(), 10)
                        .directory(directory)
                        .vms(new NoVms(), 1024)
                        .shadow()
                        .controlSocket()
                        .join()
                        .join();
                PoolClient client = PoolClient.connect(directory)) {
            for (Pool pool : new Pool[] {member, client}) {
                print(
                        "command of " + pool.getClass().getSimpleName(),
                        200,
                        () -> pool.operations().tolerate(0).join().orThrow());
            }
        }
    }

    /** Includes reading the statefile, and all that the server computes. */
    private static void views(Path directory, ViewTime pool, int vms) {
        SocketServer server = SocketServer.open(directory, request -> {
            try {
                return Replies.of(ViewText.write(pool.view()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        try (server;
                PoolClient client = PoolClient.connect(directory)) {
            print("client's view of " + vms + " VMs", 20, () -> client.view().join());
        }
    }

    private static void print(String what, int rounds, Runnable call) {
        long[] nanos = new long[rounds];
        for (int round = 0; round < 3 * rounds; round++) { // The last rounds overwrite the warm-up.
            long begun = System.nanoTime();
            call.run();
            nanos[round % rounds] = System.nanoTime() - begun;
        }
        Arrays.sort(nanos);
        System.out.printf(Locale.ROOT, "%s: median %.2f ms%n", what, nanos[rounds / 2] / 1e6);
    }

    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        int vms = Integer.parseInt(arguments[2]);
        commands(Files.createDirectories(directory.resolve("commands")));
        views(
                Files.createDirectories(directory.resolve("views")),
                new ViewTime(Integer.parseInt(arguments[1]), vms, directory.resolve("view.statefile")),
                vms);
    }
}
