package dev.liveset.member.history;

import dev.liveset.member.HostView;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.member.journal.JournalLog;
import dev.liveset.member.view.Causes;
import dev.liveset.member.view.HostFailure;
import dev.liveset.member.view.SeenHost;
import dev.liveset.member.view.SeenPool;
import dev.liveset.member.view.SeenVm;
import dev.liveset.member.view.StoredEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Raises and ends problems, and raises an open one again when its cause is better known. The journal says which are
 * open, so a restart or a new master neither repeats one nor forgets to end it. It has no clock, and one thread at a
 * time may use it.
 */
final class ProblemChanges {
    /** Most VMs that are down are about to start. */
    private static final int SCANS_TO_RAISE = 3;

    /** A new process or master may not have noticed a problem yet. */
    private static final int SCANS_TO_END = 2;

    private static final int SCANS_TO_REPLACE = 2;

    /** A cause that says less, or that was raised before, must last five minutes. Causes may take turns. */
    private static final int SCANS_TO_GO_BACK = 60;

    /** These name a symptom, for which other codes of the same problem give a cause. */
    private static final Set<Problem.Code> VAGUE = Set.of(
            Problem.Code.VM_WAITING,
            Problem.Code.VM_STATE_UNKNOWN,
            Problem.Code.HEARTBEATS_LATE,
            Problem.Code.STATEFILE_SLOW);

    /** By topic: in how many scans in a row the journal was found to be wrong. */
    private Map<String, Integer> disagreements = Map.of();

    /** By topic: an open problem as it was last found. It ends with these facts. */
    private final Map<String, JournalEntry> latest = new HashMap<>();

    /** By topic: the codes that an open problem has had in the journal. */
    private final Map<String, Set<Problem.Code>> raisedAs = new HashMap<>();

    /**
     * Returns the entries to record after a scan.
     *
     * @param wouldFind whether the scan would have found this open problem, if it still existed
     */
    List<JournalEntry> scan(
            JournalLog log, List<Problem> found, UUID self, Predicate<JournalEntry> wouldFind, long nowMillis) {
        Map<String, JournalEntry> open = log.states();
        open.values().removeIf(state -> state.type() != JournalEvent.Type.PROBLEM_RAISED);
        latest.keySet().retainAll(open.keySet());
        raisedAs.keySet().retainAll(open.keySet());
        Map<String, JournalEntry> present = new LinkedHashMap<>();
        found.stream()
                .filter(problem -> !problem.isPlanned())
                .map(problem -> raised(problem, self, nowMillis))
                .forEach(entry -> present.putIfAbsent(entry.topic(), entry));
        Map<String, Integer> before = disagreements;
        disagreements = new HashMap<>();
        List<JournalEntry> changes = new ArrayList<>();
        present.forEach((topic, entry) -> {
            if (!open.containsKey(topic)) {
                if (isDue(topic, before, SCANS_TO_RAISE, changes)) {
                    changes.add(entry);
                }
                return;
            }
            Problem told = StoredEvent.problemIn(open.get(topic));
            Problem now = StoredEvent.problemIn(entry);
            // A pager pairs an alert with its end by name, so one of another name must end first.
            if (told.isAlert() == now.isAlert() && told.alertName().equals(now.alertName())) {
                open.remove(topic);
                latest.put(topic, entry);
                if (mustReplace(topic, told, now, before, changes)) {
                    changes.add(entry);
                }
            }
        });
        open.forEach((topic, entry) -> {
            if (wouldFind.test(entry) && isDue(topic, before, SCANS_TO_END, changes)) {
                String since = entry.fields().getOrDefault(Field.SINCE, Long.toString(entry.millis()));
                JournalEntry last = latest.getOrDefault(topic, entry).with(Field.SINCE, since);
                last = present.containsKey(topic) ? last.with(Field.DETAIL, StoredEvent.CLOSED) : last;
                changes.add(last.followedBy(JournalEvent.Type.PROBLEM_ENDED, nowMillis, last.get(Field.MESSAGE)));
            }
        });
        return changes;
    }

