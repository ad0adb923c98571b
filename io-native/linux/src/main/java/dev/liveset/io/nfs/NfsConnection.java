package dev.liveset.io.nfs;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ThreadLocalRandom;

/** The two calls with which an NFS 4.1 client announces that it has restarted (RFC 8881, 18.35.4, case 5), as root. */
final class NfsConnection implements AutoCloseable {
    private static final int LONGEST_MESSAGE = 8192;
    private static final int LAST_FRAGMENT = 1 << 31;
    private static final int NFS_PROGRAM = 100_003;
    private static final int AUTH_SYS = 1;
    private static final int EXCHANGE_ID = 42;
    private static final int CREATE_SESSION = 43;
    private static final int DESTROY_SESSION = 44;
    private static final int DESTROY_CLIENTID = 57;
    private static final int SESSION_BYTES = 16;
    private static final int CALLBACK_PROGRAM = 0x4000_0000;

    /** The reserved ports that Linux's own client uses. */
    private static final int FIRST_PORT = 665;

    private static final int LAST_PORT = 1023;
    private static final int PORTS_TO_TRY = 20;

    private final Socket socket = new Socket();
    private final NfsClient client;
    private int calls;

    NfsConnection(NfsClient client) {
        this.client = client;
    }

    /**
     * Connects, and registers the client's name with a new verifier. That leaves its locks alone.
     *
     * @return the new client id and its sequence number, for {@link #confirm}
     */
    byte[] introduce(int timeoutMillis) throws IOException {
        socket.setSoLinger(true, 0); // After the close, the kernel must not go on sending a request.
        socket.setSoTimeout(timeoutMillis);
        bindReservedPort();
        socket.connect(new InetSocketAddress(client.server(), client.port()), timeoutMillis);
        ByteBuffer operation =
                operation(EXCHANGE_ID).putLong(ThreadLocalRandom.current().nextLong());
        // No flags, no state protection, and no name of the implementation.
        ByteBuffer result = call(1, put(put(operation, client.name()), 0, 0, 0));
        if (result.remaining() < 20) {
            throw new IOException("the server's answer is too short");
        }
        byte[] idAndSequence = new byte[12];
        result.get(8, idAndSequence); // It follows the operation's number and status.
        return idAndSequence;
    }

    /** Some servers accept calls only from a port that needs root. Without one, the others still work. */
    private void bindReservedPort() {
        for (int tried = 0; tried < PORTS_TO_TRY && !socket.isBound(); tried++) {
            try {
                socket.bind(new InetSocketAddress(ThreadLocalRandom.current().nextInt(FIRST_PORT, LAST_PORT + 1)));
            } catch (IOException e) {
                // It is in use, or this process is not root.
            }
        }
    }

    /** Creates a session, upon which the server drops everything that the name's previous client has held. */
    ByteBuffer confirm(byte[] idAndSequence, int timeoutMillis) throws IOException {
        socket.setSoTimeout(timeoutMillis);
        ByteBuffer operation = put(operation(CREATE_SESSION).put(idAndSequence), 0);
        for (int channel = 0; channel < 2; channel++) {
            // No padding, the sizes of a request, a reply and a cached one, eight operations, one slot, no RDMA.
            put(operation, 0, LONGEST_MESSAGE, LONGEST_MESSAGE, LONGEST_MESSAGE / 4, 8, 1, 0);
        }
        return call(1, put(operation, CALLBACK_PROGRAM, 1, 0));
    }

    /** Makes both calls for a client that does not exist, and then lets the server forget it. */
    static void rehearse(NfsClient own, int timeoutMillis) throws IOException {
        try (NfsConnection server = new NfsConnection(own.madeUp())) {
            byte[] id = server.introduce(timeoutMillis);
            server.forget(id, server.confirm(id, timeoutMillis));
        }
    }

    private void forget(byte[] idAndSequence, ByteBuffer confirmed) {
        if (confirmed.remaining() < 8 + SESSION_BYTES) {
            return;
        }
        try {
            call(1, operation(DESTROY_SESSION).put(confirmed.slice(8, SESSION_BYTES)));
            call(1, operation(DESTROY_CLIENTID).put(idAndSequence, 0, Long.BYTES));
        } catch (IOException e) {
            // The client holds nothing, and ends with its lease.
        }
    }

    /** Sends a COMPOUND of this many operations, and returns their results. Throws unless all have succeeded. */
    ByteBuffer call(int count, ByteBuffer operations) throws IOException {
        ByteBuffer request = ByteBuffer.allocate(LONGEST_MESSAGE);
        put(request, 0, ++calls, 0, 2, NFS_PROGRAM, 4, 1); // A call of RPC 2 for the procedure 1 of NFS 4.
        put(request, AUTH_SYS, 20, 0, 0, 0, 0, 0, 0, 0); // Root without a machine name or groups, and no verifier.
        put(request, 0, client.minorVersion(), count).put(operations.flip()); // No tag.
        request.putInt(0, LAST_FRAGMENT | request.position() - Integer.BYTES);
        socket.getOutputStream().write(request.array(), 0, request.position());

        DataInputStream in = new DataInputStream(socket.getInputStream());
        int length = in.readInt() ^ LAST_FRAGMENT;
        ByteBuffer reply = ByteBuffer.wrap(in.readNBytes(length < 0 || length > LONGEST_MESSAGE ? 0 : length));
        try {
            // A reply to this call, accepted, with an empty verifier, and carried out.
            for (int expected : new int[] {calls, 1, 0, 0, 0, 0}) {
                if (reply.getInt() != expected) {
                    throw new IOException("the server has rejected the call");
                }
            }
            int status = reply.getInt();
            if (status != 0) {
                throw new IOException("the server has refused with the NFS error " + status);
            }
            reply.getLong(); // The empty tag, and the number of results.
            return reply.slice();
        } catch (BufferUnderflowException e) {
            throw new IOException("the server's answer is malformed", e);
        }
    }

    static ByteBuffer operation(int number) {
        return ByteBuffer.allocate(LONGEST_MESSAGE / 2).putInt(number);
    }

    static ByteBuffer put(ByteBuffer to, int... numbers) {
        for (int number : numbers) {
            to.putInt(number);
        }
        return to;
    }

    static ByteBuffer put(ByteBuffer to, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        return to.putInt(bytes.length).put(bytes).put(new byte[-bytes.length & 3]);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
