package dev.liveset.io;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.codec.FormatGuard;
import dev.liveset.io.machine.Libc;
import dev.liveset.io.machine.PageMemory;
import dev.liveset.io.storage.HostStorage;
import dev.liveset.runtime.host.Mount;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Stores the statefile on a Linux block device. The device is always opened with O_DIRECT and O_DSYNC, so I/O bypasses
 * the page cache and a write is durable when it returns. All I/O fails while the path points to a different disk from
 * the one that was opened.
 *
 * <p>Offsets and lengths must be multiples of 4096. A page-aligned direct buffer is read and written in place; all
 * other data is copied through an internal buffer, one call at a time.
 *
 * <p>Several threads may do I/O at once. A thread may call {@link #close()} while an I/O hangs; the device and the
 * internal buffer are then released when the last I/O returns.
 */
@NullMarked
public final class BlockDeviceVdi implements StatefileVdi, FormatGuard {
    private static final int BOUNCE_BYTES = 64 * ALIGNMENT_BYTES;
    private static final long BLKGETSIZE64 = 0x80081272L;
    private static final long BLKSSZGET = 0x1268;
    private static final long BLKROGET = 0x125e;
    private static final int O_EXCL = 0x80;
    private static final int EROFS = 30;
    private static final String READ_ONLY =
            "is read-only, and every host must write to it; attach it for writing, or use another disk";

    /** The bit of {@link #state} that is set by {@link #close}. The other bits count the calls in progress. */
    private static final int CLOSED = Integer.MIN_VALUE;

    private final Path name;
    private final SameDevice same;
    private final BufferAddresses addresses = new BufferAddresses();
    private final String readText;
    private final String writeText;
    private final PageMemory memory;
    private final Transfer reading;
    private final Transfer writing;
    private final Runnable release;
    private final AtomicInteger state = new AtomicInteger();
    private volatile long sizeBytes;

    BlockDeviceVdi(
            Path name,
            SameDevice same,
            long sizeBytes,
            PageMemory memory,
            Transfer reading,
            Transfer writing,
            Runnable release) {
        this.name = name;
        readText = "reading " + name;
        writeText = "writing " + name;
        this.same = same;
        this.sizeBytes = sizeBytes;
        this.memory = memory;
        this.reading = reading;
        this.writing = writing;
        this.release = release;
    }

    /**
     * Opens a block device for reading and writing. There is no fallback to buffered I/O.
     *
     * @throws LivesetException if the path is missing or is not a block device, or if the device does not support
     *     O_DIRECT or has sectors larger than 4096 bytes
     */
    public static BlockDeviceVdi open(Path device) {
        return open(device, System::nanoTime);
    }

    static BlockDeviceVdi open(Path device, LongSupplier clock) {
        Libc.require();
        SameDevice same = new SameDevice(device, DeviceUse.DEVICES, clock);
        int flags = Libc.O_RDWR | directFlag() | Libc.O_DSYNC | Libc.O_CLOEXEC;
        int fd = Libc.open(device.toString(), flags, 0);
        if (fd < 0) {
            throw refused(device, whyNotOpened(Libc.errno()));
        }
        PageMemory memory = new PageMemory(BOUNCE_BYTES);
        try {
            long size = checkedSize(device, fd, memory);
            return new BlockDeviceVdi(device, same, size, memory, Transfer.of(fd, false), Transfer.of(fd, true), () -> {
                Libc.close(fd);
                memory.close();
            });
        } catch (RuntimeException e) {
            Libc.close(fd);
            memory.close();
            throw e;
        }
    }

    private static long checkedSize(Path device, int fd, PageMemory memory) {
        if (Libc.ioctl(fd, BLKGETSIZE64, memory.address(0, Long.BYTES)) < 0) {
            throw refused(device, "is not a block device; open a plain file with FileStatefileVdi");
        }
        long size = memory.buffer().getLong(0);
        if (Libc.ioctl(fd, BLKSSZGET, memory.address(0, Integer.BYTES)) < 0) {
            throw refused(device, "does not report its sector size: " + Libc.strerror(Libc.errno()));
        }
        int sector = memory.buffer().getInt(0);
        if (sector <= 0 || ALIGNMENT_BYTES % sector != 0) {
            throw refused(device, "has sectors of " + sector + " bytes; use a disk with 512 or 4096");
        }
        if ((Libc.fcntl(fd, Libc.F_GETFL, 0) & directFlag()) == 0) {
            throw refused(device, "would be read through the page cache; use a disk that supports O_DIRECT");
        }
        return size;
    }

    private static String whyNotOpened(int errno) {
        return switch (errno) {
            case Libc.ENOENT -> "does not exist; check that the disk is attached to this host";
            case EROFS -> READ_ONLY;
            case Libc.EACCES, Libc.EPERM ->
                "may not be opened by this user; run the host as a user who has access to it";
            case Libc.EINVAL -> "does not support O_DIRECT, which a statefile needs; use another disk";
            default -> "cannot be opened: " + Libc.strerror(errno);
        };
    }

    private static LivesetException refused(Path device, String why) {
        return new LivesetException(Code.CANNOT_ACCESS_STATEFILE, "The disk " + device + " " + why + ".");
    }

    /** The value of O_DIRECT depends on the processor architecture. A wrong value would silently set another flag. */
    static int directFlag() {
        String arch = System.getProperty("os.arch").toLowerCase(Locale.ROOT);
        return switch (arch) {
            case "amd64", "x86_64", "riscv64", "s390x" -> 0x4000;
            case "aarch64" -> 0x10000;
            default ->
                throw new LivesetException(
                        Code.INVALID_CONFIG, "Block devices are not supported on the processor " + arch + ".");
        };
    }

    /**
     * Rejects a disk that is read-only, mounted or otherwise in use. A disk counts as in use if the kernel refuses to
     * open it exclusively.
     */
    @Override
    public void requireFormattable(long bytes) {
        HostStorage.ofThisMachine().requireConcurrentWrites(name);
        int fd = Libc.open(name.toString(), O_EXCL | Libc.O_CLOEXEC, 0);
        if (fd < 0) {
            int errno = Libc.errno();
            throw refused(
                    name,
                    errno == Libc.EBUSY ? DeviceUse.words(SameDevice.number(name), Mount.all()) : whyNotOpened(errno));
        }
        boolean readOnly = Libc.ioctl(fd, BLKROGET, memory.address(0, Integer.BYTES)) == 0
                && memory.buffer().getInt(0) != 0;
        Libc.close(fd);
        if (readOnly) {
            throw refused(name, READ_ONLY);
        }
    }

    @Override
    public PoolConfig.Policy policy() throws IOException {
        return HostStorage.ofThisMachine().policyFor(name);
    }

    /** Returns the present size, because the disk may have been enlarged for more hosts. */
    @Override
    public long sizeBytes() {
        long now = Math.max(sizeBytes, same.sizeBytes());
        sizeBytes = now;
        return now;
    }

    @Override
    public void read(long offset, ByteBuffer into) throws IOException {
        begin(offset, into);
        try {
            if (isAligned(into)) {
                reading.moveAll(addresses.of(into), into.remaining(), offset, readText);
                into.position(into.limit());
            }
            for (long at = offset; into.hasRemaining(); ) {
                int length = Math.min(into.remaining(), BOUNCE_BYTES);
                synchronized (memory) {
                    reading.moveAll(memory.address(0, length), length, at, readText);
                    into.put(into.position(), memory.buffer(), 0, length).position(into.position() + length);
                }
                at += length;
            }
        } finally {
            end();
        }
    }

    @Override
    public void write(long offset, ByteBuffer from) throws IOException {
        begin(offset, from);
        try {
            if (isAligned(from)) {
                writing.moveAll(addresses.of(from), from.remaining(), offset, writeText);
                from.position(from.limit());
            }
            for (long at = offset; from.hasRemaining(); ) {
                int length = Math.min(from.remaining(), BOUNCE_BYTES);
                synchronized (memory) {
                    memory.buffer().put(0, from, from.position(), length);
                    writing.moveAll(memory.address(0, length), length, at, writeText);
                }
                from.position(from.position() + length);
                at += length;
            }
        } finally {
            end();
        }
    }

    private static boolean isAligned(ByteBuffer buffer) {
        return buffer.isDirect()
                && !buffer.isReadOnly()
                && buffer.alignmentOffset(buffer.position(), ALIGNMENT_BYTES) == 0;
    }

    private void begin(long offset, ByteBuffer buffer) throws IOException {
        if (offset < 0 || ((offset | buffer.remaining()) & (ALIGNMENT_BYTES - 1)) != 0) {
            throw new IllegalArgumentException("offset " + offset + " and length " + buffer.remaining()
                    + " must be multiples of " + ALIGNMENT_BYTES);
        }
        if (state.updateAndGet(calls -> calls < 0 ? calls : calls + 1) < 0) {
            throw new ClosedChannelException();
        }
        try {
            if (offset > sizeBytes - buffer.remaining() && offset > sizeBytes() - buffer.remaining()) {
                throw new IOException(
                        name + " has " + sizeBytes + " bytes, too short for " + buffer.remaining() + " at " + offset);
            }
            same.require();
        } catch (IOException e) {
            end();
            throw e;
        }
    }

    private void end() {
        if (state.decrementAndGet() == CLOSED) {
            release.run();
        }
    }

    @Override
    public boolean allowsConcurrentCalls() {
        return true;
    }

    @Override
    public void close() {
        if (state.getAndUpdate(calls -> calls | CLOSED) == 0) {
            release.run();
        }
    }
}
