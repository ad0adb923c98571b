package dev.liveset.io.nfs;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntPredicate;

/** An NFS server on the loopback address that only accepts or refuses each call. */
public final class ScriptedServer implements AutoCloseable {
    private static final int OPERATION_AT = 72;
    private static final int NAME_AT = OPERATION_AT + 16;
    private static final int STATUS_AT = 28;
    private static final int EXCHANGE_ID = 42;
    private static final int CLID_INUSE = 10_017;
    private static final int LAST_FRAGMENT = 1 << 31;

    final List<Integer> calls = new CopyOnWriteArrayList<>();
    final List<String> names = new CopyOnWriteArrayList<>();

    private final ServerSocket socket = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private volatile IntPredicate refuses = operation -> false;

    public ScriptedServer() throws IOException {
        new Thread(this::serve).start();
    }

    public int port() {
        return socket.getLocalPort();
    }

    public void refuse(IntPredicate operations) {
        refuses = operations;
    }

    private void serve() {
        while (!socket.isClosed()) {
            try (Socket connection = socket.accept()) {
                while (true) {
                    answer(connection);
                }
            } catch (IOException e) {
                // The client has hung up, or the test is over.
            }
        }
    }

    private void answer(Socket connection) throws IOException {
        DataInputStream in = new DataInputStream(connection.getInputStream());
        byte[] bytes = in.readNBytes(in.readInt() ^ LAST_FRAGMENT);
        ByteBuffer call = ByteBuffer.wrap(bytes);
        int operation = call.getInt(OPERATION_AT);
        calls.add(operation);
        if (operation == EXCHANGE_ID) {
            names.add(new String(bytes, NAME_AT, call.getInt(NAME_AT - Integer.BYTES), StandardCharsets.ISO_8859_1));
        }
        ByteBuffer reply = ByteBuffer.allocate(64);
        NfsConnection.put(reply, LAST_FRAGMENT | (reply.capacity() - Integer.BYTES), call.getInt(0), 1);
        reply.putInt(STATUS_AT, refuses.test(operation) ? CLID_INUSE : 0);
        connection.getOutputStream().write(reply.array());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
