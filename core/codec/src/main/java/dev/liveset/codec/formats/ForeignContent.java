package dev.liveset.codec.formats;

import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.util.List;

/**
 * Recognizes a disk that holds something other than a statefile. It looks for the signatures that file systems,
 * partition tables and volume managers write near the start of a disk.
 *
 * @param words a description for the operator
 * @param mark the signature, one byte per character
 * @param offsets the positions at which the signature may start
 */
public record ForeignContent(String words, String mark, List<Integer> offsets) {
    private static final int BYTES = 17 * CheckedMemory.PAGE_BYTES;

    /**
     * The first match is reported. Volumes come before file systems, because a volume may still contain the signature
     * of a file system that it replaced.
     */
    private static final List<ForeignContent> KNOWN = List.of(
            of("an encrypted volume (LUKS)", "LUKS\u00ba\u00be", 0),
            of("a volume of LVM", "LABELONE", 0, 512, 1024, 1536),
            of("a member of a RAID (md)", "\u00fcN+\u00a9", 0, 4096),
            of("a partition table (GPT)", "EFI PART", 512, 4096),
            of("a file system (ext2, ext3 or ext4)", "S\u00ef", 1080),
            of("a file system (XFS)", "XFSB", 0),
            of("a file system (btrfs)", "_BHRfS_M", 65_600),
            of("a file system (OCFS2)", "OCFSV2", 1024, 2048, 4096, 8192),
            of("a file system (GFS2)", "\u0001\u0016\u0019p", 65_536),
            of("swap space", "SWAPSPACE2", 4086, 65_526),
            of("a disk of Ceph", "bluestore block device", 0),
            of("the disk of a virtual machine (VHD)", "conectix", 0),
            of("the disk of a virtual machine (qcow)", "QFI\u00fb", 0),
            of("a partition table or boot sector (MBR)", "U\u00aa", 510));

    private static ForeignContent of(String words, String mark, Integer... offsets) {
        return new ForeignContent(words, mark, List.of(offsets));
    }

    /** Returns the content found on the disk, or null if the disk has no known signature. */
    public static ForeignContent on(StatefileVdi vdi) throws IOException {
        int length = (int) Math.min(BYTES, vdi.sizeBytes() & -CheckedMemory.PAGE_BYTES);
        try (CheckedMemory memory = CheckedMemory.allocate(BYTES)) {
            vdi.read(0, memory.buffer(0, length));
            for (ForeignContent content : KNOWN) {
                if (content.offsets.stream().anyMatch(offset -> content.isAt(memory, offset))) {
                    return content;
                }
            }
            return null;
        }
    }

    private boolean isAt(CheckedMemory memory, int offset) {
        for (int i = 0; i < mark.length(); i++) {
            if (memory.getByte(offset + i) != (byte) mark.charAt(i)) {
                return false;
            }
        }
        return true;
    }
}
