package dev.liveset.recovery.regions;

import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.AutoMoves;
import dev.liveset.recovery.moves.MobilityNote;
import dev.liveset.recovery.moves.Moves;
import dev.liveset.recovery.moves.PowerCut;
import dev.liveset.recovery.moves.UplinkNote;
import dev.liveset.recovery.table.Inspection;
import dev.liveset.recovery.table.Resize;

/** A fact about a VM that a master leaves for the next one. It is stored as an attribute, but is no setting. */
public enum VmNote {
    /** The destination of a command's move that waits for its turn. */
    TO(Attributes.TO),
    /** The index of the host that a command has named for a start that waits for its turn. */
    NAMED_HOST(Moves.NAMED_HOST),
    /** The run whose stop or move an operator has forced. */
    FORCED(PowerCut.FORCED),
    /** The VM's present and next size, while they differ. */
    RESIZE(Resize.KEY),
    /** The resources that the VM will use from its next start on, while it has more. */
    NEXT_RESOURCES(Resize.RESOURCES_KEY),
    /** A {@code protect} has added the VM, which has yet to be judged. */
    OFFERED(Inspection.OFFERED_KEY),
    /** The hosts that have yet to inspect a new VM. */
    UNINSPECTED(Inspection.AWAITED_KEY),
    /** Where the VM has failed. */
    FAILED("failed"),
    /** The source of a move, which the assignment no longer names once the move has turned. */
    FROM(Attributes.FROM),
    /** The index of the host that the VM had to leave for a maintenance or a reboot. */
    HOME(Attributes.HOME),
    /** The VM's home has room for it, but its return would break a target. */
    KEPT_AWAY(Attributes.KEPT_AWAY),
    /** The VM's migration to its home has failed too often to be tried again without a command. */
    GIVEN_UP(Moves.GIVEN_UP),
    /** What the VM's host has against migrating it. */
    MOBILITY(MobilityNote.KEY),
    /** The VM is moving in the present round of automatic rebalancing, or has done so. */
    REBALANCED(AutoMoves.NOTE),
    /** The minutes for which automatic rebalancing leaves the VM alone. */
    LEFT_ALONE(AutoMoves.LEFT_ALONE_NOTE),
    /** The hosts from which automatic rebalancing has taken the VM. */
    DEPARTED(AutoMoves.DEPARTED_NOTE),
    /** The VM's networks whose uplink is troubled on some host. */
    NETWORKS(UplinkNote.NETWORKS_KEY),
    /** The terms on which a stopped VM may start again, whatever the pool's targets. */
    SHARE("share");

    private final String prefix;

    VmNote(String key) {
        prefix = key + "=";
    }

    /** Returns the text of this note, which is empty if the VM has none. */
    public String of(VmRecord record) {
        if (record.attributes().text().contains(prefix)) {
            for (String pair : record.attributes().text().split(" ", -1)) {
                if (pair.startsWith(prefix)) {
                    return pair.substring(prefix.length());
                }
            }
        }
        return "";
    }

    /** Returns the record unchanged if its attributes leave no room for the note. */
    public VmRecord addTo(VmRecord record, String text) {
        boolean fits =
                AttributeSpace.textBytes(record.attributes()) + prefix.length() + text.length() < Attributes.MAX_BYTES;
        return fits ? record.withAttributes(record.attributes().merge(new Attributes(prefix + text))) : record;
    }

    /** Returns the record with only its settings among the attributes. */
    public static VmRecord strip(VmRecord record) {
        VmRecord rest = record;
        for (VmNote note : values()) {
            if (!note.of(rest).isEmpty()) {
                rest = rest.withAttributes(rest.attributes().merge(new Attributes(note.prefix)));
            }
        }
        return rest;
    }
}
