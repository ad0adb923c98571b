package org.example.qemu;

import dev.liveset.VmId;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmState;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Both halves of a live migration, which talk over one connection. The receiver stays paused until the source's QEMU has
 * ended, so the guest never runs twice, wherever the connection breaks.
 *
 * <pre>
 *  source                          destination
 *  the VM's id and arguments -->   starts a paused receiver, and answers
 *  the memory, in chunks     -->   answers when the receiver has loaded it
 *  kills its QEMU, says "go" -->   resumes the guest, and answers
 * </pre>
 */
final class Migration {
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final long UNLIMITED_BYTES_PER_SECOND = 1L << 40;

    private final Socket peer;
    private final DataInputStream in;
    private final DataOutputStream out;

    Migration(Socket peer) throws IOException {
        this.peer = peer;
        peer.setSoTimeout(Deadline.SECONDS * 1000);
        peer.setTcpNoDelay(true);
        in = new DataInputStream(peer.getInputStream());
        out = new DataOutputStream(peer.getOutputStream());
    }

    /** After a failure before the kill, the guest resumes here: by itself, or at the next {@link Guest#look}. */
    VmState send(Guest guest, VmMove order) throws Exception {
        if (!guest.status().equals("running")) {
            throw new IOException("the guest is not running");
        }
        out.writeUTF(guest.id.toString());
        out.writeUTF(String.join("\n", guest.arguments()));
        awaitAnswer();
        sendMemory(guest, System.nanoTime() + order.within().toNanos() / 10 * 9);
        awaitAnswer();
        guest.end(VmState.GONE);
        out.writeUTF("go");
        awaitAnswer();
        guest.set(VmState.MIGRATED);
        return VmState.MIGRATED;
    }

    private void sendMemory(Guest guest, long deadlineNanos) throws Exception {
        // By default, QEMU sends at most 128 MiB/s, and never slows down a guest that changes more than that.
        guest.call("migrate-set-parameters", Map.of("max-bandwidth", UNLIMITED_BYTES_PER_SECOND));
        Map<String, ?> throttle = Map.of("capability", "auto-converge", "state", true);
        guest.call("migrate-set-capabilities", Map.of("capabilities", List.of(throttle)));
        Files.deleteIfExists(guest.file("out"));
        try (ServerSocketChannel local = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            local.bind(UnixDomainSocketAddress.of(guest.file("out")));
            guest.call("migrate", Map.of("uri", "unix:" + guest.file("out")));
            try (SocketChannel stream = Deadline.on(local, local::accept)) {
                InputStream memory = Channels.newInputStream(stream);
                byte[] chunk = new byte[CHUNK_BYTES];
                for (int length = 0; length >= 0; ) {
                    if (System.nanoTime() - deadlineNanos > 0) {
                        throw new IOException("the guest changes its memory faster than it can be sent");
                    }
                    int read = Deadline.on(stream, () -> memory.read(chunk));
                    length = Deadline.on(peer, () -> {
                        out.writeInt(read); // -1 at the end
                        out.write(chunk, 0, Math.max(0, read));
                        return read;
                    });
                }
            }
        }
    }

    private void awaitAnswer() throws IOException {
        String refusal = in.readUTF();
        if (!refusal.isEmpty()) {
            throw new IOException("the destination says: " + refusal);
        }
    }

    /** Serves one source. A failure goes back to it, so that the pool can say why the migration has failed. */
    void receive(Function<VmId, Guest> guests) throws IOException {
        Guest guest = guests.apply(VmId.parse(in.readUTF()));
        List<String> arguments = in.readUTF().lines().toList();
        try {
            guest.alone(() -> receive(guest, arguments));
            out.writeUTF("");
        } catch (Exception e) {
            out.writeUTF(e.toString());
        }
    }

    private VmState receive(Guest guest, List<String> arguments) throws Exception {
        if (guest.isAlive()) {
            throw new IOException("the VM is here already");
        }
        Files.writeString(guest.file("arriving"), "");
        try {
            Process qemu = guest.launch(VmState.ARRIVING, arguments, "-S", "-incoming", "fd:0");
            out.writeUTF("");
            try (OutputStream memory = qemu.getOutputStream()) {
                for (int length = in.readInt(); length >= 0; length = in.readInt()) {
                    memory.write(in.readNBytes(Math.min(length, CHUNK_BYTES)));
                }
            }
            while (guest.status().equals("inmigrate")) { // QEMU exits if it cannot load the memory.
                qemu.waitFor(5, TimeUnit.MILLISECONDS);
            }
            out.writeUTF("");
            in.readUTF();
            guest.call("cont", Map.of());
        } catch (Exception e) {
            guest.end(VmState.GONE);
            throw e;
        }
        Files.delete(guest.file("arriving"));
        guest.set(VmState.RUNNING);
        return VmState.RUNNING;
    }
}