    private boolean mustReplace(
            String topic, Problem told, Problem now, Map<String, Integer> before, List<JournalEntry> changes) {
        Set<Problem.Code> earlier = raisedAs.computeIfAbsent(topic, any -> new HashSet<>());
        earlier.add(told.code());
        boolean isSameCode = now.code() == told.code();
        if (isSameCode && precision(now) <= precision(told)) {
            return false;
        }
        boolean isNews = isSameCode || !VAGUE.contains(now.code()) && !earlier.contains(now.code());
        return isDue(topic + " " + now.code(), before, isNews ? SCANS_TO_REPLACE : SCANS_TO_GO_BACK, changes);
    }

    /** A host's own reason for its reset says more than its silence, and that more than nothing. */
    private static int precision(Problem problem) {
        return problem.cause()
                .map(cause -> new HostFailure("", cause, 0, "").isFence() ? 2 : 1)
                .orElse(0);
    }

    private boolean isDue(String topic, Map<String, Integer> before, int scans, List<JournalEntry> changes) {
        int count = before.getOrDefault(topic, 0) + 1;
        if (count >= scans && changes.size() < StateChanges.MOST_AT_ONCE) {
            return true;
        }
        disagreements.put(topic, count);
        return false;
    }

    static boolean isOwn(JournalEntry problem, UUID self) {
        return problem.id(Field.OWNER).equals(Optional.of(self));
    }

    /** Whether the master's view would show the problem. A host that has failed, for example, shows no watchdog. */
    static boolean wouldShow(SeenPool view, JournalEntry open) {
        Optional<UUID> owner = open.id(Field.OWNER);
        if (owner.isPresent()) {
            return isOwn(open, view.observer())
                    || !view.isStale()
                            && view.seenHost(owner.get())
                                    .filter(SeenHost::isLive)
                                    .isEmpty();
        }
        Problem problem = StoredEvent.problemIn(open);
        boolean isBetweenAttempts = problem.vm()
                .flatMap(view::seenVm)
                .filter(vm -> vm.state() == VmView.State.STARTING)
                .isPresent();
        boolean isRejoining =
                (problem.code() == Problem.Code.HOST_FAILED || problem.code() == Problem.Code.HOST_NOT_FENCED)
                        && problem.host()
                                .flatMap(view::seenHost)
                                .filter(host -> host.state() == HostView.State.JOINING)
                                .isPresent();
        if (isBetweenAttempts || isRejoining || Causes.isExplained(problem, view.problems())) {
            return false;
        }
        return switch (problem.code()) {
            case POOL_LOST_STATEFILE, POOL_LOST_NETWORK, NO_MASTER, HOST_NOT_RESPONDING -> true;
            case HOST_UNARMED, HOST_DEGRADED, HOST_UPLINK_DOWN, HOST_HYPERVISOR_SILENT ->
                !view.isStale()
                        && problem.host()
                                .flatMap(view::seenHost)
                                .map(SeenHost::isLive)
                                .orElse(true);
            default -> !view.isStale();
        };
    }

    /** Marks the end of a problem whose host or VM has not recovered, but is gone or has another problem now. */
    static JournalEntry qualified(SeenPool view, JournalEntry change) {
        boolean hasRecovered = change.id(Field.VM).isPresent()
                ? change.id(Field.VM).flatMap(view::seenVm).filter(SeenVm::isUp).isPresent()
                : change.id(Field.OWNER)
                        .or(() -> change.id(Field.HOST))
                        .map(host ->
                                view.seenHost(host).filter(SeenHost::isLive).isPresent())
                        .orElse(true);
        return change.type() == JournalEvent.Type.PROBLEM_ENDED && !hasRecovered
                ? change.with(Field.DETAIL, StoredEvent.CLOSED)
                : change;
    }

    static JournalEntry raised(Problem problem, UUID self, long nowMillis) {
        Field subject =
                problem.vm().isPresent() ? Field.VM_NAME : problem.host().isPresent() ? Field.HOST_NAME : Field.SUBJECT;
        return JournalEntry.of(JournalEvent.Type.PROBLEM_RAISED, nowMillis, problem.message())
                .with(Field.KEY, StoredEvent.key(problem))
                .with(Field.OWNER, problem.isLocal() ? self : null)
                .with(Field.CODE, problem.code())
                .with(subject, problem.subject())
                .with(Field.HOST, problem.host().orElse(null))
                .with(Field.VM, problem.vm().orElse(null))
                .with(Field.SINCE, problem.since().map(Instant::toEpochMilli).orElse(null))
                .with(Field.CAUSE, problem.cause().orElse(null))
                .with(Field.ADVICE, problem.advice());
    }
}
