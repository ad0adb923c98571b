package dev.liveset.io.nfs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Runs in the namespace of {@link DeadHostLocksTest}. In each story, a host with a locked image falls silent. The
 * survivor reads the exported directory itself, and its calls go through a relay that can act between any two messages.
 */
final class DeadHostStories {
    private static final int MESSAGES = 4;
    private static final int STATUS_AT = 24;
    private static final int CLID_INUSE = 10_017;
    private static final int ROUNDS = DeadHostLocks.ATTEMPTS + 1;

    private interface Step {
        void run() throws Exception;
    }

    private final String name;
    private final String image;
    private final Path witness;
    private final FakeMachine survivor;
    private final ScriptedClient survivorsMount;
    private final ScriptedClient dead;
    private final ServerSocket relay = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private final AtomicInteger messages = new AtomicInteger();
    private final List<String> warnings = new ArrayList<>();
    private final Map<Integer, List<Step>> steps = new HashMap<>();
    private final AtomicLong clock = new AtomicLong();
    private final DeadHostLocks locks;

    private Step afterFirstLook = () -> {};
    private int readings;
    private volatile List<String> reset;
    private volatile boolean isServerSilent;
    private volatile boolean isRefused;
    private volatile long nanosPerLook;
    private volatile int sourcePort;
    private volatile ScriptedClient booting;
    private volatile ScriptedClient booted;

    private DeadHostStories(Path work, String name) throws IOException {
        this.name = name;
        Path shared = work.resolve("pool");
        image = Files.createFile(shared.resolve(name + ".img")).getFileName().toString();
        survivor = FakeMachine.named("survivor", work.resolve(name), shared);
        survivor.mount(FakeMachine.OPTIONS + ",port=" + relay.getLocalPort());
        witness = Files.createDirectories(shared.resolve(".clients")).resolve(name + ".1");
        publish(name);
        survivorsMount = new ScriptedClient("survivor-of-" + name).mounted();
        dead = new ScriptedClient(name).mounted();
        assertTrue(dead.lock(image) && dead.lock(shared.relativize(witness).toString()));
        assertFalse(survivorsMount.lock(image));
        reset = List.of(name + ".1");
        locks = new DeadHostLocks(survivor.root(), witness.getParent(), () -> reset, warnings::add, this::readClock);
        new Thread(this::relay).start();
    }

    /** A report reads the clock before and after each look at the witness. */
    private long readClock() {
        try {
            if (++readings == 2) {
                afterFirstLook.run();
            }
        } catch (Exception e) {
            throw new AssertionError(e);
        }
        return clock.addAndGet(nanosPerLook);
    }

    private void publish(String host) throws IOException {
        Files.writeString(witness, new NfsClient("Linux NFSv4.1 " + host, "127.0.0.1", relay.getLocalPort()).text());
    }

    public static void main(String[] arguments) {
        try {
            play(Path.of(arguments[0]));
            System.out.println("All stories have passed.");
        } catch (Exception | AssertionError e) {
            e.printStackTrace(System.out);
        }
        System.exit(0);
    }

    private static void play(Path work) throws Exception {
        DeadHostStories bystander = new DeadHostStories(work, "bystander");
        new DeadHostStories(work, "examined").isLeftAloneByATrial(work.resolve("recovery"));
        new DeadHostStories(work, "dead").releasesTheLocksOfADeadHost();
        for (int first = -1; first <= MESSAGES; first++) {
            for (int second = first; second <= 2 * MESSAGES; second++) {
                new DeadHostStories(work, "booting" + first + "to" + second).sparesAHostThatMountsAt(first, second);
            }
        }

        DeadHostStories unproven = new DeadHostStories(work, "unproven");
        unproven.reset = List.of();
        unproven.waitsForTheLease(null);

        DeadHostStories joining = new DeadHostStories(work, "joining");
        joining.at(1, () -> joining.reset = List.of());
        joining.waitsForTheLease(null);

        DeadHostStories older = new DeadHostStories(work, "older");
        Files.delete(older.witness);
        older.waitsForTheLease(null);

        DeadHostStories twin = new DeadHostStories(work, "twin");
        twin.publish("survivor");
        twin.waitsForTheLease("the same name");

        DeadHostStories third = new DeadHostStories(work, "third");
        DeadHostStories namesake = new DeadHostStories(work, "namesake");
        namesake.publish("third");
        namesake.waitsForTheLease("two hosts have the client name");
        third.assertUntouched();

        DeadHostStories reinstalled = new DeadHostStories(work, "reinstalled");
        Files.copy(reinstalled.witness, reinstalled.witness.resolveSibling("removed.1"));
        reinstalled.releasesTheLocksOfADeadHost();

        DeadHostStories paused = new DeadHostStories(work, "paused");
        paused.nanosPerLook = 600_000_000;
        paused.waitsForTheLease("may have booted meanwhile");

        DeadHostStories slow = new DeadHostStories(work, "slow");
        slow.nanosPerLook = 100_000_000;
        slow.releasesTheLocksOfADeadHost();

        DeadHostStories overtaken = new DeadHostStories(work, "overtaken");
        overtaken.nanosPerLook = 100_000_000;
        overtaken.afterFirstLook = () -> {
            overtaken.beginMount();
            overtaken.endMount();
        };
        overtaken.report();
        assertEquals(MESSAGES / 2, overtaken.messages.get(), "the second call was sent after a pause");

        DeadHostStories refused = new DeadHostStories(work, "refused");
        refused.isRefused = true;
        refused.waitsForTheLease("refused with the NFS error " + CLID_INUSE);

        DeadHostStories old = new DeadHostStories(work, "old");
        old.survivor.mount(FakeMachine.OPTIONS.replace("4.1", "4.0"));
        old.waitsForTheLease("before 4.1");

        DeadHostStories renamed = new DeadHostStories(work, "renamed");
        renamed.publish("unknown");
        renamed.waitsForTheLease("does not know the client name");

        DeadHostStories kerberos = new DeadHostStories(work, "kerberos");
        kerberos.survivor.mount(FakeMachine.OPTIONS.replace("sec=sys", "sec=krb5"));
        kerberos.waitsForTheLease("Kerberos");

        DeadHostStories unanswered = new DeadHostStories(work, "unanswered");
        unanswered.isServerSilent = true;
        unanswered.waitsForTheLease("timed out");

        bystander.assertUntouched();
    }

