package dev.liveset.runtime.host;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.agent.step.ResumeRecord;
import dev.liveset.runtime.state.IncarnationFile;
import dev.liveset.runtime.state.NewDiskFile;
import dev.liveset.runtime.state.ResumeNotes;
import dev.liveset.runtime.support.StateFiles;
import dev.liveset.runtime.verdicts.Quarantine;
import java.io.IOException;
import java.util.UUID;

/**
 * Decides whether the host starts a new incarnation, or resumes that of an earlier process whose watchdog is still
 * running (RECOVERY.md, <i>Resuming an incarnation</i>).
 *
 * @param start the incarnation
 * @param former the resume record of the earlier process, or null for a new incarnation
 * @param followsUnarmed whether the last agent ran in this boot of the machine, and had no watchdog to hand over
 */
record StartOrResume(IncarnationFile.Start start, ResumeRecord former, boolean followsUnarmed) {
    /** Throws {@link LivesetException} if the host must stay out of the pool or its files are unusable. */
    static StartOrResume begin(
            HostSpec spec, Machine machine, StateFiles files, IncarnationFile incarnations, UUID bootId) {
        int self = spec.pool().indexOf(spec.self());
        NewDiskFile.requireCurrent(files, spec.pool(), spec.nextPool() != null && spec.disks() != null);
        boolean mayResume = spec.pool().mode() == PoolConfig.Mode.STRICT; // xhad cannot handle a resume
        ResumeRecord former = mayResume ? ResumeNotes.read(files, spec.pool(), bootId) : null;
        long process = former == null ? 0 : former.incarnation + former.successions;
        machine.resumeNotes().noteReach(spec.bootId() == null && endsEveryVm(spec));
        if (former != null
                && former.mayResume(self, spec.clock().getAsLong())
                && incarnations.isLast(process, bootId)
                && (former.isUnwatched ? resumesUnwatched(spec) : takeUp(spec, former))) {
            // The record first: if this process dies in between, the next one must not take it for a later agent.
            machine.resumeNotes().begin(files, spec.pool(), bootId, former.incarnation, former);
            return new StartOrResume(incarnations.resume(former.incarnation, process + 1, bootId), former, false);
        }
        if (!spec.letIn() && spec.pool().mode() == PoolConfig.Mode.STRICT) {
            Quarantine.check(files, self, spec.pool().idsOf(spec.pool().allHosts()), machine.wallClockMillis());
        }
        if (former != null && former.mayBeDisarmed(self) && takeUp(spec, former)) {
            spec.watchdog().disarm();
        } else if (former != null && former.awaitsReset(self, spec.clock().getAsLong()) && endsEveryVm(spec)) {
            // The other hosts would treat a new incarnation as proof of a reset that has not happened. The manifest
            // may not show the watchdog as armed yet, so the resume record decides.
            throw new LivesetException(
                    LivesetException.Code.INVALID_LOCALHOST_STATE,
                    "The previous Liveset process ended with the watchdog armed and the machine has not been reset since. It is unsafe to feed that watchdog again, so wait for the reset, or reboot the machine.");
        } else if (spec.bootId() == null && endsOnlyProcesses(spec) && ResumeNotes.deadlineNanos(files, bootId) != 0) {
            // A new incarnation would overwrite the record by which a later start recognizes the fence.
            throw new LivesetException(
                    LivesetException.Code.INVALID_LOCALHOST_STATE,
                    "The previous Liveset process ended with its software watchdog armed. The host can join when that watchdog has expired, and the processes that it guarded have exited.");
        }
        if (incarnations.isFirstStart()) {
            spec.hypervisor().setUp();
        }
        IncarnationFile.Start start = incarnations.next(machine.wallClockMillis(), bootId);
        machine.resumeNotes().begin(files, spec.pool(), bootId, start.incarnation(), null);
        boolean hadNoWatchdog = former != null && (former.deadlineNanos == 0 || former.isUnwatched);
        return new StartOrResume(start, null, hadNoWatchdog && !former.fenced);
    }

    /** Whether the host can do without a watchdog to take over, which only protects VMs. */
    private static boolean resumesUnwatched(HostSpec spec) {
        return spec.memoryMib() == 0 && !spec.livesetOnly();
    }

    /** Predicts, before the start, whether the host will resume with an unchanged configuration. */
    static boolean expectsResume(HostSpec spec, Machine machine) {
        if (spec.resumeDirectory() == null) {
            return false;
        }
        try {
            ResumeRecord former =
                    ResumeNotes.readIfSameConfig(machine.lastResumeRecord(), spec.pool(), machine.bootId());
            return former != null
                    && former.mayResume(
                            spec.pool().indexOf(spec.self()), spec.clock().getAsLong());
        } catch (IOException | LivesetException e) {
            return false; // The start will report this failure.
        }
    }

    /** Returns whether the watchdog of an earlier process has stopped every VM, without a reboot. */
    static boolean wasFenced(HostSpec spec, StateFiles files, UUID bootId) {
        long deadlineNanos = endsOnlyProcesses(spec) ? ResumeNotes.deadlineNanos(files, bootId) : 0;
        return deadlineNanos != 0
                && spec.clock().getAsLong() - deadlineNanos
                        > spec.watchdog().granularityNanos()
                                + spec.pool().timings().watchdogGranularityNanos()
                && !spec.watchdog().hasSurvivors();
    }

    /** Whether a proof of this host's end is one of its machine's end. A configured boot id changes without a reboot. */
    static boolean endsOnlyWithMachine(HostSpec spec) {
        return spec.bootId() == null
                && (spec.watchdog() == null
                        || endsEveryVm(spec) && spec.watchdog().resetsMachine());
    }

    private static boolean endsOnlyProcesses(HostSpec spec) {
        return endsEveryVm(spec) && !spec.watchdog().resetsMachine();
    }

    private static boolean takeUp(HostSpec spec, ResumeRecord former) {
        if (spec.watchdog() == null
                || !spec.watchdog().takeUp(spec.pool().timings().watchdogTimeoutNanos())) {
            return false;
        }
        former.endsEveryVm = endsEveryVm(spec);
        former.watchdogGranularityNanos = spec.watchdog().granularityNanos();
        return true;
    }

    private static boolean endsEveryVm(HostSpec spec) {
        return spec.watchdog() != null && spec.watchdog().guaranteesAllVms();
    }

    boolean resumes() {
        return former != null;
    }

    /** Returns the last region sequence number of the resumed incarnation, or 0 for a new incarnation. */
    long formerRegion() {
        return former == null ? 0 : former.regionSequence;
    }

    /** Returns the first log message. */
    String sentence() {
        return resumes()
                ? "The agent resumes incarnation " + start.incarnation()
                        + ", whose process had ended; its watchdog and its VMs keep running."
                : "The agent starts with incarnation " + start.incarnation() + ".";
    }
}
