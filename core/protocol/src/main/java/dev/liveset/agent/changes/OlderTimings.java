package dev.liveset.agent.changes;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;

/** Keeps a pool from taking timings that a host of release 0.7.0 would reject or misread. */
final class OlderTimings {
    private OlderTimings() {}

    /**
     * Returns why the step may not begin a change of the timings, or null. A host that is down counts too, because it
     * could not start again.
     */
    static String refusal(PoolConfig running, PoolConfig next, StatefileSnapshot read) {
        Timings wanted = running.edition().others() == null ? next.edition().others() : null;
        if (wanted == null || isUnderstood(wanted)) {
            return null;
        }
        for (long rest = running.countedHosts(); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            HostSection last = read.section[host];
            if (read.status[host].usable() && last.incarnation != 0 && last.release == 0) {
                return "Host " + running.host(host).name() + " last ran a release before 0.8.0, which cannot use these"
                        + " timings. Upgrade and start that host, or remove it from the pool.";
            }
        }
        return null;
    }

    /** That release demands of every pool what R2 demands beside xhad, and its grace period is always 2·T2. */
    private static boolean isUnderstood(Timings timings) {
        long timeoutNanos = timings.statefileTimeoutNanos();
        return timings.storageGraceNanos() == 2 * timeoutNanos
                && timings.statefileWatchdogTimeoutNanos()
                        > timeoutNanos + timings.faultHandlingNanos() + timings.watchdogGranularityNanos();
    }
}
