package dev.liveset.recovery.regions;

import dev.liveset.VmId;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolTable;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A pool table with its VMs indexed by id, and with the VMs marked that it gives to one host. Immutable. */
public final class TableIndex {
    public static final TableIndex EMPTY = new TableIndex(PoolTable.EMPTY, new HashMap<>(), new BitSet());

    private final PoolTable table;
    private final Map<VmId, Integer> places;
    private final BitSet given;

    private TableIndex(PoolTable table, Map<VmId, Integer> places, BitSet given) {
        this.table = table;
        this.places = places;
        this.given = given;
    }

    /**
     * Returns the index of a later table. Tables share the records that have not changed, so only the others are read.
     *
     * @param host the same in every call
     */
    @SuppressWarnings("ReferenceEquality")
    public TableIndex next(PoolTable newer, int host) {
        List<VmRecord> before = table.vms();
        List<VmRecord> after = newer.vms();
        BitSet nowGiven = given.get(0, after.size());
        boolean hasSameIds = before.size() == after.size();
        for (int place = 0; place < after.size(); place++) {
            VmRecord record = after.get(place);
            if (place >= before.size() || record != before.get(place)) {
                hasSameIds = hasSameIds && record.vm().equals(before.get(place).vm());
                nowGiven.set(place, record.isAssignedTo(host) || record.isMovingTo(host));
            }
        }
        return new TableIndex(newer, hasSameIds ? places : placesIn(after), nowGiven);
    }

    private static Map<VmId, Integer> placesIn(List<VmRecord> vms) {
        Map<VmId, Integer> places = new HashMap<>(2 * vms.size());
        for (int place = 0; place < vms.size(); place++) {
            places.put(vms.get(place).vm(), place);
        }
        return places;
    }

    public PoolTable table() {
        return table;
    }

    public VmRecord find(VmId vm) {
        Integer place = places.get(vm);
        return place == null ? null : table.vms().get(place);
    }

    /** Returns the first position from {@code place} on whose VM is assigned or moving to the host, or -1. */
    public int nextGiven(int place) {
        return given.nextSetBit(place);
    }
}
