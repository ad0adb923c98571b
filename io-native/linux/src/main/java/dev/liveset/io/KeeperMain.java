package dev.liveset.io;

import dev.liveset.io.machine.Libc;
import dev.liveset.io.machine.PageMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The keeper process. If it is armed and not fed in time, it kills a process group with SIGKILL. It stays armed if the
 * host closes its end of the pipe.
 *
 * <p>The keeper runs in its own session, ignores SIGTERM, and locks its memory in RAM if permitted. It needs neither a
 * disk nor another process in order to kill.
 */
final class KeeperMain {
    private static final int STDIN = 0;
    private static final int STDOUT = 1;
    private static final short POLLIN = 1;
    private static final int READ_BYTES = 64 * KeeperFrame.SIZE_BYTES;
    private static final int POLL_AT = READ_BYTES;
    private static final int ANSWER_AT = READ_BYTES + 64;
    private static final int MCL_CURRENT_ON_FAULT = 1 | 4;
    /**
     * How often a keeper that has lost its host checks whether the process group has exited. The group ID could then be
     * reused by other processes, which must not be killed.
     */
    private static final long ORPHAN_CHECK_NANOS = 20_000_000L;

    private static final long MILLI = 1_000_000L;
    private static final long KILLING_NANOS = 10_000 * MILLI;
    private static final int EXIT_OUTLIVED = 1;
    private static final int EXIT_WRONG_START = 2;

    /** The argument that means "no evidence file". */
    static final String NO_EVIDENCE = "-";

    /**
     * The system property that says whether a later host process may take over this keeper. If so, the keeper waits for
     * that process until its deadline.
     */
    static final String WAITS = "liveset.keeper.waits";

    /**
     * The process groups of the host's processes, newest first. A group is dropped once it has exited, because its ID
     * may be reused.
     */
    private final List<ProcessGroup> groups;

    private final List<ControlGroup> vms;
    private final KeeperTimer timer = new KeeperTimer();
    private final PageMemory memory = new PageMemory(2 * READ_BYTES);
    private final ByteBuffer buffer = memory.buffer();
    private int received;

    private KeeperMain(List<ProcessGroup> groups, List<ControlGroup> vms) {
        this.groups = new ArrayList<>(groups);
        this.vms = vms;
    }

    /**
     * Arguments: the comma-separated process groups, the host's own first; the evidence file; then the control groups
     * of VMs.
     */
    public static void main(String[] arguments) throws InterruptedException {
        List<ProcessGroup> groups = Stream.of(arguments[0].split(",", -1))
                .map(id -> new ProcessGroup(Integer.parseInt(id)))
                .toList();
        ProcessGroup group = groups.get(0);
        Path evidence = arguments[1].equals(NO_EVIDENCE) ? null : Path.of(arguments[1]);
        List<ControlGroup> vms = Stream.of(arguments)
                .skip(2)
                .map(Path::of)
                .map(ControlGroup::new)
                .toList();
        Libc.require();
        boolean detached = detach() && Libc.getpgid(0) != group.id();
        if (!detached || !group.exists()) {
            System.err.println(
                    detached
                            ? "process group " + group.id() + " does not exist"
                            : "it could not start a session of its own");
            System.exit(EXIT_WRONG_START);
        }
        KeeperMain keeper = new KeeperMain(groups, vms);
        keeper.send(KeeperFrame.HELLO, 0, System.nanoTime(), 0);
        System.exit(keeper.keep(evidence));
    }

    private static boolean detach() {
        for (int signal : new int[] {Libc.SIGHUP, Libc.SIGINT, Libc.SIGTERM}) {
            Libc.signal(signal, Libc.SIG_IGN);
        }
        writeQuietly(Path.of("/proc/self/oom_score_adj"), "-1000");
        Libc.mlockall(MCL_CURRENT_ON_FAULT); // Without permission to lock, the keeper may be paged out.
        return Libc.setsid() > 0 && Libc.fcntl(STDOUT, Libc.F_SETFL, Libc.O_NONBLOCK) == 0;
    }

