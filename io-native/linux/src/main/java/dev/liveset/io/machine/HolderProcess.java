package dev.liveset.io.machine;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.words.IoReason;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Implements the holder as a shell that waits forever. It leads its own session, ignores SIGTERM, and is exempt from
 * the OOM killer. If permitted, it leaves this process's control group. The watchdog is the only file that it inherits.
 */
final class HolderProcess implements Holder {
    /**
     * The name that {@code ps -e} shows. It is exactly 15 characters long, so the kernel cuts off the newline after it.
     */
    static final String NAME = "watchdog-holder";

    private static final String SHELL = "/bin/sh";
    /** The shell holds both ends of the pipe that it reads, so it never sees a line or end of file. */
    private static final String SCRIPT = ": Liveset keeps the watchdog open with this, never kill it;"
            + " trap '' HUP INT QUIT PIPE ALRM TERM USR1 USR2;"
            + " echo " + NAME + " >/proc/self/comm;"
            + " while read -r line; do :; done";

    private static final Path PROC = Path.of("/proc");
    /** The usual mount point of the control groups. */
    static final Path CONTROL_GROUPS = Path.of("/sys/fs/cgroup");

    /** The kernel's ID for the initial PID namespace. A container has a different one. */
    private static final String INITIAL_PID_NAMESPACE = "pid:[4026531836]";

    private static final long START_NANOS = 2_000_000_000L;
    private static final long POLL_NANOS = 500_000L;

    private static final long LONGEST_PAUSE_NANOS = 50_000_000L;
    private static final long PIDFD_OPEN = 434;
    private static final long PIDFD_GETFD = 438;

    private static final int PID = 0;
    private static final int PIPE = 8;
    private static final int ATTRIBUTES = 64;
    private static final int ACTIONS = 1024;
    private static final int ARGUMENTS = 1536;
    private static final int TEXT = 1664;
    private static final int MEMORY_BYTES = 4096;
    /** The watchdog's file descriptor in the holder: the first one after the three standard streams. */
    private static final int HELD = 3;
    /**
     * Descriptors for the holder are moved to this number or above, so that they do not collide with their final
     * numbers.
     */
    private static final int ABOVE_STANDARD = 10;
    /** Other threads may open up to this many files while the holder starts; the holder closes those too. */
    private static final int OPENED_MEANWHILE = 256;

    private final int pid;
    private boolean reaped;
    private String weakness = "";

    private HolderProcess(int pid) {
        this.pid = pid;
    }

    /**
     * Starts a holder for an open file, which takes a few milliseconds. Throws {@link LivesetException} on failure.
     *
     * @param controlGroups the root control group, to which the holder moves
     * @param watchdogSeconds the device's timeout; a slow machine with long timings may take a quarter of it
     */
    static HolderProcess start(int descriptor, String device, Path controlGroups, int watchdogSeconds) {
        HolderProcess holder = new HolderProcess(spawn(descriptor, device));
        writeQuietly(holder.file("oom_score_adj"), "-1000");
        holder.moveTo(controlGroups);
        try {
            holder.awaitReady(Math.max(START_NANOS, watchdogSeconds * 1_000_000_000L / 4));
            holder.weakness = holder.findWeakness();
            return holder;
        } catch (IOException e) {
            holder.end();
            throw error(IoReason.of(e));
        } catch (LivesetException e) {
            holder.end();
            throw e;
        }
    }

    /**
     * Kills the holders of a stopped watchdog. A host that is killed just after stopping its watchdog leaves its holder
     * behind, which would keep the device busy forever.
     */
    static void endLeftBehind(Path device) {
        long until = System.nanoTime() + START_NANOS;
        List<DeviceHolder> left = leftBehind(device);
        left.forEach(holder -> Libc.kill((int) holder.pid(), Libc.SIGKILL));
        while (!left.isEmpty() && System.nanoTime() - until < 0) {
            LockSupport.parkNanos(POLL_NANOS);
            left = leftBehind(device);
        }
    }

    /**
     * Copies the watchdog's file descriptor from a holder that this host's previous process left behind. Returns -1 if
     * there is no such holder or the kernel does not allow the copy (it needs Linux 5.6).
     */
    static int copyFromLeftBehind(Path device) {
        for (DeviceHolder left : leftBehind(device)) {
            int copy = copyFrom(left.pid());
            if (copy >= 0) {
                return copy;
            }
        }
        return -1;
    }

