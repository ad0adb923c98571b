package dev.liveset.io.nfs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * When a survivor sends the call that costs a host its locks. The server is a script, so unlike {@link DeadHostLocksTest}
 * this needs neither root nor an NFS server.
 */
@Tag("slow")
@Timeout(60)
class DeadHostReportTest {
    private static final int EXCHANGE_ID = 42;
    private static final int CREATE_SESSION = 43;
    private static final int OPERATION_AT = 72;
    private static final int LAST_FRAGMENT = 1 << 31;
    private static final List<String> DEAD = List.of("a.1");

    private interface Step {
        void run(Socket connection) throws IOException;
    }

    private static LockHolder otherHosts;

    @TempDir
    Path root;

    private final List<Integer> calls = new CopyOnWriteArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private ServerSocket server;
    private Path witness;
    private DeadHostLocks locks;
    private volatile List<String> reset = DEAD;
    private volatile Step onFirstCall = connection -> {};
    private volatile Step onSecondCall = connection -> otherHosts.unlock(witness);
    private long nanos;
    private long millisPerLook;
    private int clockReadings;
    private boolean mountsAfterFirstLook;

    @BeforeAll
    static void startOtherHosts() throws IOException {
        otherHosts = new LockHolder();
    }

    @AfterAll
    static void stopOtherHosts() {
        otherHosts.close();
    }

    @BeforeEach
    void loseAHost() throws IOException {
        server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        FakeMachine.named("survivor", root, root).mount(FakeMachine.OPTIONS + ",port=" + server.getLocalPort());
        Path directory = Files.createDirectory(root.resolve(".clients"));
        witness = lockedWitness("a.1", "alpha");
        locks = new DeadHostLocks(root, directory, () -> reset, warnings::add, this::readClock);
        new Thread(this::serve).start();
    }

    @AfterEach
    void stopServer() throws IOException {
        server.close();
    }

    private Path lockedWitness(String name, String host) throws IOException {
        NfsClient client = new NfsClient("Linux NFSv4.1 " + host, "127.0.0.1", server.getLocalPort());
        Path file = Files.writeString(root.resolve(".clients").resolve(name), client.text());
        otherHosts.lock(file);
        return file;
    }

    /** A report reads the clock before and after each look at the witness. */
    private long readClock() {
        if (++clockReadings == 2 && mountsAfterFirstLook) {
            try {
                otherHosts.unlock(witness);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
        nanos += TimeUnit.MILLISECONDS.toNanos(millisPerLook);
        return nanos;
    }

    private void serve() {
        while (!server.isClosed()) {
            try (Socket connection = server.accept()) {
                answer(connection, onFirstCall);
                answer(connection, onSecondCall);
            } catch (IOException e) {
                // The survivor has hung up, or the test is over.
            }
        }
    }

    private void answer(Socket connection, Step before) throws IOException {
        DataInputStream in = new DataInputStream(connection.getInputStream());
        ByteBuffer call = ByteBuffer.wrap(in.readNBytes(in.readInt() ^ LAST_FRAGMENT));
        calls.add(call.getInt(OPERATION_AT));
        before.run(connection);
        // The call's number, the mark of a reply, and then zeros, which mean success at every level.
        ByteBuffer reply = ByteBuffer.allocate(64);
        NfsConnection.put(reply, LAST_FRAGMENT | (reply.capacity() - Integer.BYTES), call.getInt(0), 1);
        connection.getOutputStream().write(reply.array());
    }

    private void assertReleased() {
        assertTrue(locks.isDue(DEAD));
        assertTrue(locks.release());
        assertEquals(List.of(EXCHANGE_ID, CREATE_SESSION), calls);
        assertFalse(locks.isDue(DEAD));
        assertEquals(List.of(), warnings);
    }

    private void assertGivesUp(String reason) {
        for (int attempt = 0; attempt < DeadHostLocks.ATTEMPTS; attempt++) {
            assertEquals(List.of(), warnings);
            assertFalse(locks.release());
        }
        assertFalse(locks.isDue(DEAD));
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.get(0).contains(reason), warnings::toString);
    }

    @Test
    void shouldReportAResetHostBesideOthersAndItsOwnRemovedNamesake() throws IOException {
        lockedWitness("b.1", "beta");
        otherHosts.unlock(lockedWitness("removed.1", "alpha"));

        assertReleased();
    }

    @Test
    void shouldSendNothingForAHostThatHasBootedAgain() throws IOException {
        otherHosts.unlock(witness);
        lockedWitness("a.10", "alpha");

        assertTrue(locks.release());
        assertEquals(List.of(), calls);
    }

    @Test
    void shouldSendNothingUnderANameThatARunningHostHasToo() throws IOException {
        lockedWitness("b.1", "alpha");

        assertGivesUp("two hosts have the client name");
        assertEquals(List.of(), calls);
    }

    @Test
    void shouldSpareAHostThatMountsDuringTheFirstCall() {
        onFirstCall = connection -> otherHosts.unlock(witness);

        assertTrue(locks.release());
        assertEquals(List.of(EXCHANGE_ID), calls);
    }

    @Test
    void shouldSpareAHostThatThePoolNoLongerCallsReset() {
        onFirstCall = connection -> reset = List.of();

        assertFalse(locks.release());
        assertEquals(List.of(EXCHANGE_ID), calls);
    }

    @Test
    void shouldSpareAHostThatMountsWhileTheSurvivorPausesAfterItsLook() {
        millisPerLook = 21;
        mountsAfterFirstLook = true;

        assertTrue(locks.release());
        assertEquals(List.of(EXCHANGE_ID), calls);
    }

    @ParameterizedTest
    @ValueSource(longs = {20, 100})
    void shouldReportOnASlowHost(long millis) {
        millisPerLook = millis;

        assertReleased();
    }

    @Test
    void shouldNotActOnALookThatHasTakenOverHalfASecond() {
        millisPerLook = 501;

        assertGivesUp("may have booted meanwhile");
        assertFalse(calls.contains(CREATE_SESSION));
    }

    @Test
    void shouldWarnIfTheServerKeepsTheLocks() {
        onSecondCall = connection -> {};

        assertGivesUp("does not know the client name 'Linux NFSv4.1 alpha'");
    }

    /** After an ordinary close, the kernel would go on sending the call, and it could arrive after the host's boot. */
    @Test
    void shouldResetTheConnectionWithinASecondOfTheLook() throws InterruptedException {
        BlockingQueue<Boolean> wasResetInTime = new LinkedBlockingQueue<>();
        millisPerLook = 500;
        onSecondCall = connection -> {
            wasResetInTime.add(isResetWithin(connection, 900));
            connection.close();
        };

        // A busy machine may be late in one attempt.
        do {
            assertTrue(locks.isDue(DEAD), "no attempt has ended in time");
            assertFalse(locks.release());
        } while (!wasResetInTime.take());
    }

    private static boolean isResetWithin(Socket connection, int millis) throws IOException {
        connection.setSoTimeout(millis);
        try {
            connection.getInputStream().readAllBytes();
            return false;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (SocketException e) {
            return true;
        }
    }
}
