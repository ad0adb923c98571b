package dev.liveset.recovery.table;

import dev.liveset.VmId;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.util.List;

/** Records of the statefile for tests, with the parts that few tests care about left at their defaults. */
public final class Stored {
    private Stored() {}

    /** The manifest of a fit host that accepts VMs only while its watchdog is armed. */
    public static Manifest manifest(
            int host,
            long incarnation,
            long sequence,
            long bootIdHigh,
            long bootIdLow,
            boolean armed,
            int watchdogTimeoutMillis,
            long promisedEpoch,
            long memoryMib,
            List<Claim> claims,
            List<Answer> answers) {
        return new Manifest(
                host,
                incarnation,
                sequence,
                bootIdHigh,
                bootIdLow,
                armed,
                watchdogTimeoutMillis,
                promisedEpoch,
                memoryMib,
                claims,
                answers,
                0,
                false,
                false,
                List.of(),
                0,
                false,
                false,
                Manifest.Fitness.FIT);
    }

    /** A table in which no operator has switched anything off, or set an attribute of a host or the pool. */
    public static PoolTable table(
            long epoch,
            long sequence,
            boolean haEnabled,
            int hostFailuresToTolerate,
            List<ConfirmedDead> confirmedDead,
            List<VmRecord> vms) {
        return new PoolTable(
                epoch,
                sequence,
                haEnabled,
                hostFailuresToTolerate,
                confirmedDead,
                vms,
                false,
                PoolIntent.NONE,
                Attributes.NONE,
                List.of());
    }

    /** A VM without a hold or attributes, whose shutdown from inside counts as a crash. */
    public static VmRecord vm(
            VmId vm,
            String name,
            long memoryMib,
            VmRecord.Protection protection,
            int order,
            int startDelayMillis,
            long allowedHosts,
            int group,
            boolean hardGroup,
            boolean desiredRunning,
            Permit assignment,
            Permit move) {
        return new VmRecord(
                vm,
                name,
                memoryMib,
                protection,
                order,
                startDelayMillis,
                allowedHosts,
                group,
                hardGroup,
                desiredRunning,
                assignment,
                move,
                false,
                VmRecord.Hold.NONE,
                Attributes.NONE);
    }

    /** The same claim in another state. */
    public static Claim inState(Claim claim, ClaimState state) {
        return new Claim(
                claim.vm(),
                claim.permit(),
                state,
                claim.migration(),
                claim.arrived(),
                claim.problem(),
                claim.largerMib());
    }
}