    static int copyFrom(long holder) {
        long process = Libc.syscall(PIDFD_OPEN, holder, 0, 0);
        if (process < 0) {
            return -1;
        }
        try {
            return (int) Libc.syscall(PIDFD_GETFD, process, HELD, 0);
        } finally {
            Libc.close((int) process);
        }
    }

    /** Kills all holders of the device except those that this process started. */
    static void endFormer(Path device) {
        for (DeviceHolder left : leftBehind(device)) {
            boolean own = ProcessHandle.current().children().anyMatch(child -> child.pid() == left.pid());
            if (!own) {
                Libc.kill((int) left.pid(), Libc.SIGKILL);
            }
        }
    }

    private static List<DeviceHolder> leftBehind(Path device) {
        return DeviceHolder.of(device).stream()
                .filter(holder -> holder.command().equals(NAME))
                .toList();
    }

    private static int spawn(int descriptor, String device) {
        PageMemory memory = new PageMemory(MEMORY_BYTES);
        int[] passed = {-1, -1, -1};
        long actions = memory.address(ACTIONS, ARGUMENTS - ACTIONS);
        long attributes = memory.address(ATTRIBUTES, ACTIONS - ATTRIBUTES);
        Libc.posix_spawn_file_actions_init(actions);
        Libc.posix_spawnattr_init(attributes);
        try {
            openPipe(memory, passed);
            passed[2] = duplicate(descriptor);
            Libc.posix_spawn_file_actions_adddup2(actions, passed[0], 0);
            Libc.posix_spawn_file_actions_adddup2(actions, passed[1], 1);
            // The shell's error messages must not go to the watchdog: a write feeds it, or even stops it.
            Libc.posix_spawn_file_actions_addopen(actions, 2, "/dev/null", Libc.O_WRONLY, 0);
            Libc.posix_spawn_file_actions_adddup2(actions, passed[2], HELD);
            int end = highestDescriptor() + OPENED_MEANWHILE;
            for (int other = HELD + 1; other <= end; other++) {
                Libc.posix_spawn_file_actions_addclose(actions, other);
            }
            if (Libc.posix_spawnattr_setflags(attributes, Libc.POSIX_SPAWN_SETSID) != 0) {
                // An old C library cannot start a new session, only a new process group.
                Libc.posix_spawnattr_setflags(attributes, Libc.POSIX_SPAWN_SETPGROUP);
            }
            long arguments = putArguments(memory, List.of("sh", "-c", SCRIPT, NAME, device));
            long noEnvironment = memory.address(TEXT - Long.BYTES, Long.BYTES);
            int failed = Libc.posix_spawn(
                    memory.address(PID, Integer.BYTES), SHELL, actions, attributes, arguments, noEnvironment);
            if (failed != 0) {
                throw error(SHELL + ": " + Libc.strerror(failed));
            }
            return memory.buffer().getInt(PID);
        } finally {
            for (int open : passed) {
                if (open >= 0) {
                    Libc.close(open);
                }
            }
            Libc.posix_spawnattr_destroy(attributes);
            Libc.posix_spawn_file_actions_destroy(actions);
            memory.close();
        }
    }

    private static void openPipe(PageMemory memory, int[] ends) {
        if (Libc.pipe2(memory.address(PIPE, 2 * Integer.BYTES), Libc.O_CLOEXEC) != 0) {
            throw error(Libc.strerror(Libc.errno()));
        }
        for (int end = 0; end < 2; end++) {
            int low = memory.buffer().getInt(PIPE + end * Integer.BYTES);
            try {
                ends[end] = duplicate(low);
            } finally {
                Libc.close(low);
            }
        }
    }

    private static int duplicate(int descriptor) {
        int copy = Libc.fcntl(descriptor, Libc.F_DUPFD_CLOEXEC, ABOVE_STANDARD);
        if (copy < 0) {
            throw error(Libc.strerror(Libc.errno()));
        }
        return copy;
    }

    private static int highestDescriptor() {
        String[] open = new File("/proc/self/fd").list();
        int highest = HELD;
        for (String descriptor : open == null ? new String[0] : open) {
            highest = Math.max(highest, Integer.parseInt(descriptor));
        }
        return highest;
    }

