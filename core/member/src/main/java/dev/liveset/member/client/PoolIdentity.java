package dev.liveset.member.client;

import dev.liveset.PoolConfig;
import dev.liveset.member.control.Line;
import dev.liveset.member.journal.JournalCursor;
import java.util.List;

/**
 * Tells one pool from another (FORMATS.md, "Client requests"). Each part is empty while it is unknown: a host may not have
 * found its pool yet, and a client may know only the name.
 */
public record PoolIdentity(String name, String generation) {
    public static final PoolIdentity UNKNOWN = new PoolIdentity("", "");

    private static final String RECORD = "identity";
    private static final String NAME = "pool-name";
    private static final String GENERATION = "pool-generation";
    private static final String REFUSED = "refused";

    /** @param pool null if the host has not found it yet */
    public static PoolIdentity of(PoolConfig pool) {
        return pool == null ? UNKNOWN : new PoolIdentity(pool.name(), JournalCursor.generationOf(pool));
    }

    static PoolIdentity in(Line line) {
        return new PoolIdentity(line.text(NAME), line.text(GENERATION));
    }

    static boolean ends(List<Line> reply) {
        return !reply.isEmpty() && reply.get(reply.size() - 1).kind().equals(RECORD);
    }

    /** Returns the pool that is named by the record with which a reply {@link #ends}. */
    static PoolIdentity inReply(List<Line> reply) {
        return in(reply.get(reply.size() - 1));
    }

    /** Whether the host has left the call undone, because it was for another pool. */
    static boolean isRefusal(List<Line> reply) {
        return reply.get(reply.size() - 1).flag(REFUSED);
    }

    /** Returns the request as one for this pool. Only a call has fields. */
    String addTo(String request) {
        return request.startsWith(Requests.CALL) ? request + fields(Line.of("")).build() : request;
    }

    Line line() {
        return fields(Line.of(RECORD)).build();
    }

    Line refusal() {
        return fields(Line.of(RECORD)).flag(REFUSED, true).build();
    }

    private Line.Builder fields(Line.Builder line) {
        return line.with(NAME, name).with(GENERATION, generation);
    }

    boolean contradicts(PoolIdentity other) {
        return differ(generation, other.generation)
                || (generation.isEmpty() || other.generation.isEmpty()) && differ(name, other.name);
    }

    private static boolean differ(String one, String other) {
        return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
    }

    /** Fills in what is unknown here, unless the other is another pool. */
    PoolIdentity completedBy(PoolIdentity other) {
        return contradicts(other)
                ? this
                : new PoolIdentity(
                        name.isEmpty() ? other.name : name, generation.isEmpty() ? other.generation : generation);
    }
}
