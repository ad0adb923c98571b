package dev.liveset.observer;

import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a pool knows about one incarnation of one host, with the evidence. An incarnation is one run of the host's
 * agent. Its number grows with every reboot or new start, and stays the same when a new process resumes the run.
 *
 * <p>Only {@link Kind#FENCED} proves that VMs have stopped, and only those of that incarnation. A scheduler
 * should therefore record the incarnation in which it started a VM, and ask about that one.
 */
@NullMarked
public final class Fate {
    /** What has become of an incarnation. */
    public enum Kind {
        /** It, or a later incarnation in the same boot, is a member of the liveset. Its VMs may be running. */
        ALIVE,
        /** It has provably stopped, and so have its VMs. They may be started elsewhere. */
        FENCED,
        /** It left the liveset cleanly. Any VMs that were not stopped first may still be running. */
        LEFT,
        /** It is silent, but no watchdog is known to have reset it. Only a reboot or an operator can settle that. */
        SILENT_BUT_UNARMED,
        /** Nothing can be said at present. Its VMs may still be running. Ask again. */
        UNKNOWN
    }

    private final UUID host;
    private final long incarnation;
    private final Kind kind;
    private final String evidence;

    /**
     * Creates a fate.
     *
     * @param incarnation 0 if no incarnation of the host is known
     */
    public Fate(UUID host, long incarnation, Kind kind, String evidence) {
        this.host = Objects.requireNonNull(host, "host");
        this.incarnation = incarnation;
        this.kind = Objects.requireNonNull(kind, "kind");
        this.evidence = Objects.requireNonNull(evidence, "evidence");
    }

    /** Returns the id of the host. */
    public UUID host() {
        return host;
    }

    /** Returns the incarnation that this fate is about, or 0 if none is known. */
    public long incarnation() {
        return incarnation;
    }

    /** Returns what has become of the incarnation. */
    public Kind kind() {
        return kind;
    }

    /** Returns the reason for the answer, as text for an operator. Do not parse it. */
    public String evidence() {
        return evidence;
    }

    /** Whether the VMs of this incarnation have provably stopped. */
    public boolean isFenced() {
        return kind == Kind.FENCED;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (other == null || other.getClass() != Fate.class) {
            return false;
        }
        Fate that = (Fate) other;
        return host.equals(that.host)
                && incarnation == that.incarnation
                && kind == that.kind
                && evidence.equals(that.evidence);
    }

    @Override
    public int hashCode() {
        return Objects.hash(host, incarnation, kind.ordinal(), evidence);
    }

    @Override
    public String toString() {
        return host + " (incarnation " + incarnation + ") " + kind + ": " + evidence;
    }
}
