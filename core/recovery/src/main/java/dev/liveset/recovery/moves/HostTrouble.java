package dev.liveset.recovery.moves;

import dev.liveset.recovery.Attributes;

/**
 * The master's note on what has gone wrong with a host since its minutes last ran out.
 *
 * @param incarnation the one last seen, or 0 if the next one is expected, as after a planned reboot
 */
public record HostTrouble(long incarnation, int failures, int failedMigrations, int minutes) {
    public static final String NOTE = "failing";

    /** A host gets no VMs after this many of its own failures, or this many failed migrations in a row. */
    public static final int FAILURES = 2;

    public static final int FAILED_MIGRATIONS = 3;

    public static HostTrouble of(Attributes ofHost) {
        String note = ofHost.get(NOTE);
        if (!note.matches("[0-9a-f]{1,16}(:[0-9]{1,4}){3}")) {
            return new HostTrouble(0, 0, 0, 0);
        }
        String[] fields = note.split(":", -1);
        return new HostTrouble(
                Long.parseUnsignedLong(fields[0], 16),
                Integer.parseInt(fields[1]),
                Integer.parseInt(fields[2]),
                Integer.parseInt(fields[3]));
    }

    public String format() {
        return Long.toHexString(incarnation) + ":" + failures + ":" + failedMigrations + ":" + minutes;
    }

    /** Whether automatic rebalancing sends the host no VMs. Failed migrations do not keep it from making room. */
    public boolean isFailing(boolean isForRoom) {
        return failures >= FAILURES || (!isForRoom && failedMigrations >= FAILED_MIGRATIONS);
    }

    public HostTrouble after(int passedMinutes) {
        return minutes > passedMinutes
                ? new HostTrouble(incarnation, failures, failedMigrations, minutes - passedMinutes)
                : new HostTrouble(incarnation, 0, 0, 0);
    }
}
