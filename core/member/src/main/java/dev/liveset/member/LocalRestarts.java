package dev.liveset.member;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.agent.PoolStatus;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.member.journal.JournalLog;
import dev.liveset.recovery.ClaimState;
import dev.liveset.recovery.PoolNews;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Finds the VMs that have ended and started again on this host so quickly that the master has not noticed. No clock. */
final class LocalRestarts {
    /** @param state what the journal said about the VM when it stopped running */
    private record Break(JournalEntry state, long millis, boolean wasOrdered) {}

    private final Map<VmId, Break> breaks = new HashMap<>();
    private Map<VmId, ClaimState> before = Map.of();

    /** Takes each status of one agent, and returns the entries to record. */
    List<JournalEntry> onStatus(PoolStatus status, JournalLog log, long nowMillis) {
        Map<VmId, ClaimState> now = new HashMap<>();
        status.claims().forEach(claim -> now.put(claim.vm(), claim.state()));
        breaks.values().removeIf(old -> !old.state.equals(log.state(old.state.topic())));
        List<JournalEntry> found = new ArrayList<>();
        before.forEach((vm, was) -> {
            boolean runs = now.get(vm) == ClaimState.RUNNING;
            if (was == ClaimState.RUNNING && !runs) {
                JournalEntry state = log.state("vm " + vm.uuid());
                VmRecord record = status.table().find(vm);
                // A migration that the master has called off is still in progress under the VM's former permit.
                boolean isMoving = record == null
                        || record.move() != null
                        || status.claims().stream()
                                .anyMatch(claim -> claim.vm().equals(vm)
                                        && claim.state() == ClaimState.UNKNOWN
                                        && record.isToRunNow()
                                        && !claim.permit().equals(record.assignment()));
                if (!isMoving && state != null && StateChanges.RUNNING.contains(state.type())) {
                    breaks.put(vm, new Break(state, nowMillis, !record.isToRunNow()));
                }
            } else if (was == ClaimState.STOPPING && runs) {
                breaks.remove(vm); // It has never stopped.
            } else if (runs && breaks.containsKey(vm)) {
                Break ended = breaks.remove(vm);
                JournalEntry last = ended.state.with(Field.FROM, null);
                String name = Notices.nameOf(vm, status);
                String where = " on " + last.get(Field.HOST_NAME) + ".";
                found.add(
                        ended.wasOrdered
                                ? last.followedBy(JournalEvent.Type.VM_STOPPED, ended.millis, name + " was stopped.")
                                : last.followedBy(
                                        JournalEvent.Type.VM_DOWN, ended.millis, name + " went down" + where));
                found.add(last.followedBy(JournalEvent.Type.VM_STARTED, nowMillis, name + " started" + where));
            }
        });
        before = now;
        return found;
    }

    /**
     * Returns the entry for a VM that would otherwise seem to have migrated here. If its source has failed, the master
     * reports that instead.
     *
     * @param status null if this host is offline
     */
    static List<JournalEntry> onEnd(
            PoolNews.EndedDuringMove ended, PoolConfig pool, PoolStatus status, JournalLog log, long nowMillis) {
        JournalEntry last = log.state("vm " + ended.vm().uuid());
        if (status == null || last == null || !StateChanges.RUNNING.contains(last.type())) {
            return List.of();
        }
        boolean isSourceSound = IntStream.range(0, pool.hostCount())
                .filter(host -> HostSet.contains(status.liveset() | status.excluded(), host) && host != ended.host())
                .anyMatch(host -> pool.idOf(host).uuid().toString().equals(last.get(Field.HOST)));
        String message = Notices.nameOf(ended.vm(), status) + " went down on " + last.get(Field.HOST_NAME)
                + " during its migration.";
        return isSourceSound
                ? List.of(last.with(Field.FROM, null).followedBy(JournalEvent.Type.VM_DOWN, nowMillis, message))
                : List.of();
    }
}
