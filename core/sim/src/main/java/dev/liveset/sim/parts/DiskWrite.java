package dev.liveset.sim.parts;

import java.util.Arrays;
import java.util.zip.CRC32;

/** A write that has not reached the disk yet. */
public final class DiskWrite {
    private final long offset;
    private final byte[] bytes;

    public DiskWrite(long offset, byte[] bytes) {
        this.offset = offset;
        this.bytes = bytes;
    }

    public long offset() {
        return offset;
    }

    byte[] bytes() {
        return bytes;
    }

    public int length() {
        return bytes.length;
    }

    /** Not CRC32C, which is the same for all blocks that contain their own. */
    public long checksum() {
        CRC32 crc = new CRC32();
        crc.update(bytes);
        return crc.getValue();
    }

    public void land(SimDisk disk) {
        disk.land(offset, bytes, bytes.length);
    }

    /** Writes only the part before or after a sector boundary. Returns whether only trailing zeros were lost. */
    public boolean tear(SimDisk disk, SimRandom random) {
        int sectors = bytes.length / SimDisk.SECTOR_BYTES;
        int at = random.below(Math.max(1, sectors)) * SimDisk.SECTOR_BYTES;
        if (random.chance(0.7)) {
            disk.land(offset, bytes, at);
            return isZeroFrom(at);
        }
        disk.land(offset + at, Arrays.copyOfRange(bytes, at, bytes.length), bytes.length - at);
        return at == 0;
    }

    private boolean isZeroFrom(int at) {
        for (int i = at; i < bytes.length; i++) {
            if (bytes[i] != 0) {
                return false;
            }
        }
        return true;
    }
}
