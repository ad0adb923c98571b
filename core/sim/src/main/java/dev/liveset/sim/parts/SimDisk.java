package dev.liveset.sim.parts;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The shared disk that holds the statefile. Its content survives the failure of any host. */
public final class SimDisk {
    /** Writes tear only at multiples of this size. */
    public static final int SECTOR_BYTES = 512;
    /** A block goes bad as a whole. */
    private static final int BLOCK_BYTES = 4096;

    private SparseBytes bytes = new SparseBytes();
    /** The offsets of blocks that are unreadable until they are overwritten. */
    private final Set<Long> bad = new HashSet<>();
    /** The offsets of blocks that cannot be read or written, with one entry per active fault. */
    private final List<Long> dead = new ArrayList<>();

    private final List<String> lost = new ArrayList<>();
    private final List<SimDisk> followers = new ArrayList<>();

    public SimDisk(long sizeBytes) {
        bytes.grow(sizeBytes);
    }

    public long sizeBytes() {
        return bytes.size();
    }

    /** Extends the disk, and returns the offset of the new space. */
    public long grow(long moreBytes) {
        long end = bytes.size();
        bytes.grow(moreBytes);
        return end;
    }

    /** Starts ({@code +1}) or ends ({@code -1}) a fault in which all host access to the named disk fails. */
    public void lose(String name, int change) {
        if (change > 0) {
            lost.add(name);
        } else {
            lost.remove(name);
        }
    }

    public boolean isLost(String name) {
        return lost.contains(name);
    }

    public boolean holds(long offset, int length) {
        return offset >= 0 && offset <= bytes.size() - length;
    }

    /** Makes the block at this offset unreadable until it is written. */
    public void breakBlock(long offset) {
        bad.add(offset);
    }

    /** Starts ({@code +1}) or ends ({@code -1}) a fault in which the block cannot be read or written. */
    public void killBlock(long offset, int change) {
        if (change > 0) {
            dead.add(offset);
        } else {
            dead.remove(offset);
        }
    }

    /** Returns whether the whole range is readable. */
    boolean gives(long offset, int length) {
        return takes(offset, length)
                && (bad.isEmpty() || bad.stream().noneMatch(block -> touches(block, offset, length)));
    }

    /** Returns whether the range is writable. */
    boolean takes(long offset, int length) {
        return dead.isEmpty() || dead.stream().noneMatch(block -> touches(block, offset, length));
    }

    /** Returns whether the block that starts at {@code block} overlaps the range. */
    static boolean touches(long block, long offset, int length) {
        return block < offset + length && offset < block + BLOCK_BYTES;
    }

    /** Flips a bit. */
    public void rot(long offset, int bit) {
        byte[] one = image(Math.toIntExact(offset), 1);
        one[0] ^= (byte) (1 << bit);
        bytes.write(offset, one, 1);
    }

    /** Returns another disk with this content. One that follows gets every further write too, until it is dropped. */
    public SimDisk replicate(boolean follows) {
        SimDisk copy = new SimDisk(0);
        copy.bytes = bytes.copy();
        if (follows) {
            followers.add(copy);
        }
        return copy;
    }

    public void drop(SimDisk copy) {
        followers.remove(copy);
    }

    /** Returns a copy of the whole disk. */
    public byte[] image() {
        return image(0, Math.toIntExact(bytes.size()));
    }

    /** Returns a copy of the range. */
    public byte[] image(int offset, int length) {
        byte[] range = new byte[length];
        bytes.read(offset, ByteBuffer.wrap(range, 0, (int) Math.min(length, bytes.size() - offset)));
        return range;
    }

    public void read(long offset, ByteBuffer into) {
        bytes.read(offset, into);
    }

    /** Applies the first {@code length} bytes of a write. */
    public void land(long offset, byte[] written, int length) {
        bytes.write(offset, written, length);
        for (int i = 0; i < followers.size(); i++) {
            if (followers.get(i).holds(offset, length)) {
                followers.get(i).land(offset, written, length);
            }
        }
        if (!bad.isEmpty()) {
            bad.removeIf(block -> offset <= block && block + BLOCK_BYTES <= offset + length);
        }
    }
}