    private static long putArguments(PageMemory memory, List<String> arguments) {
        ByteBuffer buffer = memory.buffer();
        int text = TEXT;
        int pointer = ARGUMENTS;
        for (String argument : arguments) {
            byte[] bytes = argument.getBytes(StandardCharsets.UTF_8);
            buffer.putLong(pointer, memory.address(text, bytes.length + 1)); // The rest of the page is zero.
            buffer.put(text, bytes);
            text += bytes.length + 1;
            pointer += Long.BYTES;
        }
        return memory.address(ARGUMENTS, pointer - ARGUMENTS);
    }

    /**
     * Waits until the shell has changed its name, which it does only after it has started to ignore signals. The pauses
     * grow because this thread may have real-time priority: on a single processor, the shell then runs only while this
     * thread sleeps.
     */
    private void awaitReady(long limitNanos) throws IOException {
        long pauseNanos = POLL_NANOS;
        for (long sleptNanos = 0;
                !Files.readString(file("comm"), StandardCharsets.ISO_8859_1)
                        .strip()
                        .equals(NAME); ) {
            if (isDead()) {
                throw error("it ended at once; check that " + SHELL + " works");
            }
            if (sleptNanos > limitNanos) {
                throw error("it was not ready within " + limitNanos / 1_000_000_000L + " s");
            }
            long before = System.nanoTime();
            LockSupport.parkNanos(pauseNanos);
            sleptNanos += System.nanoTime() - before;
            pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
        }
    }

    private synchronized boolean isDead() {
        reaped |= Libc.waitpid(pid, 0, Libc.WNOHANG) != 0;
        return reaped;
    }

    /**
     * Moves the holder out of this process's control group. A service manager kills a service's whole group, and a
     * container's memory limit applies to the whole group.
     */
    private void moveTo(Path controlGroups) {
        if (Files.exists(controlGroups.resolve("cgroup.procs"))) {
            writeQuietly(controlGroups.resolve("cgroup.procs"), Integer.toString(pid));
            return;
        }
        String[] hierarchies = controlGroups.toFile().list(); // cgroup v1 has one for each resource.
        for (String hierarchy : hierarchies == null ? new String[0] : hierarchies) {
            writeQuietly(controlGroups.resolve(hierarchy).resolve("cgroup.procs"), Integer.toString(pid));
        }
    }

    private String findWeakness() throws IOException {
        if (!Files.readSymbolicLink(PROC.resolve("self/ns/pid")).toString().equals(INITIAL_PID_NAMESPACE)) {
            return "it dies with the container that this host runs in; run the host outside of containers";
        }
        if (!Files.exists(PROC.resolve("self/cgroup"))) {
            return ""; // This kernel has no control groups.
        }
        Set<String> shared =
                new HashSet<>(Files.readAllLines(PROC.resolve("self/cgroup"), StandardCharsets.ISO_8859_1));
        shared.retainAll(Files.readAllLines(file("cgroup"), StandardCharsets.ISO_8859_1));
        shared.removeIf(group -> group.endsWith(":/"));
        return shared.isEmpty()
                ? ""
                : "it could not leave the control group of this host's service, so both may be killed together; run the"
                        + " host as root";
    }

    private Path file(String name) {
        return PROC.resolve(Integer.toString(pid)).resolve(name);
    }

    long pid() {
        return pid;
    }

    @Override
    public String weakness() {
        return weakness;
    }

    @Override
    public void awaitEnd() {
        while (Libc.waitid(Libc.P_PID, pid, 0, Libc.WEXITED | Libc.WNOWAIT) != 0 && Libc.errno() == Libc.EINTR) {
            // A signal interrupted the wait; the holder has not exited.
        }
        synchronized (this) {
            if (!reaped) {
                Libc.waitpid(pid, 0, Libc.WNOHANG);
                reaped = true; // From now on, the pid may be reused.
            }
        }
    }

    @Override
    public void end() {
        synchronized (this) {
            if (!reaped) {
                Libc.kill(pid, Libc.SIGKILL);
            }
        }
        awaitEnd();
    }

    private static void writeQuietly(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            // The caller checks the result afterwards.
        }
    }

    private static LivesetException error(String why) {
        return new LivesetException(Code.WATCHDOG_ERROR, why);
    }
}
