package dev.liveset.io.machine;

import com.sun.jna.Native;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;

/** Direct JNA mappings of the C library. Addresses and sizes are longs, so this works only on 64-bit Linux. */
public final class Libc {
    public static final int EPERM = 1;
    public static final int ENOENT = 2;
    public static final int ESRCH = 3;
    public static final int EINTR = 4;
    public static final int EACCES = 13;
    public static final int EBUSY = 16;
    public static final int EINVAL = 22;
    public static final int ENOTTY = 25;

    static final int O_WRONLY = 1;
    public static final int O_RDWR = 2;
    public static final int O_NONBLOCK = 0x800;
    public static final int O_DSYNC = 0x1000;
    public static final int O_CLOEXEC = 0x80000;
    public static final int F_GETFL = 3;
    public static final int F_SETFL = 4;
    static final int F_DUPFD_CLOEXEC = 1030;

    static final int PROT_READ_WRITE = 3;
    static final int MAP_PRIVATE_ANONYMOUS = 0x22;

    public static final int SIGHUP = 1;
    public static final int SIGINT = 2;
    public static final int SIGKILL = 9;
    public static final int SIGTERM = 15;
    public static final long SIG_IGN = 1;

    static final int P_PID = 1;
    static final int WNOHANG = 1;
    static final int WEXITED = 4;
    static final int WNOWAIT = 0x01000000;
    static final short POSIX_SPAWN_SETPGROUP = 0x02;
    static final short POSIX_SPAWN_SETSID = 0x80;

    /** Reboots the machine immediately, without flushing any data. */
    public static final int RB_AUTOBOOT = 0x01234567;

    /** Why the C library cannot be used, or null if it can. */
    private static final String UNAVAILABLE = register();

    private Libc() {}

    /** Throws with a message for the operator if this machine's C library cannot be used. */
    public static void require() {
        if (UNAVAILABLE != null) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "The native devices need 64-bit Linux and a temporary directory from which libraries may be loaded"
                            + " (-Djna.tmpdir=...), with free space. Restart this process once that is fixed: "
                            + UNAVAILABLE);
        }
    }

    private static String register() {
        try {
            String os = System.getProperty("os.name");
            if (!"Linux".equals(os) || Native.POINTER_SIZE != Long.BYTES) {
                return "this is " + os + " with " + Native.POINTER_SIZE * 8 + " bits";
            }
            Native.register(Libc.class, "c");
            return null;
        } catch (LinkageError e) {
            return e.toString();
        }
    }

    /** The error of the call that has just failed on this thread; meaningless after a success. */
    public static int errno() {
        return Native.getLastError();
    }

    public static native String strerror(int errno);

    public static native int open(String path, int flags, int mode);

    public static native int close(int fd);

    public static native int fcntl(int fd, int command, long argument);

    public static native int ioctl(int fd, long request, long argument);

    public static native long pread(int fd, long address, long length, long offset);

    public static native long pwrite(int fd, long address, long length, long offset);

    public static native long read(int fd, long address, long length);

    public static native long write(int fd, long address, long length);

    public static native int poll(long address, long count, int timeoutMillis);

    static native long mmap(long address, long length, int protection, int flags, int fd, long offset);

    public static native long mremap(long address, long length, long newLength, int flags, long newAddress);

    static native int munmap(long address, long length);

    public static native int mlockall(int flags);

    public static native int clock_gettime(int clock, long address);

    public static native int sched_setscheduler(int pid, int policy, long address);

    public static native int getpid();

    public static native int getpgid(int pid);

    public static native int setsid();

    public static native int kill(int pid, int signal);

    static native long syscall(long number, long first, long second, long third);

    public static native int reboot(int how);

    public static native long signal(int signal, long handler);

    static native int pipe2(long descriptors, int flags);

    static native int waitid(int kind, int id, long info, int options);

    static native int waitpid(int pid, long status, int options);

    /** Returns the error number instead of setting errno, like all posix_spawn functions. */
    static native int posix_spawn(
            long pid, String path, long actions, long attributes, long arguments, long environment);

    static native int posix_spawnattr_init(long attributes);

    static native int posix_spawnattr_setflags(long attributes, short flags);

    static native int posix_spawnattr_destroy(long attributes);

    static native int posix_spawn_file_actions_init(long actions);

    static native int posix_spawn_file_actions_adddup2(long actions, int fd, int newFd);

    static native int posix_spawn_file_actions_addopen(long actions, int fd, String path, int flags, int mode);

    static native int posix_spawn_file_actions_addclose(long actions, int fd);

    static native int posix_spawn_file_actions_destroy(long actions);
}
