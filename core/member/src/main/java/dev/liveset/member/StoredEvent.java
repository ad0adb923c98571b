package dev.liveset.member;

import dev.liveset.fencing.VerdictCode;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.recovery.CommandResult;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/** Converts between the journal's entries and the events that applications get. */
record StoredEvent(JournalEntry entry) implements JournalEvent.Facts {
    /** The detail of a problem that has ended without being resolved. */
    static final String CLOSED = "closed";

    static JournalEvent of(JournalEntry entry, long position) {
        StoredEvent facts = new StoredEvent(entry);
        return switch (entry.type()) {
            case VM_ADDED, VM_STARTED, VM_MIGRATED, VM_LOST, VM_RESTARTED, VM_DOWN, VM_STOPPED, VM_REMOVED, VM_NOTICE ->
                new JournalEvent.VmEvent(facts, position);
            case HOST_ADDED, HOST_JOINED, HOST_FAILED, HOST_LEFT, HOST_MAINTENANCE, HOST_REMOVED, HOST_NOTICE ->
                new JournalEvent.HostEvent(facts, position);
            case MASTER_CHANGED -> new JournalEvent.MasterEvent(facts, position);
            case PROBLEM_RAISED, PROBLEM_ENDED -> new JournalEvent.ProblemEvent(facts, position);
            case COMMAND_BEGUN, COMMAND -> new JournalEvent.CommandEvent(facts, position);
            case GAP, OTHER -> new JournalEvent(facts, position);
        };
    }

    static JournalEntry entryOf(JournalEvent event) {
        return ((StoredEvent) event.facts).entry;
    }

    /** A code from a later release reads as {@code APPLICATION}. */
    static Problem problemIn(JournalEntry entry) {
        Problem.Code code = entry.constant(Field.CODE, Problem.Code.values()).orElse(Problem.Code.APPLICATION);
        String subject = entry.get(Field.VM_NAME) + entry.get(Field.HOST_NAME) + entry.get(Field.SUBJECT);
        return Problem.of(code, entry.get(Field.MESSAGE), entry.get(Field.ADVICE))
                .about(
                        entry.get(Field.KEY),
                        subject,
                        entry.id(Field.HOST).orElse(null),
                        entry.id(Field.VM).orElse(null))
                .causedBy(entry.constant(Field.CAUSE, VerdictCode.values()).orElse(null))
                .withSince(Long.parseLong(entry.fields().getOrDefault(Field.SINCE, Long.toString(entry.millis()))));
    }

    @Override
    public String id(long position) {
        return entry.stamp() == 0
                ? "local-" + entry.millis() + "-" + position
                : entry.stamp() + "-" + entry.get(Field.BY);
    }

    @Override
    public String message() {
        String prefix = switch (type()) {
            case PROBLEM_RAISED -> "Problem: ";
            case PROBLEM_ENDED -> entry.get(Field.DETAIL).equals(CLOSED) ? "Closed: " : "Resolved: ";
            default -> "";
        };
        return prefix + entry.get(Field.MESSAGE);
    }

    @Override
    public JournalEvent.Type type() {
        return entry.type();
    }

    @Override
    public Instant time() {
        return Instant.ofEpochMilli(entry.millis());
    }

    @Override
    public Optional<UUID> host() {
        return entry.id(Field.HOST);
    }

    @Override
    public String hostName() {
        return entry.get(Field.HOST_NAME);
    }

    @Override
    public Optional<UUID> vm() {
        return entry.id(Field.VM);
    }

    @Override
    public String vmName() {
        return entry.get(Field.VM_NAME);
    }

    @Override
    public Optional<UUID> recordedBy() {
        return entry.id(Field.BY);
    }

    @Override
    public Optional<UUID> previous() {
        return entry.id(Field.FROM);
    }

    @Override
    public Optional<VerdictCode> cause() {
        return entry.constant(Field.CAUSE, VerdictCode.values());
    }

    @Override
    public Problem problem() {
        return problemIn(entry);
    }

    @Override
    public String key() {
        return entry.topic();
    }

    @Override
    public String command() {
        return entry.get(Field.COMMAND);
    }

    @Override
    public String origin() {
        return entry.get(Field.ORIGIN);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StoredEvent event && entry.equals(event.entry);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(entry.stamp());
    }

    @Override
    public Optional<CommandResult> result() {
        return entry.constant(Field.CODE, CommandResult.Status.values())
                .map(status -> new CommandResult(status, entry.get(Field.DETAIL)));
    }
}
