package dev.liveset.runtime;

import dev.liveset.fencing.Verdict;
import org.jspecify.annotations.NullMarked;

/**
 * A decision about a host, such as fencing or removing it, together with which host reported the decision and when.
 *
 * @param toldBy the position, in the pool's host list, of the host that made or observed the decision
 * @param wallClockMillis the time of the decision on the clock of host {@code toldBy}, in milliseconds since the epoch;
 *     for display only. If the verdict is a fenced host's final message from the statefile, this is the time at which
 *     the message was read, on the reading host's clock.
 * @param verdict the decision and its reason
 */
@NullMarked
public record ToldVerdict(int toldBy, long wallClockMillis, Verdict verdict) {}
