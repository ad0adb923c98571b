package dev.liveset.runtime.calls;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.UplinkNote;
import dev.liveset.recovery.moves.UplinkNote.State;
import dev.liveset.recovery.moves.Uplinks;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.VmSetting;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Tells the master about this host's {@linkplain VmDefinition#uplinks uplinks} (RECOVERY.md, "A dead uplink"). While
 * all uplinks of the pool work, it only says once that it watches them.
 */
final class UplinkSurvey {
    /** A master of 0.8.0 refuses every report. */
    private static final long AFTER_REFUSAL_NANOS = 10_000_000_000L;

    /** The master acts on a VM's note even if the statefile has no room for it, but its successor does not know it. */
    private static final long REPEAT_NANOS = 60_000_000_000L;

    /** Leaves room in the master's queue for operators. */
    private static final int MOST_PENDING = 3;

    private record Report(String note, long nanos) {}

    private final Function<PoolCommand, CompletableFuture<CommandResult>> commands;
    private final String host;
    private final Consumer<String> warnings;

    /** The hypervisor's last answer for each VM. */
    private final Map<VmId, Map<String, Boolean>> answers = new HashMap<>();

    /** The VMs whose last inspection has failed. */
    private final Set<VmId> unanswered = new HashSet<>();

    /** By the networks' ids. Null until the first pass. */
    private Map<String, UplinkHistory> histories;

    /** What the last pass has found, including the uplinks that no other host asks about. */
    private UplinkNote own = UplinkNote.NONE;

    private final Map<VmId, Report> reports = new HashMap<>();
    private final List<CompletableFuture<CommandResult>> pending = new ArrayList<>();
    private Long refusedNanos;

    /** @param host this host's name */
    UplinkSurvey(
            Function<PoolCommand, CompletableFuture<CommandResult>> commands, String host, Consumer<String> warnings) {
        this.commands = commands;
        this.host = host;
        this.warnings = warnings;
    }

    void onInspected(VmId vm, VmDefinition found) {
        unanswered.remove(vm);
        if (found.uplinks().isEmpty() && !found.obstacle().isEmpty()) {
            answers.remove(vm); // The obstacle may hide the VM's networks.
        } else {
            answers.put(vm, found.uplinks());
        }
    }

    /** Drops the answer for a VM that could not be inspected, because it would keep a repaired uplink down. */
    void forget(VmId vm) {
        answers.remove(vm);
        unanswered.add(vm);
    }

    /** Judges the answers, once the pool's VMs have been inspected. */
    void endPass(Set<VmId> vms, PoolStatus status, long now) {
        if (histories == null) {
            resume(UplinkNote.of(status.table().hostAttributes(status.host())), now);
        }
        answers.keySet().retainAll(vms);
        unanswered.retainAll(vms);
        Map<String, Boolean> works = new TreeMap<>();
        for (Map<String, Boolean> uplinks : answers.values()) {
            uplinks.forEach((network, isUp) -> works.merge(network, isUp, Boolean::logicalAnd));
        }
        Map<String, String> names = new HashMap<>();
        works.forEach((network, isUp) -> {
            String id = UplinkNote.id(network);
            names.put(id, network);
            UplinkHistory history =
                    histories.computeIfAbsent(id, any -> new UplinkHistory(isUp ? State.UP : State.DOWN, now));
            if (!isUp) {
                history.onDown(now);
            }
        });
        if (!unanswered.isEmpty()) {
            keepUnseenTrouble(names.keySet(), now);
        }
        histories.entrySet().removeIf(old -> !names.containsKey(old.getKey()) && !isTroubled(old.getValue(), now));
        UplinkNote former = own;
        own = describe(names, now);
        if (own.hasTrouble() && !(former.hasTrouble() && former.names().equals(own.names()))) {
            warnings.accept("VMs can be cut off, because " + own.words(host) + ".");
        }
    }

    /** Trouble that an earlier run has reported lasts until this one has seen a steady minute. */
    private void resume(UplinkNote stored, long now) {
        histories = new HashMap<>();
        stored.states().forEach((id, state) -> histories.put(id, new UplinkHistory(state, now)));
        own = stored;
    }

    /** A network that no answer names may be one of a VM without an answer, and silence is no sign of a repair. */
    private void keepUnseenTrouble(Set<String> seen, long now) {
        own.states().forEach((id, state) -> {
            if (state != State.UP && !seen.contains(id)) {
                histories.put(id, new UplinkHistory(state, now));
            }
        });
    }

