package dev.liveset.member.view;

import dev.liveset.HostConfig;
import dev.liveset.VmId;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.member.Problem;
import dev.liveset.recovery.VmRecord;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/** A problem with the means to build it: its subject, its cause and its time. */
public final class Finding extends Problem {
    private record Subject(String kind, String id, String name, UUID host, UUID vm) {}

    private record Origin(long sinceMillis, VerdictCode cause, String detail, boolean isPlanned) {
        static final Origin UNKNOWN = new Origin(0, null, "", false);
    }

    /** The key under which release 0.6.0 has recorded the one problem that it knew to be planned. */
    private static final String PLANNED_OUTAGE_RISK = "outage planned";

    private final Subject subject;
    private final String message;
    private final String advice;
    private final Origin origin;

    /** @param subject null for the pool */
    private Finding(Code code, Subject subject, String message, String advice, Origin origin) {
        super(code);
        this.subject = subject == null ? new Subject(super.kind(), "", "", null, null) : subject;
        this.message = Objects.requireNonNull(message, "message");
        this.advice = Objects.requireNonNull(advice, "advice");
        this.origin = origin;
    }

    public static Finding of(Code code, String message, String advice) {
        return new Finding(code, null, message, advice, Origin.UNKNOWN);
    }

    public static Finding ofApplication(String kind, String subject, String message, String advice) {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(subject, "subject");
        Finding bare = of(Code.APPLICATION, message, advice);
        return bare.with(new Subject(bare.kind() + "." + kind, subject, subject, null, null));
    }

    /** Takes the last sentence of a report as the advice. A report of one sentence gets {@code otherwise}. */
    static Finding ofReport(Code code, String report, String otherwise) {
        int last = report.lastIndexOf(". ");
        return last < 0
                ? of(code, report, otherwise)
                : of(code, report.substring(0, last + 1), report.substring(last + 2));
    }

    public Finding about(HostConfig host) {
        UUID id = host.id().uuid();
        return with(new Subject(super.kind(), id.toString(), host.name(), id, null));
    }

    Finding about(VmRecord vm) {
        return about(vm.vm(), vm.name());
    }

    Finding about(VmId vm, String name) {
        return with(new Subject(super.kind(), vm.toString(), name, null, vm.uuid()));
    }

    /** Restores the subject of a problem from its {@link #key}. */
    public Finding about(String key, String name, UUID host, UUID vm) {
        String[] parts = key.split(" ", 2);
        return with(new Subject(parts[0], parts.length > 1 ? parts[1] : "", name, host, vm));
    }

    /** Names the host that the advice refers to. */
    Finding on(HostConfig host) {
        return with(
                new Subject(subject.kind, subject.id, subject.name, host.id().uuid(), subject.vm));
    }

    /** Tells apart the problems of one kind that a subject can have at the same time. */
    Finding variant(String name) {
        return with(new Subject(subject.kind, subject.id + " " + name, subject.name, subject.host, subject.vm));
    }

    private Finding with(Subject other) {
        return new Finding(code(), other, message, advice, origin);
    }

    /** @param detail the evidence in the protocol's terms */
    public Finding causedBy(VerdictCode cause, String detail) {
        return new Finding(
                code(), subject, message, advice, new Origin(origin.sinceMillis, cause, detail, origin.isPlanned));
    }

    /** @param millis the wall-clock time; 0 if unknown */
    public Finding withSince(long millis) {
        return new Finding(
                code(), subject, message, advice, new Origin(millis, origin.cause, origin.detail, origin.isPlanned));
    }

    @Override
    public Finding withSince(Instant time) {
        return withSince(time.toEpochMilli());
    }

    @Override
    public String kind() {
        return subject.kind;
    }

    @Override
    public String key() {
        return subject.id.isEmpty() ? subject.kind : subject.kind + " " + subject.id;
    }

    @Override
    public String subject() {
        return subject.name;
    }

    @Override
    public Optional<UUID> host() {
        return Optional.ofNullable(subject.host);
    }

    @Override
    public Optional<UUID> vm() {
        return Optional.ofNullable(subject.vm);
    }

    @Override
    public Optional<Instant> since() {
        return origin.sinceMillis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(origin.sinceMillis));
    }

    @Override
    public String message() {
        return message;
    }

    @Override
    public String advice() {
        return advice;
    }

    @Override
    public Optional<VerdictCode> cause() {
        return Optional.ofNullable(origin.cause);
    }

    @Override
    public String detail() {
        return origin.detail;
    }

    @Override
    public boolean isPlanned() {
        return origin.isPlanned || key().equals(PLANNED_OUTAGE_RISK);
    }

    public Finding asPlanned() {
        return new Finding(
                code(), subject, message, advice, new Origin(origin.sinceMillis, origin.cause, origin.detail, true));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Finding that
                && code() == that.code()
                && subject.equals(that.subject)
                && message.equals(that.message)
                && advice.equals(that.advice)
                // An application finds its own problem in a view, which has dated it.
                && (code() == Code.APPLICATION || origin.equals(that.origin));
    }

    @Override
    public int hashCode() {
        return Objects.hash(key(), message);
    }
}
