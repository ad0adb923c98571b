package dev.liveset.codec.formats;

import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;

/**
 * The result of reading a region of the statefile.
 *
 * @param status whether the read yielded content
 * @param content a {@link dev.liveset.recovery.table.Manifest}, {@link dev.liveset.recovery.table.PoolTable} or
 *     {@link dev.liveset.recovery.table.LastWords}, depending on the kind of region; null unless the status is valid
 */
public record RegionContent(RegionStatus status, Object content) {
    static final RegionContent NO_VALID_SLOT = new RegionContent(RegionStatus.NO_VALID_SLOT, null);
    static final RegionContent UNREADABLE = new RegionContent(RegionStatus.UNREADABLE, null);

    /** Returns what a read finds in a region that has just been created. */
    static RegionContent initial(int host, RegionKind kind) {
        return switch (kind) {
            case MANIFEST -> new RegionContent(RegionStatus.VALID, Manifest.initial(host));
            case MASTER -> new RegionContent(RegionStatus.VALID, PoolTable.EMPTY);
            case LAST_WORDS -> NO_VALID_SLOT;
        };
    }
}