    /** The trial comes from the very machine that has the locks. */
    private void isLeftAloneByATrial(Path recovery) throws IOException {
        FakeMachine own = FakeMachine.named(name, survivor.root(), survivor.shared());
        List<Path> before = records(recovery);
        assertTrue(before.toString().contains(name), before::toString);
        for (String version : List.of("4.1", "4.2")) {
            own.mount(FakeMachine.OPTIONS.replace("4.1", version));
            assertEquals(
                    Map.of(),
                    new ReportObstacles(own.root()).ofShares(NfsClient.mounts(own.root()), List.of(), Map.of()));
        }
        assertEquals(before, records(recovery));
        assertUntouched();
    }

    /** The server would wait for each of these clients after a restart. */
    private static List<Path> records(Path recovery) throws IOException {
        try (Stream<Path> files = Files.walk(recovery)) {
            return files.sorted().toList();
        }
    }

    private void releasesTheLocksOfADeadHost() throws Exception {
        report();
        assertEquals(MESSAGES, messages.get());
        assertTrue(sourcePort < 1024, "the calls have come from the port " + sourcePort);
        assertTrue(survivorsMount.lock(image), warnings::toString);
        assertFalse(dead.hasSession());
        assertEquals(List.of(), warnings);
        beginMount();
        endMount();
        assertTrue(booted.hasSession());
    }

    /**
     * The two calls of the machine's mount come before these messages of the survivor, or before its start at -1. The
     * pool does not learn of the boot, as when the daemon is disabled there.
     */
    private void sparesAHostThatMountsAt(int first, int second) throws Exception {
        at(first, this::beginMount);
        at(second, this::endMount);
        runSteps(-1);
        report();
        for (int unsent = 0; unsent <= second; unsent++) {
            runSteps(unsent);
        }
        report();
        assertTrue(booted.hasSession(), name);
        assertFalse(survivorsMount.lock(name + ".new"), name);
        assertTrue(survivorsMount.lock(image), name);
        assertTrue(second >= 0 || messages.get() == 0, "a call was sent for a machine that had booted");
    }

    private void beginMount() throws IOException {
        booting = new ScriptedClient(name);
    }

    private void endMount() throws IOException {
        booted = booting.mounted();
        Files.createFile(survivor.shared().resolve(name + ".new"));
        assertTrue(booted.lock(name + ".new"));
    }

    /** @param reason null if nothing must be said */
    private void waitsForTheLease(String reason) throws Exception {
        report();
        assertUntouched();
        assertEquals(reason == null ? 0 : 1, warnings.size(), warnings::toString);
        assertTrue(reason == null || warnings.get(0).contains(reason), warnings::toString);
    }

    private void assertUntouched() throws IOException {
        assertTrue(dead.hasSession(), name);
        assertFalse(survivorsMount.lock(image), name);
    }

    private synchronized void at(int message, Step step) {
        steps.computeIfAbsent(message, any -> new ArrayList<>()).add(step);
    }

    private synchronized void runSteps(int message) throws Exception {
        for (Step step : steps.getOrDefault(message, List.of())) {
            step.run();
        }
        steps.remove(message);
    }

    private void report() {
        for (int round = 0; round < ROUNDS; round++) {
            locks.release();
        }
    }

    private void relay() {
        while (true) {
            try (Socket client = relay.accept();
                    Socket server = new Socket(InetAddress.getLoopbackAddress(), 2049)) {
                sourcePort = client.getPort();
                while (!isServerSilent) {
                    pass(client, server);
                    pass(server, client);
                }
                client.getInputStream().readAllBytes();
            } catch (IOException e) {
                // The survivor has hung up.
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }
    }

    private void pass(Socket from, Socket to) throws Exception {
        DataInputStream in = new DataInputStream(from.getInputStream());
        int header = in.readInt();
        byte[] body = in.readNBytes(header & Integer.MAX_VALUE);
        int message = messages.getAndIncrement();
        runSteps(message);
        if (isRefused && message % 2 == 1) {
            ByteBuffer.wrap(body).putInt(STATUS_AT, CLID_INUSE);
        }
        to.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + body.length)
                        .putInt(header)
                        .put(body)
                        .array());
    }
}
