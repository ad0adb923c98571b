package dev.liveset.sim.runs;

import dev.liveset.TimingProof;

/**
 * The metrics from a {@link FailoverMeasurement}. Times are in nanoseconds from the moment when a host was powered off,
 * and are 0 if no such case was measured.
 *
 * @param failures the number of host failures simulated
 * @param ofMasters how many of the failed hosts were the master
 * @param removal the longest time until every survivor had removed the failed host from its liveset
 * @param failover the longest time until the master decided where to restart the VMs, counting only failures of hosts
 *     other than the master
 * @param failoverOfMaster the longest time until a new master decided where to restart the VMs, counting only failures
 *     of the master
 * @param trouble a description of the first thing that went wrong; empty if nothing did
 */
public record FailoverFigures(
        long failures, long ofMasters, long removal, long failover, long failoverOfMaster, String trouble) {
    /** The result before any failure has been measured. */
    public static final FailoverFigures NONE = new FailoverFigures(0, 0, 0, 0, 0, "");

    /** Combines two results: adds the counts, takes the longer times, and keeps the first problem. */
    public FailoverFigures and(FailoverFigures other) {
        return new FailoverFigures(
                failures + other.failures,
                ofMasters + other.ofMasters,
                Math.max(removal, other.removal),
                Math.max(failover, other.failover),
                Math.max(failoverOfMaster, other.failoverOfMaster),
                trouble.isEmpty() ? other.trouble : trouble);
    }

    /** Returns whether nothing went wrong and all measured times are within the bounds in {@code proof}. */
    public boolean within(TimingProof proof) {
        return trouble.isEmpty()
                && removal <= proof.removal().nanos()
                && failover <= proof.failover().nanos()
                && failoverOfMaster <= proof.failoverOfMaster().nanos();
    }
}