    private int keep(Path evidence) throws InterruptedException {
        while (!timer.mustKill(System.nanoTime())) {
            groups.removeIf(group -> !group.exists());
            boolean isOver = groups.isEmpty() && vms.isEmpty() && !Boolean.getBoolean(WAITS);
            if (timer.finished() || (!timer.connected() && isOver)) {
                return 0;
            }
            if (timer.connected()) {
                receive(timer.armed() ? millisUntil(timer.deadlineNanos()) : -1);
            } else {
                long left = timer.deadlineNanos() - System.nanoTime();
                Thread.sleep(Math.max(0, Math.min(left, ORPHAN_CHECK_NANOS)) / MILLI);
                receive(0); // A new host process may have opened the other end.
            }
        }
        if (groups.isEmpty() && vms.isEmpty()) {
            return 0;
        }
        int killed = groups.isEmpty() ? 0 : groups.get(0).id();
        killAll();
        String why =
                timer.killRequested() ? "on request" : timer.connected() ? "not fed in time" : "host lost, not fed";
        long until = System.nanoTime() + KILLING_NANOS;
        if (evidence != null) {
            writeQuietly(evidence, "killed process group " + killed + ": " + why + System.lineSeparator());
        }
        while (groups.stream().anyMatch(ProcessGroup::exists) || vms.stream().anyMatch(ControlGroup::hasProcesses)) {
            if (System.nanoTime() - until > 0) {
                return EXIT_OUTLIVED;
            }
            killAll();
            Thread.sleep(10);
        }
        return 0;
    }

    /** Kills the VMs first, because stopping them is what matters. */
    private void killAll() {
        vms.forEach(ControlGroup::kill);
        groups.forEach(ProcessGroup::kill);
    }

    /** Rounds down, because waking up too early is harmless and waking up too late is not. */
    private static int millisUntil(long deadlineNanos) {
        return (int) Math.max(0, Math.min((deadlineNanos - System.nanoTime()) / MILLI, Integer.MAX_VALUE));
    }

    private void receive(int timeoutMillis) {
        buffer.putInt(POLL_AT, STDIN).putShort(POLL_AT + 4, POLLIN).putShort(POLL_AT + 6, (short) 0);
        int ready = Libc.poll(memory.address(POLL_AT, 8), 1, timeoutMillis);
        if (ready <= 0) {
            return; // Timeout or signal: the caller checks the clock.
        }
        if ((buffer.getShort(POLL_AT + 6) & POLLIN) == 0) {
            timer.onDisconnect(); // A read could block: another process may just have opened the other end.
            return;
        }
        long count = Libc.read(STDIN, memory.address(received, READ_BYTES - received), READ_BYTES - received);
        if (count <= 0) {
            if (count == 0 || Libc.errno() != Libc.EINTR) {
                timer.onDisconnect();
            }
            return;
        }
        received += (int) count;
        int at = 0;
        while (received - at >= KeeperFrame.SIZE_BYTES) {
            take(at);
            at += KeeperFrame.SIZE_BYTES;
        }
        received -= at;
        for (int i = 0; i < received; i++) {
            buffer.put(i, buffer.get(at + i));
        }
    }

    private void take(int at) {
        long sequence = buffer.getLong(at + KeeperFrame.SEQUENCE);
        long sentAt = buffer.getLong(at + KeeperFrame.SENT_AT);
        long verb = buffer.getLong(at + KeeperFrame.VERB);
        long deadline = buffer.getLong(at + KeeperFrame.DEADLINE);
        if (timer.onFrame(verb, sequence, sentAt, deadline)) {
            if (verb == KeeperFrame.TAKE_UP) {
                groups.add(0, new ProcessGroup((int) deadline));
            }
            send(KeeperFrame.ANSWER, sequence, sentAt, timer.deadlineNanos());
        }
    }

    /**
     * Never blocks. An answer that does not fit into the pipe is dropped; a host that does not read is stuck anyway.
     */
    private void send(long verb, long sequence, long sentAtNanos, long deadlineNanos) {
        KeeperFrame.put(buffer, ANSWER_AT, verb, sequence, sentAtNanos, deadlineNanos);
        Libc.write(STDOUT, memory.address(ANSWER_AT, KeeperFrame.SIZE_BYTES), KeeperFrame.SIZE_BYTES);
    }

    private static void writeQuietly(Path file, String text) {
        // PrivateFiles is not on the keeper's class path.
        try (FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            channel.write(StandardCharsets.UTF_8.encode(text));
        } catch (IOException e) {
            // The keeper works without this write.
        }
    }
}
