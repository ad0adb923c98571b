package dev.liveset.io.nfs;

import static dev.liveset.io.nfs.NfsConnection.operation;
import static dev.liveset.io.nfs.NfsConnection.put;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** One boot of a machine that has mounted the export {@code /pool} of the local NFS server. */
final class ScriptedClient implements AutoCloseable {
    private static final int PATIENCE_MILLIS = 30_000;
    private static final int LOCK = 12;
    private static final int LOOKUP = 15;
    private static final int OPEN = 18;
    private static final int PUTROOTFH = 24;
    private static final int SEQUENCE = 53;
    private static final int RECLAIM_COMPLETE = 58;
    private static final String STALE_CLIENTID = "10022";
    private static final int SEQUENCE_RESULT_BYTES = 44;
    private static final int PLAIN_RESULT_BYTES = 8;

    private final String host;
    private final NfsConnection connection;
    private final byte[] id;
    private final byte[] session = new byte[16];
    private int sequence;

    /** Makes the first of the two calls of a mount. */
    ScriptedClient(String host) throws IOException {
        this.host = host;
        connection = new NfsConnection(new NfsClient("Linux NFSv4.1 " + host, "127.0.0.1", 2049));
        id = connection.introduce(PATIENCE_MILLIS);
    }

    /** Ends the mount. Like Linux, it begins again if the server has dropped the id. */
    ScriptedClient mounted() throws IOException {
        try {
            connection.confirm(id, PATIENCE_MILLIS).get(PLAIN_RESULT_BYTES, session);
        } catch (IOException e) {
            if (!e.getMessage().endsWith(STALE_CLIENTID)) {
                throw e;
            }
            close();
            return new ScriptedClient(host).mounted();
        }
        connection.call(2, put(begin(), RECLAIM_COMPLETE, 0));
        return this;
    }

    private ByteBuffer begin() {
        return put(operation(SEQUENCE).put(session), ++sequence, 0, 0, 0);
    }

    private ByteBuffer at(List<String> path) {
        ByteBuffer operations = put(begin(), PUTROOTFH);
        path.forEach(name -> put(put(operations, LOOKUP), name));
        return operations;
    }

    /** Takes a write lock on the whole of an existing file. Returns false if another client has one. */
    boolean lock(String file) throws IOException {
        List<String> path = List.of(("pool/" + file).split("/", -1));
        int depth = path.size() - 1;
        ByteBuffer open = put(put(at(path.subList(0, depth)), OPEN, 0, 3, 0).put(id, 0, 8), "qemu");
        byte[] opened = new byte[16];
        connection
                .call(depth + 3, put(put(open, 0, 0), path.get(depth)))
                .get(SEQUENCE_RESULT_BYTES + (depth + 2) * PLAIN_RESULT_BYTES, opened);
        ByteBuffer lock = put(at(path), LOCK, 2, 0).putLong(0).putLong(-1);
        put(put(put(lock, 1, 0).put(opened), 0).put(id, 0, 8), "qemu of " + file);
        return succeeds(depth + 4, lock, "10010");
    }

    boolean hasSession() throws IOException {
        return succeeds(1, begin(), "10052");
    }

    private boolean succeeds(int count, ByteBuffer operations, String expectedError) throws IOException {
        try {
            connection.call(count, operations);
            return true;
        } catch (IOException e) {
            if (e.getMessage().endsWith(expectedError)) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
