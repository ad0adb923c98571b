package dev.liveset.member.view;

import dev.liveset.Reason;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.member.journal.JournalLog.Positioned;
import dev.liveset.recovery.CommandResult;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/** Reads the journal's entries as the events and problems that applications get. */
public final class StoredEvent {
    /** The detail of a problem that has ended without being resolved. */
    public static final String CLOSED = "closed";

    private static final int LONGEST_KEY = 100;

    private StoredEvent() {}

    public static List<JournalEvent> of(List<Positioned> entries) {
        return entries.stream().map(StoredEvent::of).toList();
    }

    public static JournalEvent of(Positioned stored) {
        JournalEntry entry = stored.entry();
        JournalEvent event = new JournalEvent(
                entry.stamp() == 0 ? "local-" + entry.millis() + "-" + stored.position() : entry.eventId(),
                stored.position(),
                entry.type(),
                Instant.ofEpochMilli(entry.millis()),
                message(entry),
                entry.id(Field.HOST).orElse(null),
                entry.get(Field.HOST_NAME),
                entry.id(Field.VM).orElse(null),
                entry.get(Field.VM_NAME),
                entry.id(Field.BY).orElse(null));
        return switch (entry.type()) {
            case VM_ADDED, VM_STARTED, VM_MIGRATED, VM_LOST, VM_RESTARTED, VM_DOWN, VM_STOPPED, VM_REMOVED, VM_NOTICE ->
                new JournalEvent.VmEvent(event, entry.id(Field.FROM).orElse(null));
            case HOST_ADDED, HOST_JOINED, HOST_FAILED, HOST_LEFT, HOST_MAINTENANCE, HOST_REMOVED, HOST_NOTICE ->
                new JournalEvent.HostEvent(event, cause(entry));
            case MASTER_CHANGED ->
                new JournalEvent.MasterEvent(event, entry.id(Field.FROM).orElse(null));
            case PROBLEM_RAISED, PROBLEM_ENDED -> new JournalEvent.ProblemEvent(event, problemIn(entry), entry.topic());
            case COMMAND_BEGUN, COMMAND ->
                new JournalEvent.CommandEvent(event, entry.get(Field.COMMAND), entry.get(Field.ORIGIN), result(entry));
            case GAP, OTHER -> event;
        };
    }

    private static String message(JournalEntry entry) {
        String prefix = switch (entry.type()) {
            case PROBLEM_RAISED -> "Problem: ";
            case PROBLEM_ENDED -> entry.get(Field.DETAIL).equals(CLOSED) ? "Closed: " : "Resolved: ";
            default -> "";
        };
        return prefix + entry.get(Field.MESSAGE);
    }

    private static VerdictCode cause(JournalEntry entry) {
        return entry.constant(Field.CAUSE, VerdictCode.values()).orElse(null);
    }

    private static CommandResult result(JournalEntry entry) {
        return entry.constant(Field.CODE, CommandResult.Status.values())
                .map(status -> new CommandResult(status, reason(entry, status), entry.get(Field.DETAIL)))
                .orElse(null);
    }

    /** A code from a later release reads as {@code APPLICATION}. */
    public static Problem problemIn(JournalEntry entry) {
        Problem.Code code = entry.constant(Field.CODE, Problem.Code.values()).orElse(Problem.Code.APPLICATION);
        String subject = entry.get(Field.VM_NAME) + entry.get(Field.HOST_NAME) + entry.get(Field.SUBJECT);
        return Finding.of(code, entry.get(Field.MESSAGE), entry.get(Field.ADVICE))
                .about(
                        entry.get(Field.KEY),
                        subject,
                        entry.id(Field.HOST).orElse(null),
                        entry.id(Field.VM).orElse(null))
                .causedBy(cause(entry), "")
                .withSince(Long.parseLong(entry.fields().getOrDefault(Field.SINCE, Long.toString(entry.millis()))));
    }

    /** Returns the topic under which the journal has a problem that this host has found. */
    public static String topic(Problem problem, UUID self) {
        return JournalEntry.problemTopic(problem.isLocal() ? self.toString() : "", key(problem));
    }

    public static String key(Problem problem) {
        String key = problem.key();
        if (key.length() > LONGEST_KEY) {
            key = key.substring(0, key.offsetByCodePoints(0, LONGEST_KEY / 2)) + " "
                    + UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8));
        }
        return key;
    }

    /** Releases before 0.8.0 have stored no reason. */
    private static Reason reason(JournalEntry entry, CommandResult.Status status) {
        return entry.constant(Field.CAUSE, Reason.values())
                .orElse(status == CommandResult.Status.DONE ? Reason.NONE : Reason.OTHER);
    }
}
