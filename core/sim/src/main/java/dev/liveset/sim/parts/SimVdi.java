package dev.liveset.sim.parts;

import dev.liveset.HostSet;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * One host's access to the shared disk. Reads see the current bytes. Writes are collected, and {@code SimStatefile}
 * applies them when they are due.
 */
public final class SimVdi implements StatefileVdi {
    private final SimDisk disk;
    private final StorageLink link;
    private boolean showsStale;
    /** The size of a section, which is the length of most writes. */
    private static final int SPARE_BYTES = 4096;

    private static final int MOST_SPARE = 4;

    private static final long END_OF_SECTIONS = BitRot.sectionOffset(HostSet.MAX_HOSTS);

    private final ArrayDeque<byte[]> spare = new ArrayDeque<>(MOST_SPARE);
    private final List<DiskWrite> collected = new ArrayList<>();
    /** Whether bad blocks affect this access. They do not affect the simulator's own inspection of the disk. */
    private final boolean meetsBadBlocks;
    /** The number of accesses before one fails; -1 for never. */
    private int accessesUntilFailure = -1;
    /** The number of writes before one is abandoned; -1 for never. */
    private int writesUntilGivenUp = -1;

    private boolean failed;
    private int accesses;

    /** The name by which this operation has written to a copy, or null. */
    private String copyWritten;

    /** Whether the name may still lead to a copy; null if this access never gets one. */
    private Predicate<SimMount.Copy> keepsCopy;

    /** Creates a host's access, which goes through the given link. */
    public SimVdi(SimDisk disk, StorageLink link) {
        this(disk, link, true);
    }

    /** Creates an access without faults, which always shows the disk's content. */
    public SimVdi(SimDisk disk) {
        this(disk, new StorageLink(), false);
    }

    private SimVdi(SimDisk disk, StorageLink link, boolean meetsBadBlocks) {
        this.disk = disk;
        this.link = link;
        this.meetsBadBlocks = meetsBadBlocks;
    }

    /** Lets names lead to the mount's copy, for as long as the condition holds. */
    public void meetCopies(Predicate<SimMount.Copy> condition) {
        keepsCopy = condition;
    }

    /** Sets whether this operation's reads return the link's stale image. */
    public void showStale(boolean stale) {
        showsStale = stale;
    }

    /** Starts a new operation and discards earlier writes. The given access will fail; -1 for none. */
    public void begin(int failingAccess) {
        collected.clear();
        accessesUntilFailure = failingAccess;
        writesUntilGivenUp = -1;
        failed = false;
        accesses = 0;
        copyWritten = null;
    }

    /** Returns the number of reads and writes in this operation. */
    public int accesses() {
        return accesses;
    }

    /** Makes the n-th write of the new operation return an error. The write may still land. */
    public void giveUpWrite(int number) {
        writesUntilGivenUp = number;
    }

    public boolean hasWrittenToCopyOf(String name) {
        return name.equals(copyWritten);
    }

    /** Whether the last write of this operation returned an error. */
    public boolean hasFailed() {
        return failed;
    }

    /** Returns this operation's writes in order. If one failed, it is the last. */
    public List<DiskWrite> collected() {
        return collected;
    }

    /** Opens another disk on the same link. It is a range of the same storage, and its name encodes its offset. */
    public StatefileVdi open(String name) {
        return new Handle(name);
    }

    /** A lost disk fails every access, and a stack trace would cost more than the rest of the cycle. */
    @SuppressWarnings("serial")
    private static final class Fault extends IOException {
        Fault(String message) {
            super(message);
        }

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }

    private final class Handle implements StatefileVdi {
        private final String name;
        private final long begin;
        private final int generation = link.mount().generation();

        Handle(String name) {
            this.name = name;
            begin = name.isEmpty() ? 0 : Long.parseLong(name);
        }

