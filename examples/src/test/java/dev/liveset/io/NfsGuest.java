package dev.liveset.io;

import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.statefile.StatefileVdi;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs in the machine of {@code NfsGuestTest}, and mounts its export through a relay that can hold back large reads. */
public final class NfsGuest {
    private static final int PAGE = StatefileVdi.ALIGNMENT_BYTES;
    private static final int LARGE = 8 * PAGE;
    private static final int ROUNDS = 300;
    private static final int NFS_PORT = 2049;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletableFuture<Void> readIsHeld = new CompletableFuture<>();
    private volatile CompletableFuture<Void> release = CompletableFuture.completedFuture(null);

    private NfsGuest() {}

    public static void main(String[] args) {
        try {
            new NfsGuest().run();
        } catch (Exception e) {
            say(e.toString());
        }
        System.exit(0);
    }

    private void run() throws Exception {
        ServerSocket relay = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        threads.execute(() -> relay(relay));
        shell("/bin/busybox mount -t nfs4 -o vers=4.1,hard,addr=127.0.0.1,clientaddr=127.0.0.1,port="
                + relay.getLocalPort() + " 127.0.0.1:/ /share");
        try (StatefileVdi disk = FileStatefileVdi.open(Path.of("/share/statefile"))) {
            shell("/bin/busybox dd if=/dev/zero of=/export/filler bs=4096 count=512");
            say("full export: " + overlappingWrites(disk));
            Files.delete(Path.of("/export/filler"));
            say("with room again: " + overlappingWrites(disk));

            release = new CompletableFuture<>();
            Future<?> slow = threads.submit(() -> {
                disk.read(1 << 20, buffer(LARGE));
                return null;
            });
            readIsHeld.get();
            say("beside a slow read: " + outcome(heartbeat(disk, 1), 20));
            release.complete(null);
            slow.get();

            shell("echo 0 >/proc/fs/nfsd/threads");
            Future<Boolean> waiting = heartbeat(disk, 2);
            say("without the server: " + outcome(waiting, 3));
            shell("/bin/sh /tmp/serve");
            say("after its restart: " + outcome(waiting, 120));
        }
    }

    private String overlappingWrites(StatefileVdi disk) throws Exception {
        Future<Integer> other = threads.submit(() -> acceptedWrites(disk, 1 << 20));
        int accepted = acceptedWrites(disk, 3 << 20) + other.get();
        return accepted + " of " + 2 * ROUNDS + " writes returned";
    }

    private static int acceptedWrites(StatefileVdi disk, long offset) {
        ByteBuffer page = buffer(PAGE);
        int accepted = ROUNDS;
        for (int round = 1; round <= ROUNDS; round++) {
            try {
                disk.write(offset, page.clear().putInt(0, round));
            } catch (IOException e) {
                accepted--;
            }
        }
        return accepted;
    }

    /** Writes a page and reads it back. The result says whether the client and the server both have it. */
    private Future<Boolean> heartbeat(StatefileVdi disk, int number) {
        return threads.submit(() -> {
            disk.write(0, buffer(PAGE).putInt(0, number));
            ByteBuffer read = buffer(PAGE);
            disk.read(0, read);
            try (RandomAccessFile stored = new RandomAccessFile("/export/statefile", "r")) {
                return read.getInt(0) == number && stored.readInt() == number;
            }
        });
    }

    private static String outcome(Future<Boolean> heartbeat, int seconds) throws Exception {
        try {
            return heartbeat.get(seconds, TimeUnit.SECONDS) ? "the heartbeat is stored" : "the heartbeat is lost";
        } catch (TimeoutException e) {
            return "the heartbeat waits";
        }
    }

    private void relay(ServerSocket relay) {
        while (!relay.isClosed()) {
            try (Socket client = relay.accept();
                    Socket server = new Socket(InetAddress.getLoopbackAddress(), NFS_PORT)) {
                client.setTcpNoDelay(true);
                server.setTcpNoDelay(true);
                var unused = threads.submit(() -> {
                    try (server) {
                        return client.getInputStream().transferTo(server.getOutputStream());
                    }
                });
                relayReplies(new DataInputStream(server.getInputStream()), client.getOutputStream());
            } catch (IOException e) {
                // The server is down, and the client will connect again.
            }
        }
    }

    /** Each reply begins with its length, in the lower 31 bits of four bytes. */
    private void relayReplies(DataInputStream from, OutputStream to) throws IOException {
        while (true) {
            int header = from.readInt();
            byte[] reply = ByteBuffer.allocate(Integer.BYTES + (header & Integer.MAX_VALUE))
                    .putInt(header)
                    .array();
            from.readFully(reply, Integer.BYTES, reply.length - Integer.BYTES);
            if (reply.length > LARGE && !release.isDone()) {
                var unused = release.thenRun(() -> send(reply, to));
                readIsHeld.complete(null);
            } else {
                send(reply, to);
            }
        }
    }

    private synchronized void send(byte[] reply, OutputStream to) {
        try {
            to.write(reply);
        } catch (IOException e) {
            // The client repeats its request on a new connection.
        }
    }

    private static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocateDirect(bytes + PAGE).alignedSlice(PAGE).slice(0, bytes);
    }

    private static void shell(String command) throws IOException, InterruptedException {
        if (new ProcessBuilder("/bin/sh", "-c", command).inheritIO().start().waitFor() != 0) {
            throw new IOException("failed: " + command);
        }
    }

    private static void say(String line) {
        System.out.println("guest: " + line);
    }
}
