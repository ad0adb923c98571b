package dev.liveset.runtime.verdicts;

import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.runtime.support.StateFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a host out of the pool after it has fenced itself repeatedly, because each fence takes its VMs down. It counts
 * the verdicts in the host's state directory. A refused start does not count, so the host may join again after a day
 * without a fence. A {@code Member} skips the check while no other liveset is running.
 */
public final class Quarantine {
    private static final int MANY = 5;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long DAY_MILLIS = 24 * HOUR_MILLIS;

    private Quarantine() {}

    /** Throws {@link LivesetException} if this host must stay out of the pool. */
    public static void check(StateFiles files, int self, List<HostId> slots, long nowMillis) {
        List<Long> fences = fences(files, self, slots);
        int last = fences.size() - 1;
        for (int first = 0; first + MANY - 1 <= last; first++) {
            boolean inAnHour = fences.get(first + MANY - 1) - fences.get(first) <= HOUR_MILLIS;
            if (inAnHour && nowMillis - fences.get(last) < DAY_MILLIS) {
                throw new LivesetException(
                        Code.INVALID_LOCALHOST_STATE,
                        "This host has reset itself " + MANY
                                + " times within an hour, so it stays out of the pool for a"
                                + " day. Find out why, and then let it in.");
            }
        }
    }

    /** Returns the times at which this host fenced itself, oldest first. Unreadable data does not keep the host out. */
    private static List<Long> fences(StateFiles files, int self, List<HostId> slots) {
        List<Long> fences = new ArrayList<>();
        try {
            for (StoredVerdict told :
                    VerdictFile.decode(files.read(VerdictStore.FILE), slots).verdicts()) {
                if (told.isOwnAndReal(self) && isFence(told.verdict().code())) {
                    fences.add(told.wallClockMillis());
                }
            }
        } catch (IOException e) {
            return List.of();
        }
        return fences;
    }

    private static boolean isFence(VerdictCode code) {
        return code.ordinal() <= VerdictCode.AGENT_FAILED.ordinal() && code != VerdictCode.OPERATOR;
    }
}