    private static boolean isTroubled(UplinkHistory history, long now) {
        return history.state(now).orElse(State.UP) != State.UP;
    }

    private UplinkNote describe(Map<String, String> names, long now) {
        Map<String, State> states = new HashMap<>();
        Set<String> troubled = new TreeSet<>();
        histories.forEach((id, history) -> {
            history.state(now).ifPresent(state -> states.put(id, state));
            if (isTroubled(history, now) && names.containsKey(id)) {
                troubled.add(names.get(id));
            }
        });
        boolean hasTrouble = new UplinkNote(states, "").hasTrouble();
        // No VM names a network before its first inspection, or after its last VM has left it.
        return new UplinkNote(states, hasTrouble && troubled.isEmpty() ? own.names() : String.join(", ", troubled));
    }

    /** Sends what the table does not show yet. */
    void report(PoolStatus status, long now) {
        String stored = status.table().hostAttributes(status.host()).get(UplinkNote.KEY);
        if (histories == null || (histories.isEmpty() && stored.isEmpty()) || !mayReport(now)) {
            return;
        }
        Uplinks pool = new Uplinks(status.table()::hostAttributes);
        Map<String, State> wanted = new HashMap<>(own.states());
        wanted.entrySet().removeIf(one -> one.getValue() == State.UP && !isAskedAbout(one.getKey(), pool, status));
        String note = new UplinkNote(wanted, own.names()).format();
        if (!note.equals(stored)) {
            pending.add(
                    commands.apply(PoolCommand.editHost(status.host(), new Attributes(UplinkNote.KEY + "=" + note))));
        } else if (own.hasTrouble()) {
            reportNetworks(status, now);
        } else {
            reports.clear();
        }
    }

    private static boolean isAskedAbout(String id, Uplinks pool, PoolStatus status) {
        return HostSet.without(pool.troubled(id), status.host()) != HostSet.EMPTY;
    }

    private boolean mayReport(long now) {
        if (!pending.stream().allMatch(CompletableFuture::isDone)) {
            return false;
        }
        if (pending.stream().anyMatch(result -> result.join().status() != CommandResult.Status.DONE)) {
            refusedNanos = now;
            reports.clear();
        }
        pending.clear();
        return refusedNanos == null || now - refusedNanos >= AFTER_REFUSAL_NANOS;
    }

    /** Tells the master which VMs this host's trouble concerns. */
    private void reportNetworks(PoolStatus status, long now) {
        reports.values().removeIf(report -> now - report.nanos >= REPEAT_NANOS);
        for (VmRecord record : status.table().vms()) {
            String stored = Uplinks.networksOf(record);
            String note = networksOf(record.vm(), UplinkNote.ids(stored));
            Report last = reports.get(record.vm());
            boolean isNews = !note.equals(stored) && (last == null || !last.note.equals(note));
            String pair = UplinkNote.NETWORKS_KEY + "=" + note;
            if (isNews && fits(pair, record)) {
                reports.put(record.vm(), new Report(note, now));
                VmRecord values = VmRecord.agile(record.vm(), record.name(), 1, record.protection())
                        .withAttributes(new Attributes(pair));
                pending.add(commands.apply(PoolCommand.edit(values, Set.of(VmSetting.ATTRIBUTES))));
            }
            if (pending.size() >= MOST_PENDING) {
                return;
            }
        }
    }

    /** Returns the VM's note. A host speaks only for the networks that are troubled on it, and keeps the others. */
    private String networksOf(VmId vm, List<String> stored) {
        if (!answers.containsKey(vm)) {
            return UplinkNote.join(stored);
        }
        Set<String> ids = new HashSet<>(stored);
        ids.removeIf(this::isTroubled);
        answers.get(vm).keySet().stream()
                .map(UplinkNote::id)
                .filter(this::isTroubled)
                .forEach(ids::add);
        return UplinkNote.join(ids);
    }

    private boolean isTroubled(String id) {
        return own.states().getOrDefault(id, State.UP) != State.UP;
    }

    /** A master of 0.8.0 merges a report into the VM's attributes before it refuses it. */
    private static boolean fits(String pair, VmRecord record) {
        return record.attributes().text().getBytes(StandardCharsets.UTF_8).length + pair.length()
                < Attributes.MAX_BYTES;
    }
}