        @Override
        public long sizeBytes() {
            return Math.max(0, SimVdi.this.sizeBytes() - begin);
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            SimDisk copy = reach(offset, into);
            if (copy == null) {
                SimVdi.this.read(begin + offset, into);
            } else {
                mayFail("read");
                copy.read(begin + offset, into);
            }
        }

        /** To the checkers, a write to a copy has not happened. */
        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            failed = true; // cleared if the write completes
            SimDisk copy = reach(offset, from);
            if (link.failsRegions() && offset >= END_OF_SECTIONS) {
                throw new Fault("simulated write error in a region");
            } else if (copy == null) {
                SimVdi.this.write(begin + offset, from);
            } else {
                mayFail("write");
                byte[] bytes = new byte[from.remaining()];
                from.get(bytes);
                copy.land(begin + offset, bytes, bytes.length);
                copyWritten = name;
                failed = false;
            }
        }

        @Override
        public boolean allowsConcurrentCalls() {
            return !link.isSerial();
        }

        /** Returns the copy that this handle leads to, or null for the original. Throws if it leads nowhere. */
        private SimDisk reach(long offset, ByteBuffer buffer) throws IOException {
            SimMount mount = link.mount();
            SimMount.Copy copy = keepsCopy == null ? null : mount.copy();
            if (copy != null && !keepsCopy.test(copy)) {
                mount.leadTo(null);
            }
            if (meetsBadBlocks && disk.isLost(name)) {
                throw new Fault("simulated loss of the disk");
            } else if (generation != mount.generation() || !mount.isMounted() || copy != null && !mount.isNoticed()) {
                throw new Fault("simulated stale handle");
            }
            return copy != null && copy.name().equals(name) && copy.disk().holds(begin + offset, buffer.remaining())
                    ? copy.disk()
                    : null;
        }

        @Override
        public void close() {}
    }

    @Override
    public long sizeBytes() {
        return Math.min(disk.sizeBytes(), link.endBytes());
    }

    private boolean holds(long offset, int length) {
        return disk.holds(offset, length) && offset + length <= link.endBytes();
    }

    @Override
    public void read(long offset, ByteBuffer into) throws IOException {
        mayFail("read");
        if (!holds(offset, into.remaining())) {
            throw new Fault("read beyond the end of the disk at " + offset);
        }
        if (meetsBadBlocks && !(disk.gives(offset, into.remaining()) && link.gives(offset, into.remaining()))) {
            throw new Fault("simulated bad block at " + offset);
        }
        byte[] stale = showsStale ? link.staleImage() : null;
        if (stale == null || offset >= stale.length) {
            disk.read(offset, into);
        } else {
            into.put(stale, (int) offset, into.remaining());
        }
    }

    @Override
    public void write(long offset, ByteBuffer from) throws IOException {
        failed = true; // cleared if the write completes
        if (!holds(offset, from.remaining())) {
            throw new Fault("write beyond the end of the disk at " + offset);
        }
        if (meetsBadBlocks && !disk.takes(offset, from.remaining())) {
            throw new Fault("simulated dead block at " + offset);
        }
        byte[] bytes = from.remaining() == SPARE_BYTES && !spare.isEmpty() ? spare.pop() : new byte[from.remaining()];
        from.get(bytes);
        collected.add(new DiskWrite(offset, bytes));
        mayFail("write");
        if (writesUntilGivenUp == 0) {
            throw new Fault("simulated loss of the answer to a write");
        }
        writesUntilGivenUp = Math.max(-1, writesUntilGivenUp - 1);
        failed = false;
    }

    /** Recycles the buffer of a write that has landed. */
    public void landed(DiskWrite write) {
        if (write.length() == SPARE_BYTES && spare.size() < MOST_SPARE) {
            spare.push(write.bytes());
        }
    }

    private void mayFail(String what) throws IOException {
        accesses++;
        if (accessesUntilFailure == 0) {
            throw new Fault("simulated " + what + " error");
        }
        if (accessesUntilFailure > 0) {
            accessesUntilFailure--;
        }
    }

    @Override
    public void close() {}
}
