package dev.liveset.recovery.settings;

import dev.liveset.recovery.Attributes;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The pool's note on its latest rolling update (FORMATS.md, "Attributes"). The update writes it, and the master only
 * checks that no run overwrites the note of one that it has not seen.
 *
 * @param run a random number for the run that has written the note
 * @param previous the run whose note that one has found, or 0
 * @param name a hash of the update's name
 * @param done the set of hosts that are updated
 * @param left the set of hosts that are not
 * @param host the host whose turn it is
 * @param faults how many checks the hosts that were begun had failed before their turns
 * @param incarnation 0, or that of {@code host} if the update runs through it, and so cannot write any more
 * @param millis the wall-clock time of the write
 */
public record UpdateNote(
        long run,
        long previous,
        State state,
        int name,
        long done,
        long left,
        int host,
        Step step,
        int faults,
        long incarnation,
        long millis) {
    public static final String KEY = "update";
    public static final UpdateNote NONE = new UpdateNote(0, 0, State.OVER, 0, 0, 0, 0, Step.UNTOUCHED, 0, 0, 0);

    /** A run writes its note every minute. One that has not for this long counts as stopped. */
    public static final long LEASE_MILLIS = 5 * 60_000;

    private static final long LAST_LEASE_MILLIS = 60 * 60_000;

    /** A later update is a new one, so the hosts that are done need their patches again. */
    private static final long KEPT_MILLIS = 24 * 60 * 60_000;

    private static final int FIELDS = 11;

    /** The ordinals are stored. */
    public enum State {
        RUNNING,
        STOPPED,
        OVER
    }

    /** How far the host's turn has come. The ordinals are stored. */
    public enum Step {
        UNTOUCHED,
        TAKEN_OUT,
        RETURNING
    }

    public static UpdateNote in(Attributes ofPool) {
        return parse(ofPool.get(KEY)).orElse(NONE);
    }

    /** Ignores further fields, which a later release may add. */
    public static Optional<UpdateNote> parse(String text) {
        try {
            long[] at = Stream.of(text.split(":", -1))
                    .limit(FIELDS)
                    .mapToLong(field -> Long.parseUnsignedLong(field, 16))
                    .toArray();
            return Optional.of(new UpdateNote(
                    at[0],
                    at[1],
                    State.values()[(int) at[2]],
                    (int) at[3],
                    at[4],
                    at[5],
                    (int) at[6],
                    Step.values()[(int) at[7]],
                    (int) at[8],
                    at[9],
                    at[10]));
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    public String text() {
        return LongStream.of(
                        run,
                        previous,
                        state.ordinal(),
                        Integer.toUnsignedLong(name),
                        done,
                        left,
                        host,
                        step.ordinal(),
                        faults,
                        incarnation,
                        millis)
                .mapToObj(Long::toHexString)
                .collect(Collectors.joining(":"));
    }

    /** Returns the change of the pool's attributes that stores this note. */
    public Attributes writtenAt(long nowMillis) {
        return new Attributes(KEY + "=" + with(state, nowMillis).text());
    }

    public boolean mayReplace(UpdateNote stored) {
        return stored.run == run || stored.run == previous;
    }

    /**
     * Returns the note with the state that it has by now. A time in the future counts like one in the past, so that a
     * wrong clock blocks nothing for good.
     *
     * @param newestIncarnation that of {@link #host}
     */
    public UpdateNote asOf(long nowMillis, long newestIncarnation) {
        long age = Math.abs(nowMillis - millis);
        if (state == State.OVER || age > KEPT_MILLIS || incarnation > 0 && newestIncarnation > incarnation) {
            return with(State.OVER, millis);
        }
        return age > (incarnation > 0 ? LAST_LEASE_MILLIS : LEASE_MILLIS) ? with(State.STOPPED, millis) : this;
    }

    private UpdateNote with(State next, long time) {
        return new UpdateNote(run, previous, next, name, done, left, host, step, faults, incarnation, time);
    }
}
