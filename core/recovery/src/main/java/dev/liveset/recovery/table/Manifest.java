package dev.liveset.recovery.table;

import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import java.util.List;

/**
 * The record that a host keeps in the statefile for the other hosts to read if the host fails. Most importantly, the
 * manifest lists the VMs that the host may be running. Each write replaces the whole manifest. An unreadable manifest
 * is treated as unknown, never as empty; see <a href="{@docRoot}/manual/RECOVERY.html">RECOVERY</a> and
 * <a href="{@docRoot}/manual/FORMATS.html">FORMATS</a>.
 *
 * @param host the index of the host, which is the only writer of this manifest
 * @param incarnation the number of the host's run that wrote this manifest; each new run has a higher number, and the
 *     value is 0 in a newly formatted statefile
 * @param sequence the sequence number of this write within that run of the host
 * @param bootIdHigh the high 64 bits of the machine's boot id, which changes with every reboot
 * @param bootIdLow the low 64 bits of the machine's boot id
 * @param armed whether the host's watchdog is running; the host durably writes false before it disarms the watchdog
 * @param watchdogTimeoutMillis the timeout that the watchdog reported, or 0 if it is not armed
 * @param promisedEpoch the id of the master's term of office that the host recognizes; the host rejects any
 *     {@link Permit} to run a VM that was issued in another term
 * @param memoryMib the memory available for VMs, in MiB
 * @param claims the VMs that may be running on the host
 * @param answers the host's reports that it has finished with a {@link Permit} to run a VM; only the newest report for
 *     each VM is kept
 * @param machine a number that is very likely unique to the writer's machine, or 0 if unknown
 * @param mayClaim whether the host may accept more VMs without a watchdog while HA is off; false once the host starts
 *     to leave, and in manifests from older releases
 * @param haOff whether HA was off, as far as the host knew
 * @param foreign VMs that run on the host but, as far as the host knows, are not defined in the pool. The pool leaves
 *     these VMs alone. They are listed so that the pool does not start a second copy if one of them is later added to
 *     the pool.
 * @param rolledBack the hosts outside the liveset whose manifests have reverted to older content than this host has
 *     already seen, as a {@link dev.liveset.HostSet}
 * @param followed whether the host has recognized a master at any time during its current run. If this is true for any
 *     member of the liveset, the pool has not just restarted from a complete shutdown.
 * @param knowsAttributes whether the host's release reads and preserves {@link Attributes}
 * @param fitness whether the host is fit to take VMs
 */
public record Manifest(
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
        List<Answer> answers,
        int machine,
        boolean mayClaim,
        boolean haOff,
        List<Claim> foreign,
        long rolledBack,
        boolean followed,
        boolean knowsAttributes,
        Fitness fitness) {
    /**
     * Whether a host that is alive is fit to take VMs.
     *
     * @param unresponsive whether its hypervisor does not answer; such a host gets no VMs
     * @param degraded whether its health check fails; such a host gets VMs only if no host is healthy
     * @param reason the health check's message for the operator, which may be empty, and a further line for each
     *     hypervisor call that keeps failing
     */
    public record Fitness(boolean unresponsive, boolean degraded, String reason) {
        public static final Fitness FIT = new Fitness(false, false, "");
        /** The host has left the pool with its VMs running. */
        public static final Fitness SUSPENDED = new Fitness(false, false, "suspended");
    }

    public Manifest {
        claims = List.copyOf(claims);
        answers = List.copyOf(answers);
        foreign = List.copyOf(foreign);
    }

    /** Returns the record that a host has in a newly formatted statefile, which lists no VMs. */
    public static Manifest initial(int host) {
        return initial(host, 0);
    }

    /** Returns such a record with a promise. */
    public static Manifest initial(int host, long promisedEpoch) {
        return new Manifest(
                host,
                0,
                0,
                0,
                0,
                false,
                0,
                promisedEpoch,
                0,
                List.of(),
                List.of(),
                0,
                false,
                false,
                List.of(),
                0,
                false,
                false,
                Fitness.FIT);
    }

    /**
     * Returns a copy with the given {@link Answer} list, in which the host reports the VMs that it has finished with.
     */
    public Manifest withAnswers(List<Answer> others) {
        return with(others, fitness);
    }

    /** Whether the claims have {@link Claim#arrived}. A manifest that release 0.1.0 has stored does not. */
    public boolean reportsArrivals() {
        return knowsAttributes;
    }

    /** Returns whether the host had neither a VM nor memory for one, in a pool whose VMs Liveset manages. */
    public boolean isWithoutVms() {
        boolean followsTables = incarnation > 0 && (mayClaim || promisedEpoch > 0);
        return followsTables && memoryMib == 0 && claims.isEmpty() && foreign.isEmpty();
    }

    /** Returns whether the host has left the pool with its VMs running, and means to return. */
    public boolean isSuspended() {
        return fitness.equals(Fitness.SUSPENDED);
    }

    /** Returns a copy with the given message from the host's health check, unless the host is suspended. */
    public Manifest withFitnessReason(String reason) {
        return isSuspended() ? this : with(answers, new Fitness(fitness.unresponsive(), fitness.degraded(), reason));
    }

    /**
     * Returns a copy without the messages for operators, which the statefile may store truncated or not at all.
     * The obstacles go too, because a reader may infer one from a message.
     */
    public Manifest withoutMessages() {
        return withAnswers(answers.stream()
                        .map(answer -> answer.withWords("").withObstacle(Answer.Obstacle.NONE))
                        .toList())
                .withFitnessReason("");
    }

    private Manifest with(List<Answer> others, Fitness otherFitness) {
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
                others,
                machine,
                mayClaim,
                haOff,
                foreign,
                rolledBack,
                followed,
                knowsAttributes,
                otherFitness);
    }

    /**
     * Returns whether this record was written during the boot that has the given id. If not, the machine has rebooted
     * since, so the VMs that the record lists have stopped.
     */
    public boolean sameBoot(long high, long low) {
        return bootIdHigh == high && bootIdLow == low;
    }
}
