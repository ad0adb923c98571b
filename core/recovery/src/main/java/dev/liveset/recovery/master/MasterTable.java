package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.local.OwnManifest;
import dev.liveset.recovery.moves.MobilityNote;
import dev.liveset.recovery.moves.MoveStage;
import dev.liveset.recovery.moves.Moves;
import dev.liveset.recovery.moves.PowerCut;
import dev.liveset.recovery.moves.Uplinks;
import dev.liveset.recovery.regions.AttributeSpace;
import dev.liveset.recovery.regions.OwnTable;
import dev.liveset.recovery.regions.VmNote;
import dev.liveset.recovery.table.ConfirmedDead;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RecoveryActions;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The pool table that this host edits while it is master. {@link OwnTable} writes it.
 *
 * <p>The table with the highest sequence number must be the newest, even if an abandoned write of an earlier master
 * lands late. A new master therefore starts {@link OwnTable#TENURE_LEAP} numbers higher, and uses only one number
 * before it may act. If an administrator let it start without a table that may be newer, its first edit skips past that
 * table (RECOVERY.md, "Sequence numbers").
 */
public final class MasterTable {
    /** The note of a queued move takes at most this much, with its entry among the attributes. */
    private static final int MAX_MOVE_NOTE_BYTES = 64;

    /** More than the sum of the leaps of all masters whose tables could not be read. */
    private static final long UNKNOWN_LEAP = 1L << 40;

    private final RecoverySettings settings;
    private final OwnTable region;
    private final OwnManifest own;
    private final List<VmRecord> vms = new ArrayList<>();
    private final Map<VmId, Integer> places = new HashMap<>();
    private final BitSet unsettled = new BitSet();
    private long vmAttributeBytes;

    /** Kept apart from the records, so that no command sees or erases them. */
    private final Map<VmNote, Map<VmId, String>> notes = new TreeMap<>();

    private final List<ConfirmedDead> confirmedDead = new ArrayList<>();
    private boolean haEnabled;
    private boolean haOff;
    private PoolIntent intent = PoolIntent.NONE;
    private int hostFailuresToTolerate;
    private Attributes poolAttributes = Attributes.NONE;
    private final List<Attributes> hostAttributes =
            new ArrayList<>(Collections.nCopies(HostSet.MAX_HOSTS, Attributes.NONE));

    private final MatchingHosts matchingHosts = new MatchingHosts(hostAttributes);

    /** What {@link #hostAttributes} say about uplinks, or null if they have changed since. */
    private Uplinks uplinks;

    private long epoch;
    private long sequence;
    private long permits;
    /**
     * Whether an operator let this master start without a table that may be newer. The first edit skips past that
     * table's sequence number; a plain copy does not.
     */
    private boolean leapsWithFirstEdit;

    private boolean dirty;
    private long edits;

    /** The edited table that is being written, or null. */
    private PoolTable inFlight;

    private long inFlightEdits;
    private long durableEdits;

    /** Whether this host is editing the table. A former master does not retry a failed edit. */
    private boolean editing;

    public MasterTable(RecoverySettings settings, OwnTable region, OwnManifest own) {
        this.settings = settings;
        this.region = region;
        this.own = own;
    }

    /**
     * Starts an epoch with a copy of the newest table (E1).
     *
     * @param overAnUnknown whether an operator let this master start without a table that may be newer
     */
    void begin(long newEpoch, PoolTable newest, boolean overAnUnknown) {
        vms.clear();
        places.clear();
        confirmedDead.clear();
        unsettled.clear();
        vmAttributeBytes = 0;
        for (VmRecord record : newest.vms()) {
            append(VmNote.strip(record));
        }
        for (VmNote kind : VmNote.values()) {
            notes.put(kind, kind == VmNote.TO ? new LinkedHashMap<>() : new TreeMap<>());
            for (VmRecord record : newest.vms()) {
                note(kind, record.vm(), kind.of(record));
            }
        }
        confirmedDead.addAll(newest.confirmedDead());
        haEnabled = newest.haEnabled();
        haOff = newest.haOff();
        intent = newest.intent();
        poolAttributes = newest.poolAttributes();
        for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
            hostAttributes.set(host, newest.hostAttributes(host));
        }
        uplinks = null;
        matchingHosts.forget();
        hostFailuresToTolerate = newest.hostFailuresToTolerate();
        epoch = newEpoch;
        sequence = newest.sequence() + OwnTable.TENURE_LEAP;
        leapsWithFirstEdit = overAnUnknown;
        permits = 0;
        editing = true;
        change();
    }

    /** Discards the changes that are not durable, because the lock was lost. */
    void drop() {
        editing = false;
        dirty = false;
    }

    long epoch() {
        return epoch;
    }

    int size() {
        return vms.size();
    }

    List<VmRecord> vms() {
        return vms;
    }

    int placeOf(VmId vm) {
        return places.get(vm);
    }

    VmRecord at(int place) {
        return vms.get(place);
    }

    VmRecord find(VmId vm) {
        Integer place = places.get(vm);
        return place == null ? null : vms.get(place);
    }

    /** Returns the record as {@link #put} would store it: with the hosts that have the labels which it requires. */
    VmRecord matched(VmRecord record) {
        return matchingHosts.into(record);
    }

    void put(VmRecord given) {
        VmRecord record = matched(given);
        // A stop ends a move while the guest may still be shutting down on the source, where a repeated stop must look.
        if (MoveStage.of(record) == MoveStage.NONE && record.desiredRunning()) {
            notes(VmNote.FROM).remove(record.vm());
        }
        Integer place = places.get(record.vm());
        if (place == null) {
            append(record);
            change();
        } else {
            VmRecord former = vms.set(place, record);
            vmAttributeBytes += AttributeSpace.bytes(record.attributes()) - AttributeSpace.bytes(former.attributes());
            unsettled.set(place);
            changeIf(!record.equals(former));
            if (hasQueuedMove(record) && !isPlacedAlike(record, former)) {
                notes(VmNote.TO).remove(record.vm()); // That move was checked for the former record.
            }
        }
    }

    private static boolean isPlacedAlike(VmRecord one, VmRecord other) {
        return Objects.equals(one.assignment(), other.assignment())
                && Objects.equals(one.move(), other.move())
                && one.hold() == other.hold()
                && one.desiredRunning() == other.desiredRunning()
                && one.eligibleHosts() == other.eligibleHosts()
                && one.group() == other.group()
                && one.hardGroup() == other.hardGroup();
    }

    /** Assigns the VM to the destination of its move, and records the source until the move is over. */
    void turnMove(VmRecord record) {
        put(record.withAssignment(record.move()));
        note(VmNote.FROM, record.vm(), Moves.note(record.assignment().host(), record.move()));
    }

    /** Returns the source of the VM's move, or -1. An older release records none, and keeps outdated ones. */
    int sourceOfMove(VmRecord record) {
        return Moves.source(record, notes(VmNote.FROM).getOrDefault(record.vm(), ""));
    }

    /** Returns the VM's home, or -1; see {@link Homes}. */
    int homeOf(VmRecord record) {
        int host = Moves.home(notes(VmNote.HOME).getOrDefault(record.vm(), ""));
        return host < settings.hostCount() ? host : -1;
    }

    boolean isReturnGivenUp(VmRecord record) {
        return Moves.isReturnGivenUp(
                record, homeOf(record), notes(VmNote.GIVEN_UP).getOrDefault(record.vm(), ""));
    }

    /** Returns what the VM's host has reported for its present run. */
    VmMobility mobilityOf(VmRecord record) {
        return MobilityNote.parse(notes(VmNote.MOBILITY).getOrDefault(record.vm(), ""), record.assignment());
    }

    /** Like {@link #note}, for a command, which is answered once its edit is durable. Returns whether the note is new. */
    boolean editNote(VmNote kind, VmId vm, String text) {
        boolean differs = !text.equals(notes(kind).getOrDefault(vm, ""));
        note(kind, vm, text);
        changeIf(differs);
        return differs;
    }

    /** Notes a move that has no permit yet, or cancels it if the host is -1. Plans count on its room. */
    void queueMove(VmRecord record, int host) {
        note(VmNote.TO, record.vm(), host < 0 ? "" : Moves.note(host, record.assignment()));
        unsettle(record.vm());
        change();
    }

    /** Whether the statefile has room for a note on this VM's move or stop, beside those that must be there. */
    boolean hasRoomForNote(VmRecord record, RecoveryView view) {
        long free = AttributeSpace.room(vms.size(), settings, view) - attributeBytes() - promisedNoteBytes();
        return free >= (notes(VmNote.TO).size() + notes(VmNote.FORCED).size() + 1L) * MAX_MOVE_NOTE_BYTES
                && AttributeSpace.textBytes(record.attributes()) + MAX_MOVE_NOTE_BYTES < Attributes.MAX_BYTES;
    }

    /** Returns the room of the notes without which an accepted resize or {@code protect} would be lost. */
    long promisedNoteBytes() {
        long count = notes(VmNote.RESIZE).size();
        count += notes(VmNote.NEXT_RESOURCES).size() + notes(VmNote.OFFERED).size();
        return count * MAX_MOVE_NOTE_BYTES;
    }

    /** Whether any VM or host has labels, requirements or resources. */
    boolean hasLists() {
        return hostAttributes.stream().anyMatch(Attributes::hasLists)
                || vms.stream().anyMatch(vm -> vm.attributes().hasLists());
    }

    boolean hasQueuedMove(VmRecord record) {
        return notes(VmNote.TO).containsKey(record.vm());
    }

    /** Returns the destination of the VM's move, which may still be queued, or -1. */
    int destinationOf(VmRecord record) {
        if (record.move() != null) {
            return record.move().host();
        }
        int host = Moves.queuedDestination(record, notes(VmNote.TO).getOrDefault(record.vm(), ""));
        return host < settings.hostCount() ? host : -1;
    }

    private void append(VmRecord record) {
        places.put(record.vm(), vms.size());
        unsettled.set(vms.size());
        vms.add(record);
        vmAttributeBytes += AttributeSpace.bytes(record.attributes());
    }

    void remove(VmId vm) {
        int removed = places.remove(vm);
        notes.values().forEach(ofKind -> ofKind.remove(vm));
        vmAttributeBytes -= AttributeSpace.bytes(vms.remove(removed).attributes());
        for (int place = removed; place < vms.size(); place++) {
            places.put(vms.get(place).vm(), place);
            unsettled.set(place, unsettled.get(place + 1));
        }
        unsettled.clear(vms.size());
        change();
    }

    /**
     * Returns the position of the first unsettled VM from {@code place} on, or -1. The master has nothing to do for a
     * settled VM ({@link AssignmentFacts#isSettled}), so its passes skip it until its record or a claim on it changes.
     */
    int nextUnsettled(int place) {
        return unsettled.nextSetBit(place);
    }

    boolean isSettled(int place) {
        return !unsettled.get(place);
    }

    void settle(int place) {
        unsettled.set(place, hasQueuedMove(at(place)));
    }

    /** Ends {@link VmRecord#startsAnyway}. */
    void endOverride(VmRecord record) {
        if (record.startsAnyway()) {
            put(record.withAttributes(record.attributes().merge(Attributes.anyway(false))));
        }
    }

    /** Does nothing for a VM that is not in the table. */
    void unsettle(VmId vm) {
        Integer place = places.get(vm);
        if (place != null) {
            unsettled.set(place);
        }
    }

    /** Returns the bytes that all settings among the attributes take on the statefile. */
    long attributeBytes() {
        long bytes = vmAttributeBytes + AttributeSpace.bytes(poolAttributes);
        for (Attributes ofHost : hostAttributes) {
            bytes += AttributeSpace.bytes(ofHost);
        }
        return bytes;
    }

    Map<VmId, String> notes(VmNote kind) {
        return notes.get(kind);
    }

    /** An empty text removes the note. This does not count among the {@link #edits}, so it outdates no plan. */
    void note(VmNote kind, VmId vm, String text) {
        String before = text.isEmpty() ? notes(kind).remove(vm) : notes(kind).put(vm, text);
        dirty |= !text.equals(before == null ? "" : before);
    }

    void dropNotes(VmNote kind) {
        dirty |= !notes(kind).isEmpty();
        notes(kind).clear();
    }

    /** Adds as many notes as fit. VMs and settings come first. */
    private List<VmRecord> withNotes(RecoveryView view) {
        List<VmRecord> noted = new ArrayList<>(vms);
        long free = AttributeSpace.room(vms.size(), settings, view) - attributeBytes();
        for (VmNote kind : VmNote.values()) {
            for (Map.Entry<VmId, String> note : notes(kind).entrySet()) {
                int place = places.get(note.getKey());
                VmRecord record = kind.addTo(noted.get(place), note.getValue());
                free -= AttributeSpace.bytes(record.attributes())
                        - AttributeSpace.bytes(noted.get(place).attributes());
                if (free < 0) {
                    return noted;
                }
                noted.set(place, record);
            }
        }
        return noted;
    }

    boolean isHaEnabled() {
        return haEnabled;
    }

    /** Whether an operator has switched HA off. */
    boolean isHaOff() {
        return haOff;
    }

    void enableHa(boolean enabled) {
        changeIf(haEnabled != enabled || haOff == enabled);
        haEnabled = enabled;
        haOff = !enabled;
    }

    PoolIntent intent() {
        return intent;
    }

    void intend(PoolIntent next) {
        changeIf(!next.equals(intent));
        intent = next;
    }

    Attributes poolAttributes() {
        return poolAttributes;
    }

    void setPoolAttributes(Attributes all) {
        changeIf(!all.equals(poolAttributes));
        poolAttributes = all;
    }

    Attributes hostAttributes(int host) {
        return hostAttributes.get(host);
    }

    void setHostAttributes(int host, Attributes all) {
        Attributes before = hostAttributes.set(host, all);
        boolean differs = !all.equals(before);
        uplinks = differs ? null : uplinks;
        changeIf(differs);
        if (!all.labels().equals(before.labels())) {
            matchAgain();
        }
    }

    private void matchAgain() {
        matchingHosts.forget();
        for (int place = 0; place < vms.size(); place++) {
            if (matched(at(place)).attributes().matchingHosts()
                    != at(place).attributes().matchingHosts()) {
                put(at(place));
            }
        }
    }

    Uplinks uplinks() {
        if (uplinks == null) {
            uplinks = new Uplinks(hostAttributes::get);
        }
        return uplinks;
    }

    String networksOf(VmRecord record) {
        return notes(VmNote.NETWORKS).getOrDefault(record.vm(), "");
    }

    /** Returns the hosts on which the VM would lose a network that it has on its assigned host. */
    long cutOffHosts(VmRecord record) {
        return uplinks()
                .worseThan(
                        record.assignment() == null ? -1 : record.assignment().host(), networksOf(record));
    }

    void forceMaintenance(int host, boolean force) {
        if (force != PowerCut.isForced(hostAttributes(host))) {
            setHostAttributes(
                    host, hostAttributes(host).merge(new Attributes(PowerCut.FORCED + (force ? "=yes" : "="))));
        }
    }

    /** Removes the attributes of removed hosts and those that list them, so that a new host inherits none. */
    void forgetHosts(long hosts) {
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            if (!hostAttributes(HostSet.lowest(rest)).isEmpty()) {
                setHostAttributes(HostSet.lowest(rest), Attributes.NONE);
            }
        }
        for (int place = 0; place < vms.size() && hosts != 0; place++) {
            Attributes all = at(place).attributes();
            if (!all.isEmpty() && !all.withoutHosts(hosts).equals(all)) {
                put(at(place).withAttributes(all.withoutHosts(hosts)));
            }
        }
    }

    int hostFailuresToTolerate() {
        return hostFailuresToTolerate;
    }

    void tolerate(int target) {
        changeIf(target != hostFailuresToTolerate);
        hostFailuresToTolerate = target;
    }

    List<ConfirmedDead> confirmedDead() {
        return confirmedDead;
    }

    void confirmDead(ConfirmedDead word) {
        confirmedDead.removeIf(former -> former.host() == word.host());
        confirmedDead.add(word);
        change();
    }

    void withdrawDead(int host) {
        if (confirmedDead.removeIf(word -> word.host() == host)) {
            change();
        }
    }

    /** Returns a new permit in this epoch. */
    Permit permit(int host, long incarnation) {
        return new Permit(epoch, ++permits, host, incarnation);
    }

    /** Returns the number of the last change. That change is durable once {@link #durableEdits} has reached it. */
    long edits() {
        return edits;
    }

    long durableEdits() {
        return durableEdits;
    }

    PoolTable durable() {
        return region.durable();
    }

    boolean isWriteUnderWay() {
        return region.isWriteUnderWay();
    }

    /** Even an edit that changes nothing here must overrule a newer table that could not be read. */
    private void changeIf(boolean differs) {
        if (differs || leapsWithFirstEdit) {
            change();
        }
    }

    private void change() {
        edits++;
        dirty = true;
    }

    public void pump(RecoveryView view, RecoveryActions actions) {
        if (region.isWriteDue(dirty, view.nowNanos)) {
            inFlight = dirty ? next(view) : null;
            inFlightEdits = dirty ? edits : durableEdits;
            dirty = false;
            region.write(inFlight, actions);
        }
    }

    private PoolTable next(RecoveryView view) {
        if (leapsWithFirstEdit && mayAct()) {
            leapsWithFirstEdit = false;
            sequence += UNKNOWN_LEAP;
        }
        return new PoolTable(
                epoch,
                ++sequence,
                haEnabled,
                hostFailuresToTolerate,
                confirmedDead,
                withNotes(view),
                haOff,
                intent,
                poolAttributes,
                hostAttributes);
    }

    /**
     * Handles a completed write, and returns whether a newer table is durable. The manifest is then written too,
     * because the section's trailer identifies the newest region by the manifest's sequence number.
     */
    boolean onWritten(long writtenSequence, boolean ok) {
        if (!region.onWritten(writtenSequence, ok)) {
            return false;
        }
        if (ok) {
            durableEdits = inFlightEdits;
            own.touch();
        } else if (inFlight != null) {
            dirty = editing;
            if (inFlight.epoch() == epoch && !mayAct()) {
                sequence = inFlight.sequence() - 1;
            }
        }
        inFlight = null;
        return ok;
    }

    /** Whether a table of this epoch is durable. The table is not edited until then. */
    private boolean mayAct() {
        return durable() != null && durable().epoch() == epoch;
    }
}
